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
          summary: No host tells how the cluster is
          description: Either no host has a quorate cluster that answers, or twinsite-metrics.timer is off.
      - alert: TwinsiteNoQuorum
        expr: max(ha_cluster_twinsite_quorate) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No part of the cluster has the quorum
          description: VMs are down or stand still. "twinsite status" says what the cluster waits for.
      - alert: TwinsiteError
        expr: max by (code) (ha_cluster_twinsite_findings{severity="error"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has an error: {{ $labels.code }}"
          description: '"twinsite status" shows it, "twinsite explain {{ $labels.code }}" says what to do.'
      - alert: TwinsiteNodeDown
        expr: min by (node, site) (ha_cluster_twinsite_node_online) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is not online"
          description: Its VMs run elsewhere. The next loss may find no room.
      - alert: TwinsiteCopyNotGood
        expr: min by (lun, node) (ha_cluster_twinsite_lun_copy_good) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "LUN {{ $labels.lun }} has one copy only"
          description: The copy on {{ $labels.node }} is not up to date. Losing the other one loses the LUN.
      - alert: TwinsiteVmApartFromLun
        expr: max by (vm) (ha_cluster_twinsite_vm_apart_from_lun) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "VM {{ $labels.vm }} runs in one site, and its LUN is written in the other"
          description: It stands still when the sites lose each other.
      - alert: TwinsiteAwayFromHome
        expr: min by (lun) (ha_cluster_twinsite_lun_at_home) == 0
        for: 4h
        labels: { severity: info }
        annotations:
          summary: "LUN {{ $labels.lun }} is not written at home"
          description: '"twinsite status" says what keeps it. With "failback" manual it waits for you.'
      - alert: TwinsiteNoRoom
        expr: min by (lost, kind) (ha_cluster_twinsite_headroom_mib) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Not all VMs find room when the {{ $labels.kind }} {{ $labels.lost }} is lost"
          description: "{{ $value }} MiB are left. Those with the lowest priority stay down."
      - alert: TwinsiteLinkDown
        expr: min by (link, node) (ha_cluster_twinsite_link_connected) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Corosync's link {{ $labels.link }} does not reach {{ $labels.node }}"
          description: The next loss of a link may part the cluster.
      - alert: TwinsiteWitnessSilent
        expr: min by (node) (ha_cluster_twinsite_witness_vote) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The witness gives {{ $labels.node }} no vote"
          description: 'When the sites lose each other now, both may stop: twinsite status on the node.'
      - alert: TwinsiteThinPoolFillsUp
        expr: |
          max by (lun, node) (ha_cluster_twinsite_lun_pool_used_percent) > 90
          or max by (lun, node) (predict_linear(ha_cluster_twinsite_lun_pool_used_percent[1d], 3 * 86400)) > 100
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The thin pool below LUN {{ $labels.lun }} on {{ $labels.node }} is full within days"
          description: A full pool fails the writes of every LUN in it. Extend it, or trim the guests' disks.
      - alert: TwinsiteCopiesNotCompared
        expr: time() - max by (lun) (ha_cluster_twinsite_lun_verified_timestamp_seconds) > 60 * 86400
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "The copies of LUN {{ $labels.lun }} were not compared for two months"
          description: Silent damage of one copy stays unseen. See "verify_days" in the topology.
