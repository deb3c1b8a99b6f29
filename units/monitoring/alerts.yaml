# Prometheus rules for clusters of ternd, of etcd, or of both; see docs/store/monitoring.md.
# A job is one cluster, and has "tern" or "etcd" in its name.
groups:
  - name: tern-members
    rules:
      # Every job has the metric up, so its name is not enough: external-dns and etcd-operator are no clusters.
      # A cluster has served a store's metrics. A job that has served none at all counts if "tern", "ternd"
      # or "etcd" is a word of its name.
      - record: instance:tern_member:up
        expr: |
          up{job=~".*(tern|etcd).*"} and on (job) (
            count_over_time(etcd_server_has_leader{job=~".*(tern|etcd).*"}[1d])
            or up{job=~"(.*[^a-zA-Z])?(ternd?|etcd)([^a-zA-Z].*)?"}
              unless on (job) max_over_time(scrape_samples_scraped{job=~".*(tern|etcd).*"}[1d]) > 0)
      - alert: TernMemberDown
        expr: |
          count by (job) (instance:tern_member:up == 0)
          or count by (job) (
            sum by (job, To) (rate(etcd_network_peer_sent_failures_total{job=~".*(tern|etcd).*"}[2m])) > 0.01)
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus or their peers cannot reach {{ $value }} of the members of {{ $labels.job }}."
      - alert: TernQuorumLost
        expr: |
          avg by (job) (instance:tern_member:up) <= 0.5
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the members of {{ $labels.job }} answer; a write needs a majority."
      - alert: TernNoLeader
        expr: |
          etcd_server_has_leader{job=~".*(tern|etcd).*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader and cannot accept writes."
      - alert: TernLeaderUnsteady
        expr: |
          max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*(tern|etcd).*"}[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} keeps changing its leader; look at its disks and its network."
      - alert: TernPeerSlow
        expr: |
          histogram_quantile(0.99,
            rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*(tern|etcd).*"}[5m])) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Round trips from {{ $labels.instance }} to {{ $labels.To }} take {{ $value | humanizeDuration }} at p99."
  - name: tern-calls
    rules:
      - alert: TernCallsFailing
        expr: |
          sum by (job, instance, grpc_service, grpc_method) (
            rate(grpc_server_handled_total{job=~".*(tern|etcd).*", grpc_code=~"DataLoss|DeadlineExceeded|FailedPrecondition|Internal|ResourceExhausted|Unavailable|Unknown"}[5m]))
          / sum by (job, instance, grpc_service, grpc_method) (
            rate(grpc_server_handled_total{job=~".*(tern|etcd).*"}[5m])) > 0.01
          and on (job) instance:tern_member:up
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}."
      - alert: TernCallsFailing
        expr: |
          sum by (job, instance, grpc_service, grpc_method) (
            rate(grpc_server_handled_total{job=~".*(tern|etcd).*", grpc_code=~"DataLoss|DeadlineExceeded|FailedPrecondition|Internal|ResourceExhausted|Unavailable|Unknown"}[5m]))
          / sum by (job, instance, grpc_service, grpc_method) (
            rate(grpc_server_handled_total{job=~".*(tern|etcd).*"}[5m])) > 0.05
          and on (job) instance:tern_member:up
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}."
      # Has data only with --metrics=extensive.
      - alert: TernCallsSlow
        expr: |
          histogram_quantile(0.99,
            rate(grpc_server_handling_seconds_bucket{job=~".*(tern|etcd).*", grpc_type="unary", grpc_method!="Defragment"}[5m])) > 0.15
          and on (job) instance:tern_member:up
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.grpc_method }} takes {{ $value | humanizeDuration }} at p99 at {{ $labels.instance }}."
      - alert: TernProposalsFailing
        expr: |
          rate(etcd_server_proposals_failed_total{job=~".*(tern|etcd).*"}[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize }} failed proposals per second."
  - name: tern-disk
    rules:
      - alert: TernLogSyncSlow
        expr: |
          histogram_quantile(0.99,
            rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(tern|etcd).*"}[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} at p99 to fsync its WAL."
      - alert: TernLogSyncSlow
        expr: |
          histogram_quantile(0.99,
            rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(tern|etcd).*"}[5m])) > 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} at p99 to fsync its WAL."
      - alert: TernCommitSlow
        expr: |
          histogram_quantile(0.99,
            rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*(tern|etcd).*"}[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} at p99 to commit to its database."
      - alert: TernQuotaNear
        expr: |
          etcd_mvcc_db_total_size_in_bytes{job=~".*(tern|etcd).*"}
          / etcd_server_quota_backend_bytes{job=~".*(tern|etcd).*"} > 0.95
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota; compact and defragment, or raise the quota."
      - alert: TernQuotaApproaching
        expr: |
          predict_linear(etcd_mvcc_db_total_size_in_bytes{job=~".*(tern|etcd).*"}[4h], 4 * 3600)
          > etcd_server_quota_backend_bytes{job=~".*(tern|etcd).*"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "At its present growth {{ $labels.instance }} reaches its quota within four hours."
      - alert: TernDatabaseFragmented
        expr: |
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(tern|etcd).*"}
          / etcd_mvcc_db_total_size_in_bytes{job=~".*(tern|etcd).*"} < 0.5
          and etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(tern|etcd).*"} > 100 * 1024 * 1024
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses only {{ $value | humanizePercentage }} of its database file; defragment it."
  # These read the metrics file of ternctl snapshot rotate; see docs/store/backups.md.
  - name: tern-backups
    rules:
      # One fresh backup on any host is enough. A time far in the future proves nothing.
      - alert: TernBackupTooOld
        expr: |
          min by (job) (label_replace(
            abs(time() - tern_backup_timestamp_seconds) / tern_backup_max_age_seconds,
            "job", "$1", "cluster_job", "(.*)")) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The newest backup of {{ $labels.job }} is too old; look at the log of its backup service."
      - alert: TernBackupMissing
        expr: |
          count by (job) (instance:tern_member:up)
          unless on (job) label_replace(tern_backup_timestamp_seconds, "job", "$1", "cluster_job", "(.*)")
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "No backup of {{ $labels.job }} is known; none was made, or its metrics file is not collected."
      - alert: TernBackupKeyLoss
        expr: |
          max by (job) (label_replace(tern_backup_key_loss, "job", "$1", "cluster_job", "(.*)")) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has lost most of its keys; the log of its backup service names the backup that has them."
