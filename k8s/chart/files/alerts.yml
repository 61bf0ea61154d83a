# Alert rules for Prometheus; see docs/operate/monitoring.md. A cluster is the set of targets with
# the same labels namespace and job. Every rule spells the selector of the job the same way, so
# that one replacement changes all of them.
groups:
  - name: quorate
    rules:
      # Looks back, because the targets of a cluster disappear with its pods.
      - alert: QuorateNoLeader
        expr: |
          group by (namespace, job) (last_over_time(up{job=~"quorate-etcd.*"}[1h]))
          unless on (namespace, job) etcd_server_has_leader{job=~"quorate-etcd.*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has no leader, or Prometheus reaches none of its members.
          runbook: docs/operate/runbook.md#quoratenoleader

      # A pod that is pending or deleted has no target, so the members are counted too.
      - alert: QuorateMemberDown
        expr: |
          up{job=~"quorate-etcd.*"} == 0
          or
          max by (namespace, job) (count without (Remote) (etcd_network_known_peers{job=~"quorate-etcd.*"}))
            > count by (namespace, job) (up{job=~"quorate-etcd.*"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.instance }}Member {{ $labels.instance }} does not answer.{{ else }}Cluster
            {{ $labels.job }} has {{ $value }} members, but Prometheus has fewer targets.{{ end }}
          runbook: docs/operate/runbook.md#quoratememberdown

      - alert: QuorateMemberIsolated
        expr: |
          etcd_server_has_leader{job=~"quorate-etcd.*"} == 0
          and on (namespace, job) etcd_server_has_leader{job=~"quorate-etcd.*"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} has no leader, although other members have one.
          runbook: docs/operate/runbook.md#quoratememberisolated

      - alert: QuorateMemberRestarting
        expr: changes(process_start_time_seconds{job=~"quorate-etcd.*"}[30m]) >= 3
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} has restarted {{ $value }} times in 30 minutes.
          runbook: docs/operate/runbook.md#quoratememberrestarting

      # Measured in time: members are scraped at different moments, so their indexes always differ
      # under load.
      - alert: QuorateMemberLagging
        expr: |
          etcd_server_proposals_applied_total{job=~"quorate-etcd.*"}
            < on (namespace, job) group_left ()
          max by (namespace, job) (etcd_server_proposals_committed_total{job=~"quorate-etcd.*"} offset 1m)
          and etcd_server_has_leader{job=~"quorate-etcd.*"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is more than a minute behind its cluster.
          runbook: docs/operate/runbook.md#quoratememberlagging

      # The applied index stands still during a snapshot, so only repeated snapshots count.
      - alert: QuorateMemberNotCatchingUp
        expr: |
          etcd_server_proposals_applied_total{job=~"quorate-etcd.*"}
            < on (namespace, job) group_left ()
          max by (namespace, job) (etcd_server_proposals_committed_total{job=~"quorate-etcd.*"} offset 1m)
          and etcd_server_has_leader{job=~"quorate-etcd.*"} == 1
          and on (namespace, job, instance) (
            increase(etcd_server_proposals_applied_total{job=~"quorate-etcd.*"}[5m])
              <= on (namespace, job) group_left ()
            min by (namespace, job) (increase(etcd_server_proposals_committed_total{job=~"quorate-etcd.*"}[5m]) and etcd_server_is_leader == 1)
            unless on (namespace, job, instance)
            max_over_time(etcd_network_snapshot_receive_inflights_total{job=~"quorate-etcd.*"}[5m]) > 0
            or increase(etcd_network_snapshot_receive_success{job=~"quorate-etcd.*"}[6h]) > 2
            or increase(etcd_network_snapshot_receive_failures{job=~"quorate-etcd.*"}[1h]) > 5
          )
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.instance }} is behind its cluster, and is not gaining.
          runbook: docs/operate/runbook.md#quoratemembernotcatchingup

      # A rolling restart of five members can change the leader five times.
      - alert: QuorateLeaderChanges
        expr: |
          max by (namespace, job) (
            round(increase(etcd_server_leader_changes_seen_total{job=~"quorate-etcd.*"}[15m]))
          ) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cluster {{ $labels.job }} has changed its leader {{ $value }} times in 15 minutes.
          runbook: docs/operate/runbook.md#quorateleaderchanges

      - alert: QuorateSlowDisk
        expr: |
          histogram_quantile(
            0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"quorate-etcd.*"}[5m])
          ) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Member {{ $labels.instance }} needs {{ $value | humanizeDuration }} or more for
            one in a hundred syncs of its log.
          runbook: docs/operate/runbook.md#quorateslowdisk

      # The quota limits the size in use, not the size of the file.
      - alert: QuorateQuotaNearlyFull
        expr: |
          max by (namespace, job) (
            etcd_mvcc_db_total_size_in_use_in_bytes{job=~"quorate-etcd.*"}
              / (etcd_server_quota_backend_bytes{job=~"quorate-etcd.*"} > 0)
          ) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota.
          runbook: docs/operate/runbook.md#quoratequotanearlyfull

      - alert: QuorateResourceGrowing
        expr: |
          min by (namespace, job, resource) (
            quorate_flood_closes_in_seconds{job=~"quorate-etcd.*"}
          ) < 7 * 24 * 3600
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            Cluster {{ $labels.job }} will refuse new {{ $labels.resource }} in about
            {{ $value | humanizeDuration }}, when they have filled its quota.
          runbook: docs/operate/runbook.md#quorateresourcegrowing

      - alert: QuorateResourceClosed
        expr: |
          max by (namespace, job, resource) (quorate_flood_closed{job=~"quorate-etcd.*"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ $labels.job }} refuses new {{ $labels.resource }}, which have filled its quota.
          runbook: docs/operate/runbook.md#quorateresourceclosed

      - alert: QuorateQuotaFull
        expr: |
          group by (namespace, job) (
            etcd_debugging_server_alarms{job=~"quorate-etcd.*", alarm_type="NOSPACE"}
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ $labels.job }} refuses writes because its quota or most disks are full.
          runbook: docs/operate/runbook.md#quoratequotafull

      - alert: QuorateDiskNearlyFull
        expr: |
          quorate_disk_free_bytes{job=~"quorate-etcd.*"}
            < 2 * quorate_disk_free_min_bytes{job=~"quorate-etcd.*"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space.
          runbook: docs/operate/runbook.md#quoratedisknearlyfull

      # Pods and leases are evicted all day, so only a new prefix fires, for an hour.
      - alert: QuorateUndoHistoryEvicted
        expr: |
          min by (namespace, job, prefix) (quorate_undo_eviction_age_seconds{job=~"quorate-etcd.*"})
            unless on (namespace, job, prefix)
          count_over_time(quorate_undo_eviction_age_seconds{job=~"quorate-etcd.*"}[7d] offset 1h)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ $labels.job }} has begun to lose the undo history of {{ $labels.prefix }}.
          runbook: docs/operate/runbook.md#quorateundohistoryevicted

      - alert: QuorateDiskFull
        expr: quorate_disk_full{job=~"quorate-etcd.*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.instance }} has no space left on its device, and waits for room.
          runbook: docs/operate/runbook.md#quoratediskfull

      - alert: QuorateCorruption
        expr: |
          group by (namespace, job) (
            etcd_debugging_server_alarms{job=~"quorate-etcd.*", alarm_type="CORRUPT"}
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ $labels.job }} refuses writes because a store is corrupt.
          runbook: docs/operate/runbook.md#quoratecorruption

      # A quarantine can end between two scrapes, and then only the repair is visible.
      - alert: QuorateMemberQuarantined
        expr: |
          max_over_time(quorate_quarantined{job=~"quorate-etcd.*"}[1h]) == 1
          or sum without (kind) (
            quorate_repairs_total{job=~"quorate-etcd.*", kind="snapshot"} > 0
            unless quorate_repairs_total{job=~"quorate-etcd.*", kind="snapshot"} offset 1h > 0
          )
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is in quarantine, or was within the last hour.
          runbook: docs/operate/runbook.md#quoratememberquarantined

      - alert: QuorateHeapNearlyFull
        expr: |
          quorate_heap_live_bytes{job=~"quorate-etcd.*"}
            / ignoring (area) jvm_memory_max_bytes{job=~"quorate-etcd.*", area="heap"} > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Member {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap after
            garbage collection.
          runbook: docs/operate/runbook.md#quorateheapnearlyfull

      - alert: QuorateCallsRefused
        expr: |
          rate(quorate_budget_refused_total{job=~"quorate-etcd.*"}[5m]) > 0
          or rate(quorate_admission_refused_total{job=~"quorate-etcd.*"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Member {{ $labels.instance }} refuses calls at its limit for
            {{ $labels.budget }}{{ $labels.class }}.
          runbook: docs/operate/runbook.md#quoratecallsrefused

      - alert: QuorateInternalErrors
        expr: increase(quorate_internal_errors_total{job=~"quorate-etcd.*"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: An internal error has ended a call on member {{ $labels.instance }}.
          runbook: docs/operate/runbook.md#quorateinternalerrors

      - alert: QuorateCertificateExpiring
        expr: quorate_certificate_expiry_seconds{job=~"quorate-etcd.*"} < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The {{ $labels.use }} certificate {{ $labels.subject }} of member {{ $labels.instance }}
            {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          runbook: docs/operate/runbook.md#quoratecertificateexpiring

      - alert: QuorateCertificateExpiring
        expr: quorate_certificate_expiry_seconds{job=~"quorate-etcd.*"} < 2 * 86400
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: >-
            The {{ $labels.use }} certificate {{ $labels.subject }} of member {{ $labels.instance }}
            {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          runbook: docs/operate/runbook.md#quoratecertificateexpiring

      - alert: QuorateAuditLinesDropped
        expr: increase(quorate_audit_dropped_lines_total{job=~"quorate-etcd.*"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Calls are missing from the audit log of member {{ $labels.instance }}.
          runbook: docs/operate/runbook.md#quorateauditlinesdropped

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
          runbook: docs/operate/runbook.md#quoratebackuptooold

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
          runbook: docs/operate/runbook.md#quoratebackupretentionstopped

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
          runbook: docs/operate/runbook.md#quoratebackuptooold

      - alert: QuorateBackupRetentionStopped
        expr: quorate_backup_retention_stopped == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The backup job of Quorate at {{ $labels.instance }} deletes no old backups.
          runbook: docs/operate/runbook.md#quoratebackupretentionstopped
