# Alert rules for Prometheus, about what "twinsite status --output prometheus" tells. Every host tells
# the same unless the sites have lost each other: "min by" takes the worst word.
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
      - alert: TwinsiteError
        expr: max by (code) (ha_cluster_twinsite_findings{severity="error"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has an error: {{ $labels.code }}"
          description: 'Run "twinsite status" for details and "twinsite explain {{ $labels.code }}" for the remedy.'
      - alert: TwinsiteNodeDown
        expr: min by (node, site) (ha_cluster_twinsite_node_online) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is not online"
          description: Its VMs run elsewhere. Capacity may be insufficient for another failure.
      - alert: TwinsiteCopyNotGood
        expr: min by (lun, node) (ha_cluster_twinsite_lun_copy_good) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "LUN {{ $labels.lun }} has only one up-to-date copy"
          description: The copy on {{ $labels.node }} is not up to date. The LUN is lost if the other copy fails.
      - alert: TwinsiteVmApartFromLun
        expr: max by (vm) (ha_cluster_twinsite_vm_apart_from_lun) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "VM {{ $labels.vm }} and its LUN run in different sites"
          description: A network partition would suspend its I/O.
      - alert: TwinsiteAwayFromHome
        expr: min by (lun) (ha_cluster_twinsite_lun_at_home) == 0
        for: 4h
        labels: { severity: info }
        annotations:
          summary: "LUN {{ $labels.lun }} is not promoted in its home site"
          description: '"twinsite status" shows the reason. Manual failback requires an operator.'
      - alert: TwinsiteNoRoom
        expr: min by (lost, kind) (ha_cluster_twinsite_headroom_mib) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Not all VMs can restart if {{ $labels.kind }} {{ $labels.lost }} fails"
          description: "{{ $value }} MiB would be left. The VMs with the lowest priority would stay down."
      - alert: TwinsiteLinkDown
        expr: min by (link, node) (ha_cluster_twinsite_link_connected) == 0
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
