# Prometheus alert rules for the metrics of `kcluster status -o prometheus`. The ages suit a daily backup.
groups:
- name: kcluster
  rules:
  - alert: KclusterBackupFailing
    expr: kcluster_backup_timer_failing == 1
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: The scheduled etcd backup fails or does not run.
      description: See journalctl -u kcluster-etcd-backup on that node.
  - alert: KclusterBackupTooOld
    expr: time() - max by (cluster, job) (kcluster_last_backup_timestamp_seconds) > 2 * 86400
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: The last good etcd backup is more than two days old.
      description: Take one with kcluster etcd backup, and check the timer.
  - alert: KclusterUploadTooOld
    expr: time() - max by (cluster, job) (kcluster_last_upload_timestamp_seconds) > 2 * 86400
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: The last off-site backup is more than two days old.
      description: See kcluster etcd backups, and journalctl -u kcluster-etcd-backup.
  - alert: KclusterDrillTooOld
    expr: time() - max by (cluster, job) (kcluster_last_drill_timestamp_seconds) > 35 * 86400
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: No backup has passed a drill for five weeks.
      description: Run kcluster etcd drill on a control plane.
  - alert: KclusterCertificateExpiresSoon
    expr: kcluster_certificate_expiration_timestamp_seconds - time() < 21 * 86400
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: A certificate expires within three weeks.
      description: Run kcluster certs renew all; a CA needs kcluster certs rotate-ca.
  - alert: KclusterEtcdAlmostFull
    expr: kcluster_etcd_database_bytes / kcluster_etcd_quota_bytes > 0.8
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: etcd's database uses more than 80 % of its quota.
      description: Run kcluster etcd defrag, or raise the quota.
  - alert: KclusterEtcdAlarm
    expr: kcluster_etcd_alarm == 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: etcd has raised an alarm, and may accept no writes.
      description: Run kcluster doctor on a control plane.
  - alert: KclusterEtcdMemberDown
    expr: kcluster_etcd_member_up == 0
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: An etcd member does not respond.
      description: Run kcluster doctor on a control plane.
  - alert: KclusterCommandInterrupted
    expr: kcluster_command_unfinished == 1
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: A command that changes this node has not finished.
      description: kcluster history shows which one; run it again.
  - alert: KclusterMetricsStale
    expr: time() - kcluster_status_timestamp_seconds > 600
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: kcluster's metrics are no longer updated.
      description: See journalctl -u kcluster-metrics on that node.
