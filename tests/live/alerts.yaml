# For `promtool test rules`, whose clock begins at 0.
rule_files: [../../packaging/alerts.yaml]
tests:
- name: healthy
  interval: 1m
  input_series:
  - {series: kcluster_backup_timer_failing, values: 0+0x40}
  - {series: kcluster_last_backup_timestamp_seconds, values: -3600+0x40}
  - {series: 'kcluster_last_backup_timestamp_seconds{instance="b", node="b"}', values: -9000000+0x40}
  - {series: kcluster_last_upload_timestamp_seconds, values: -3600+0x40}
  - {series: 'kcluster_last_upload_timestamp_seconds{instance="b", node="b"}', values: -9000000+0x40}
  - {series: kcluster_last_drill_timestamp_seconds, values: -200000+0x40}
  - {series: 'kcluster_last_drill_timestamp_seconds{instance="b", node="b"}', values: -9000000+0x40}
  - {series: kcluster_certificate_expiration_timestamp_seconds, values: 9000000+0x40}
  - {series: kcluster_etcd_database_bytes, values: 50+0x40}
  - {series: kcluster_etcd_quota_bytes, values: 100+0x40}
  - {series: kcluster_etcd_alarm, values: 0+0x40}
  - {series: kcluster_etcd_member_up, values: 1+0x40}
  - {series: kcluster_command_unfinished, values: 0+0x40}
  - {series: kcluster_status_timestamp_seconds, values: 2300+0x40}
  promql_expr_test:
  - expr: count(count by (alertname) (ALERTS{alertstate="firing"})) or vector(0)
    eval_time: 40m
    exp_samples: [{labels: '{}', value: 0}]
- name: every fault
  interval: 1m
  input_series:
  - {series: kcluster_backup_timer_failing, values: 1+0x40}
  - {series: kcluster_last_backup_timestamp_seconds, values: -200000+0x40}
  - {series: kcluster_last_upload_timestamp_seconds, values: -200000+0x40}
  - {series: kcluster_last_drill_timestamp_seconds, values: -3100000+0x40}
  - {series: kcluster_certificate_expiration_timestamp_seconds, values: 900000+0x40}
  - {series: kcluster_etcd_database_bytes, values: 90+0x40}
  - {series: kcluster_etcd_quota_bytes, values: 100+0x40}
  - {series: kcluster_etcd_alarm, values: 1+0x40}
  - {series: kcluster_etcd_member_up, values: 0+0x40}
  - {series: kcluster_command_unfinished, values: 1+0x40}
  - {series: kcluster_status_timestamp_seconds, values: 0+0x40}
  promql_expr_test:
  - expr: count(count by (alertname) (ALERTS{alertstate="firing"})) or vector(0)
    eval_time: 40m
    exp_samples: [{labels: '{}', value: 10}]
