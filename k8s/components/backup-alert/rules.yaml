apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorate-backup
spec:
  groups:
    - name: quorate-backup
      rules:
        # A job succeeds only after it has read back what it has written.
        - alert: QuorateBackupTooOld
          expr: >-
            time() - kube_cronjob_status_last_successful_time{cronjob="quorate-backup"} > 3600
            or time() - kube_cronjob_created{cronjob="quorate-backup"} > 3600
            unless on (namespace, cronjob)
            kube_cronjob_status_last_successful_time{cronjob="quorate-backup"}
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: >-
              The last good backup of Quorate in {{ $labels.namespace }} is
              {{ $value | humanizeDuration }} old.
        # The same for a backup outside of Kubernetes, with --metrics-file.
        - alert: QuorateBackupTooOld
          expr: time() - quorate_backup_last_success_timestamp_seconds > 3600
          for: 5m
          labels:
            severity: warning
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
