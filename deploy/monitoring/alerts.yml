# Alert rules for Prometheus. With a scrape and an evaluation every 10 s, each fires within a minute of its fault.
groups:
  - name: godwit
    rules:
      - alert: GodwitProcessDown
        # The agent of a host that is off to save power is not missed.
        expr: label_replace(up{job=~"godwit.*"} == 0, "host", "$1", "instance", "(.*):[0-9]+") unless on (host) max_over_time(godwit_host_off[1m])
        for: 20s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          description: Look at the journal of godwit-api or godwit-agent there.
      - alert: GodwitNoLeader
        expr: max(godwit_leader) == 0
        for: 20s
        labels: { severity: critical }
        annotations:
          summary: "No scheduler leads."
          description: Run godwit status. A majority of the control machines must be up.
      - alert: GodwitNatsUnreachable
        expr: godwit_nats_connected == 0
        for: 20s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reaches no nats-server."
          description: Look at the journal of nats-server on the control machines.
      - alert: GodwitLogCopyBehind
        expr: godwit_nats_server_current == 0
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "The nats-server {{ $labels.server }} does not have the whole log."
          description: Start it again, or replace the machine with godwit control-plane replace.
      - alert: GodwitLogStuck
        expr: godwit_log_stuck_seconds > 10
        labels: { severity: critical }
        annotations:
          summary: "nats-server stores nothing, so nothing can be changed."
          description: Its disk is probably full.
      - alert: GodwitDiskLow
        expr: godwit_disk_free_bytes / godwit_disk_bytes < 0.05
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.instance }} is almost full."
          description: godwit image prune and godwit kept ls show what can go.
      - alert: GodwitCertificateExpires
        expr: godwit_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.holder }} expires within 30 days, or has expired."
          description: See "Certificates" in docs/upgrades.md.
      - alert: GodwitNodeLost
        expr: godwit_nodes{state="lost"} > 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes are lost."
          description: godwit node ls names them.
      - alert: GodwitHostFrozen
        expr: godwit_agent_fence_closed == 1
        labels: { severity: critical }
        annotations:
          summary: "The containers of {{ $labels.instance }} are frozen, because its lease has ended."
          description: Check the network of this host.
      - alert: GodwitContainersDown
        expr: sum by (project, service) (godwit_containers{state=~"pending|failed|lost"}) > 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} containers of the project {{ $labels.project }} do not run."
          description: godwit ps names them, and godwit why gives the reason.
      - alert: GodwitMovesFail
        expr: sum(increase(godwit_moves_total{result=~"aborted|lost"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A move has failed."
          description: godwit migrations gives the reason.
      - alert: GodwitBackupFailed
        expr: sum by (project) (godwit_backups_failed) > 0
        labels: { severity: warning }
        annotations:
          summary: "The last backup of {{ $value }} containers of the project {{ $labels.project }} failed."
          description: godwit status gives the reason.
      - alert: GodwitHookFails
        expr: sum by (hook) (increase(godwit_hook_deliveries_total{result!="delivered"}[5m])) > 2
        labels: { severity: warning }
        annotations:
          summary: "The hook {{ $labels.hook }} does not take its events."
          description: The journal of godwit-api gives the reason.
      - alert: GodwitStrangers
        expr: sum(increase(godwit_api_calls_total{result="unauthenticated"}[5m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "The API refuses many calls without a valid token."
          description: The journal of godwit-api says where they come from.
