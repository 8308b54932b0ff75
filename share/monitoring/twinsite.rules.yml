# Prometheus alert rules for "twinsite status --output prometheus". Every error and warning of
# "twinsite status" fires a rule. Hosts differ during a network partition; the worst report counts.
groups:
  - name: twinsite
    rules:
      - alert: TwinsiteNobodyTells
        expr: absent(ha_cluster_twinsite_quorate)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No host reports the cluster state
          description: No host can reach a quorate cluster, or twinsite-metrics.timer is disabled.
      - alert: TwinsiteNoQuorum
        expr: max(ha_cluster_twinsite_quorate) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No partition has quorum
          description: VMs are down or their I/O is suspended. "twinsite status" shows what blocks recovery.
      - alert: TwinsiteOutage
        expr: max by (where) (ha_cluster_twinsite_finding{outage="true"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.where }} is out of service, or its state is unknown"
          description: '"twinsite status" shows the cause.'
      - alert: TwinsiteError
        expr: |
          max by (code) (ha_cluster_twinsite_findings{severity="error"}) > 0
          unless on (code) ha_cluster_twinsite_finding{outage="true"}
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has an error: {{ $labels.code }}"
          description: 'Run "twinsite status" for details and "twinsite explain {{ $labels.code }}" for the remedy.'
      # The excluded codes have their own rules below. The range bridges Pacemaker's retries.
      - alert: TwinsiteWarning
        expr: |
          max by (code, where) (max_over_time(ha_cluster_twinsite_finding{severity="warning",
            code!~"maintenance-mode|vm-away-from-home|vm-disk-busy|leftover-move-constraint",
            code!~"node-offline|mirror-degraded|vm-and-lun-apart|lun-away-from-home|cluster-link-down|thin-pool-full"}[3m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.where }} has a warning: {{ $labels.code }}"
          description: 'Run "twinsite status" for details and "twinsite explain {{ $labels.code }}" for the remedy.'
      # These are normal during planned work.
      - alert: TwinsiteLastingWarning
        expr: |
          max by (code, where) (ha_cluster_twinsite_finding{severity="warning",
            code=~"maintenance-mode|vm-away-from-home|vm-disk-busy|leftover-move-constraint"})
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.where }} has had a warning for four hours: {{ $labels.code }}"
          description: 'Run "twinsite status" for details and "twinsite explain {{ $labels.code }}" for the remedy.'
      - alert: TwinsiteLongStandby
        expr: max by (where) (ha_cluster_twinsite_finding{code="node-standby"})
        for: 24h
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.where }} has been drained or in standby for a day"
          description: Capacity or replicas may be insufficient for a failure.
      # twinsited reports these two even while Pacemaker is down on its host.
      - alert: TwinsiteStrayInstance
        expr: ha_cluster_twinsite_vm_stray_instances > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A VM on {{ $labels.instance }} runs outside the cluster's control or without a grant"
          description: 'Run "twinsited status" on that host.'
      - alert: TwinsiteInstanceEnded
        expr: increase(ha_cluster_twinsite_vm_instances_ended_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "twinsited on {{ $labels.instance }} killed an old instance of a VM"
          description: The VM ran twice. See the system log on that host.
      - alert: TwinsiteNodeDown
        expr: |
          min by (node, site) (ha_cluster_twinsite_node_online) == 0
          unless on (node) label_replace(ha_cluster_twinsite_finding{code=~"node-standby|maintenance-mode"},
            "node", "$1", "where", "(.*)")
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is not online"
          description: Its VMs run elsewhere. Capacity may be insufficient for another failure.
      - alert: TwinsiteCopyNotGood
        expr: |
          min by (lun, node) (ha_cluster_twinsite_lun_copy_good) == 0
          unless on (lun) label_replace(ha_cluster_twinsite_finding{code="mirror-degraded",severity="notice"},
            "lun", "$1", "where", "mirror_(.*)")
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "LUN {{ $labels.lun }} has only one up-to-date copy"
          description: The copy on {{ $labels.node }} is not up to date. The LUN is lost if the other copy fails.
      - alert: TwinsiteVmApartFromLun
        expr: |
          max by (vm) (ha_cluster_twinsite_vm_apart_from_lun) == 1
          unless on (vm) label_replace(ha_cluster_twinsite_finding{code="vm-and-lun-apart",severity="notice"},
            "vm", "$1", "where", "vm_(.*)")
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "VM {{ $labels.vm }} and its LUN run in different sites"
          description: A network partition would suspend its I/O.
      - alert: TwinsiteAwayFromHome
        expr: |
          min by (lun) (ha_cluster_twinsite_lun_at_home) == 0
          unless on (lun) label_replace(ha_cluster_twinsite_finding{severity="notice"},
            "lun", "$1", "where", "lun_(.*)")
        for: 4h
        labels: { severity: info }
        annotations:
          summary: "LUN {{ $labels.lun }} is not promoted in its home site"
          description: '"twinsite status" shows the reason. Manual failback requires an operator.'
      - alert: TwinsiteNoRoom
        expr: |
          min by (lost, kind) (ha_cluster_twinsite_headroom_mib) < 0
          unless on () ha_cluster_twinsite_finding{code=~"node-standby|maintenance-mode"}
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Not all VMs can restart if {{ $labels.kind }} {{ $labels.lost }} fails"
          description: "{{ $value }} MiB would be left. The VMs with the lowest priority would stay down."
      - alert: TwinsiteLinkDown
        expr: |
          min by (link, node) (ha_cluster_twinsite_link_connected) == 0
          unless on (node) label_replace(ha_cluster_twinsite_finding{code="node-standby"},
            "node", "$1", "where", "(.*)")
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Corosync link {{ $labels.link }} does not reach {{ $labels.node }}"
          description: Another link failure may partition the cluster.
      - alert: TwinsiteWitnessSilent
        expr: min by (node) (ha_cluster_twinsite_witness_vote) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The witness is not voting for {{ $labels.node }}"
          description: 'A network partition could stop both sites. Run "twinsite status" on the node.'
      - alert: TwinsiteThinPoolFillsUp
        expr: |
          max by (lun, node) (ha_cluster_twinsite_lun_pool_used_percent) > 90
          or max by (lun, node) (predict_linear(ha_cluster_twinsite_lun_pool_used_percent[1d], 3 * 86400)) > 100
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The thin pool of LUN {{ $labels.lun }} on {{ $labels.node }} will be full within days"
          description: When the pool is full, writes to all its LUNs fail. Extend it, or trim the guests' disks.
      - alert: TwinsiteCopiesNotCompared
        expr: time() - max by (lun) (ha_cluster_twinsite_lun_verified_timestamp_seconds) > 60 * 86400
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "The copies of LUN {{ $labels.lun }} have not been verified for two months"
          description: Silent data corruption could go undetected. See "verify_days" in the topology.
