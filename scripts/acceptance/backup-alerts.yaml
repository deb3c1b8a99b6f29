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
  # One host has noticed a loss, and its protected backup is renamed after half an hour.
  - interval: 5m
    input_series:
      - {series: 'tern_backup_key_loss{job="node",instance="a",cluster_job="etcd"}', values: 0 1+0x5 0+0x10}
      - {series: 'tern_backup_key_loss{job="node",instance="b",cluster_job="etcd"}', values: 0+0x17}
    alert_rule_test:
      - {eval_time: 0m, alertname: TernBackupKeyLoss, exp_alerts: []}
      - eval_time: 5m
        alertname: TernBackupKeyLoss
        exp_alerts:
          - exp_labels: {job: etcd, severity: critical}
            exp_annotations:
              summary: etcd has lost most of its keys; the log of its backup service names the backup that has them.
      - {eval_time: 1h, alertname: TernBackupKeyLoss, exp_alerts: []}
  # Only the last two jobs are clusters.
  - interval: 1m
    input_series:
      - {series: 'up{job="external-dns"}', values: 1+0x200}
      - {series: 'grpc_server_handled_total{job="external-dns",grpc_code="Internal"}', values: 0+9x200}
      - {series: 'up{job="internal-api"}', values: 0+0x200}
      - {series: 'up{job="etcd-operator"}', values: 1+0x20 0+0x180}
      - {series: 'scrape_samples_scraped{job="etcd-operator"}', values: 50+0x20 0+0x180}
      - {series: 'up{job="myetcd"}', values: 1+0x20 0+0x180}
      - {series: 'scrape_samples_scraped{job="myetcd"}', values: 50+0x20 0+0x180}
      - {series: 'etcd_server_has_leader{job="myetcd"}', values: 1+0x20}
      - {series: 'up{job="kube-etcd"}', values: 0+0x200}
      - {series: 'scrape_samples_scraped{job="kube-etcd"}', values: 0+0x200}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{job="myetcd"}', value: 3}
          - {labels: '{job="kube-etcd"}', value: 3}
