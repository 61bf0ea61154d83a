# The groups about backups of conf/monitoring/alerts.yml, which kustomize cannot include.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorate-backup
spec:
  groups:
    # For the CronJob in Kubernetes. Needs kube-state-metrics.
    - name: quorate-backup-job
      rules:
        - alert: QuorateBackupTooOld
          expr: |
            (
              time() - kube_cronjob_status_last_successful_time{cronjob="quorate-backup"} > 3600
              or time() - kube_cronjob_created{cronjob="quorate-backup"} > 3600
              unless on (namespace, cronjob)
              kube_cronjob_status_last_successful_time{cronjob="quorate-backup"}
            ) unless on (namespace) (
              time() - kube_job_status_start_time{job_name=~"quorate-backup-[0-9]+"} < 3600
              and on (namespace, job_name)
              kube_job_status_failed{reason!~"BackoffLimitExceeded|DeadlineExceeded|Evicted"} > 0
            )
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: >-
              The last good backup of Quorate in {{ $labels.namespace }} is
              {{ $value | humanizeDuration }} old.

        # Only the CronJob's podFailurePolicy fails a job for another reason than these.
        - alert: QuorateBackupRetentionStopped
          expr: |
            count by (namespace) (
              time() - kube_job_status_start_time{job_name=~"quorate-backup-[0-9]+"} < 3600
              and on (namespace, job_name)
              kube_job_status_failed{reason!~"BackoffLimitExceeded|DeadlineExceeded|Evicted"} > 0
            )
          for: 70m
          labels:
            severity: warning
            source: job
          annotations:
            summary: The backup job of Quorate in {{ $labels.namespace }} deletes no old backups.

    # For "backup --metrics-file". Needs the node exporter.
    - name: quorate-backup-file
      rules:
        - alert: QuorateBackupTooOld
          expr: time() - quorate_backup_last_success_timestamp_seconds > 3600
          for: 5m
          labels:
            severity: warning
            source: file
          annotations:
            summary: >-
              The last good backup of Quorate at {{ $labels.instance }} is
              {{ $value | humanizeDuration }} old.

        - alert: QuorateBackupRetentionStopped
          expr: quorate_backup_retention_stopped == 1
          for: 1h
          labels:
            severity: warning
          annotations:
            summary: The backup job of Quorate at {{ $labels.instance }} deletes no old backups.
