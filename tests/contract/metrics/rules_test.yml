# promtool test rules: what each alert says of real metrics, and that a whole cluster is quiet.
rule_files: [ rules.yml ]
evaluation_interval: 5m
tests:
  - name: a cluster at home is quiet
    interval: 1m
    input_series:
      - { series: 'ha_cluster_twinsite_quorate{instance="a"}', values: '1x600' }
      - { series: 'ha_cluster_twinsite_node_online{node="rz1-a",site="rz1"}', values: '1x600' }
      - { series: 'ha_cluster_twinsite_headroom_mib{lost="rz1",kind="site"}', values: '64x600' }
      - { series: 'ha_cluster_twinsite_lun_pool_used_percent{lun="red",node="rz1-a"}', values: '50x600' }
    alert_rule_test: 
      - { eval_time: 9h, alertname: TwinsiteNobodyTells, exp_alerts: [] }
      - { eval_time: 9h, alertname: TwinsiteNoQuorum, exp_alerts: [] }
      - { eval_time: 9h, alertname: TwinsiteNodeDown, exp_alerts: [] }
      - { eval_time: 9h, alertname: TwinsiteNoRoom, exp_alerts: [] }
      - { eval_time: 9h, alertname: TwinsiteThinPoolFillsUp, exp_alerts: [] }
  - name: one part without the quorum is no alarm while the other has it
    interval: 1m
    input_series:
      - { series: 'ha_cluster_twinsite_quorate{instance="a"}', values: '1x60' }
      - { series: 'ha_cluster_twinsite_quorate{instance="b"}', values: '0x60' }
    alert_rule_test:
      - { eval_time: 1h, alertname: TwinsiteNoQuorum, exp_alerts: [] }
  - name: nobody tells anything
    interval: 1m
    input_series:
      - { series: 'ha_cluster_twinsite_quorate{instance="a"}', values: '1 _x60' }
    alert_rule_test:
      - eval_time: 30m
        alertname: TwinsiteNobodyTells
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No host reports the cluster state
              description: No host can reach a quorate cluster, or twinsite-metrics.timer is disabled.
  - name: a pool that will be full in two days
    interval: 1h
    input_series:
      - { series: 'ha_cluster_twinsite_lun_pool_used_percent{lun="red",node="rz1-a"}', values: '40+0.8x48' }
    alert_rule_test:
      - eval_time: 40h
        alertname: TwinsiteThinPoolFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, lun: red, node: rz1-a }
            exp_annotations:
              summary: The thin pool of LUN red on rz1-a will be full within days
              description: When the pool is full, writes to all its LUNs fail. Extend it, or trim the guests' disks.
  - name: a site whose loss leaves no room
    interval: 1m
    input_series:
      - { series: 'ha_cluster_twinsite_headroom_mib{lost="rz1",kind="site",instance="a"}', values: '-64x60' }
    alert_rule_test:
      - eval_time: 1h
        alertname: TwinsiteNoRoom
        exp_alerts:
          - exp_labels: { severity: warning, lost: rz1, kind: site }
            exp_annotations:
              summary: Not all VMs can restart if site rz1 fails
              description: -64 MiB would be left. The VMs with the lowest priority would stay down.
  - name: a stray instance that twinsited kills
    interval: 1m
    input_series:
      - { series: 'ha_cluster_twinsite_quorate', values: '1x30' }
      - { series: 'ha_cluster_twinsite_vm_stray_instances{state="stray"}', values: '1x9 0x25' }
      - { series: 'ha_cluster_twinsite_vm_instances_ended_total', values: '0x9 1x25' }
    promql_expr_test:
      - expr: max by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [ { labels: '{alertname="TwinsiteStrayInstance"}', value: 1 } ]
      - expr: max by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [ { labels: '{alertname="TwinsiteInstanceEnded"}', value: 1 } ]
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }
