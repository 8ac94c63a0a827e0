# Every fault begins after two minutes. No alert fires before, and each has fired a minute later.
rule_files: [../../deploy/monitoring/alerts.yml]
evaluation_interval: 10s
tests:
  - interval: 10s
    input_series:
      - { series: 'up{job="godwit",instance="a"}', values: 1x12 0x12 }
      - { series: "godwit_leader", values: 1x12 0x12 }
      - { series: "godwit_nats_connected", values: 1x12 0x12 }
      - { series: "godwit_nats_server_current", values: 1x12 0x12 }
      - { series: "godwit_log_stuck_seconds", values: 0x12 10+10x12 }
      - { series: "godwit_disk_free_bytes", values: 50x12 1x12 }
      - { series: "godwit_disk_bytes", values: 100x25 }
      - { series: "godwit_certificate_expiry_timestamp_seconds", values: 2592125x25 }
      - { series: 'godwit_nodes{state="lost"}', values: 0x12 1x12 }
      - { series: "godwit_agent_fence_closed", values: 0x12 1x12 }
      - { series: 'godwit_containers{state="failed"}', values: 0x12 1x12 }
      - { series: 'godwit_moves_total{result="aborted"}', values: 0x12 1x12 }
      - { series: "godwit_backups_failed", values: 0x12 1x12 }
      - { series: 'godwit_hook_deliveries_total{result="failed"}', values: 0x12 3x12 }
      - { series: 'godwit_api_calls_total{result="unauthenticated"}', values: 0x12 30x12 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 2m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="GodwitProcessDown"}', value: 1 }
          - { labels: '{alertname="GodwitNoLeader"}', value: 1 }
          - { labels: '{alertname="GodwitNatsUnreachable"}', value: 1 }
          - { labels: '{alertname="GodwitLogCopyBehind"}', value: 1 }
          - { labels: '{alertname="GodwitLogStuck"}', value: 1 }
          - { labels: '{alertname="GodwitDiskLow"}', value: 1 }
          - { labels: '{alertname="GodwitCertificateExpires"}', value: 1 }
          - { labels: '{alertname="GodwitNodeLost"}', value: 1 }
          - { labels: '{alertname="GodwitHostFrozen"}', value: 1 }
          - { labels: '{alertname="GodwitContainersDown"}', value: 1 }
          - { labels: '{alertname="GodwitMovesFail"}', value: 1 }
          - { labels: '{alertname="GodwitBackupFailed"}', value: 1 }
          - { labels: '{alertname="GodwitHookFails"}', value: 1 }
          - { labels: '{alertname="GodwitStrangers"}', value: 1 }
