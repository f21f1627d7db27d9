# Rules for backup.enabled, on series of kube-state-metrics. SELECTOR stands for the CronJob, HOURS for backup.alertAfterHours.
- alert: RaftdbBackupMissing
  # Counts from the last success, else from the creation of the CronJob. Without either series it fires too.
  expr: time() - (max(kube_cronjob_status_last_successful_time{SELECTOR}) or max(kube_cronjob_created{SELECTOR}) or vector(0)) > HOURS * 3600
  for: 15m
  labels: { severity: warning, namespace: 'NAMESPACE', job: 'RELEASE' }
  annotations:
    summary: No raftdb backup is known to have succeeded for HOURS hours
    description: 'Read the log of the last job of the CronJob (SELECTOR). If it succeeded, check that Prometheus scrapes kube-state-metrics.'
