# For promtool test rules. The clock starts at 0, and every cluster allows an age of one hour.
rule_files: [../../units/monitoring/alerts.yaml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      # One of its two hosts still makes backups.
      - {series: 'up{job="tern-fresh"}', values: 1+0x40}
      - {series: 'tern_backup_timestamp_seconds{job="node",instance="a",cluster_job="tern-fresh"}', values: 0+300x40}
      - {series: 'tern_backup_max_age_seconds{job="node",instance="a",cluster_job="tern-fresh"}', values: 3600+0x40}
      - {series: 'tern_backup_timestamp_seconds{job="node",instance="b",cluster_job="tern-fresh"}', values: 0+0x40}
      - {series: 'tern_backup_max_age_seconds{job="node",instance="b",cluster_job="tern-fresh"}', values: 3600+0x40}
      - {series: 'up{job="etcd-old"}', values: 1+0x40}
      - {series: 'tern_backup_timestamp_seconds{job="node",instance="a",cluster_job="etcd-old"}', values: 0+0x40}
      - {series: 'tern_backup_max_age_seconds{job="node",instance="a",cluster_job="etcd-old"}', values: 3600+0x40}
      - {series: 'up{job="etcd-never"}', values: 1+0x40}
      - {series: 'up{job="node"}', values: 1+0x40}
    alert_rule_test:
      - {eval_time: 1h, alertname: TernBackupTooOld, exp_alerts: []}
      - {eval_time: 1h, alertname: TernBackupMissing, exp_alerts: []}
      - eval_time: 75m
        alertname: TernBackupTooOld
        exp_alerts: &old
          - exp_labels: {job: etcd-old, severity: critical}
            exp_annotations:
              summary: The newest backup of etcd-old is too old; look at the log of its backup service.
      - eval_time: 3h
        alertname: TernBackupMissing
        exp_alerts:
          - exp_labels: {job: etcd-never, severity: warning}
            exp_annotations:
              summary: No backup of etcd-never is known; none was made, or its metrics file is not collected.
  # The last backup was made while the host's clock was a year ahead.
  - interval: 5m
    input_series:
      - {series: 'tern_backup_timestamp_seconds{cluster_job="etcd-old"}', values: 31536000+0x40}
      - {series: 'tern_backup_max_age_seconds{cluster_job="etcd-old"}', values: 3600+0x40}
    alert_rule_test:
      - {eval_time: 75m, alertname: TernBackupTooOld, exp_alerts: *old}
