# Run with "promtool test rules alerts.test.yml". Each check lists all alerts that fire, so it also
# fails on one that should not.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - name: a leader in another job or namespace does not hide a lost one
    interval: 1m
    input_series:
      - series: up{job="quorate-etcd-a", instance="m1", namespace="x"}
        values: 1x20
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1", namespace="x"}
        values: 1x4 0x15
      - series: up{job="quorate-etcd-a", instance="m1", namespace="y"}
        values: 1x20
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1", namespace="y"}
        values: 1x20
      - series: up{job="quorate-etcd-b", instance="m1", namespace="x"}
        values: 1x20
      - series: etcd_server_has_leader{job="quorate-etcd-b", instance="m1", namespace="x"}
        values: 1x20
    promql_expr_test:
      - expr: &firing count by (alertname, severity, namespace, job, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="QuorateNoLeader", severity="critical", job="quorate-etcd-a", namespace="x"}'
            value: 1

  - name: a cluster whose targets have disappeared fires for an hour
    interval: 1m
    input_series:
      - series: up{job="quorate-etcd-a", instance="m1"}
        values: 1x4 stale
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1"}
        values: 1x4 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="QuorateNoLeader", severity="critical", job="quorate-etcd-a"}'
            value: 1
      - expr: *firing
        eval_time: 70m
        exp_samples: []

  - name: other jobs are ignored
    interval: 1m
    input_series:
      - series: up{job="etcd", instance="m1"}
        values: 0x20
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []

  - name: a member is down or has no target, but not during a restart
    interval: 1m
    input_series:
      - series: up{job="quorate-etcd-a", instance="m1"}
        values: 1x20
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1"}
        values: 1x20
      - series: up{job="quorate-etcd-a", instance="m2"}
        values: 1 0 0 0 1 0x15
      - series: up{job="quorate-etcd-b", instance="m1"}
        values: 1x20
      - series: etcd_server_has_leader{job="quorate-etcd-b", instance="m1"}
        values: 1x20
      - series: up{job="quorate-etcd-b", instance="m2"}
        values: 1x4 stale
      - series: etcd_network_known_peers{job="quorate-etcd-a", instance="m1", Local="1", Remote="1"}
        values: 1x20
      - series: etcd_network_known_peers{job="quorate-etcd-a", instance="m1", Local="1", Remote="2"}
        values: 1x20
      - series: etcd_network_known_peers{job="quorate-etcd-b", instance="m1", Local="1", Remote="1"}
        values: 1x20
      - series: etcd_network_known_peers{job="quorate-etcd-b", instance="m1", Local="1", Remote="2"}
        values: 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="QuorateMemberDown", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1
          - labels: '{alertname="QuorateMemberDown", severity="warning", job="quorate-etcd-b"}'
            value: 1
    alert_rule_test:
      - alertname: QuorateMemberDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate-etcd-a, instance: m2}
            exp_annotations:
              summary: Member m2 does not answer.
              runbook: docs/operate/runbook.md#quoratememberdown
          - exp_labels: {severity: warning, job: quorate-etcd-b}
            exp_annotations:
              summary: Cluster quorate-etcd-b has 2 members, but Prometheus has fewer targets.
              runbook: docs/operate/runbook.md#quoratememberdown

  - name: a member is isolated only while its own cluster has a leader
    interval: 1m
    input_series:
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1"}
        values: 1x10
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m2"}
        values: 0x10
      - series: etcd_server_has_leader{job="quorate-etcd-b", instance="m1"}
        values: 0x10
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="QuorateMemberIsolated", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1

  - name: the third restart fires
    interval: 1m
    input_series:
      - series: process_start_time_seconds{job="quorate-etcd-a", instance="m1"}
        values: 1 1 2 _ 3 3 4x40
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="QuorateMemberRestarting", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
      - expr: *firing
        eval_time: 40m
        exp_samples: []

  - name: a member that stops applying lags, but one that is scraped earlier does not
    interval: 1m
    input_series:
      - series: etcd_server_proposals_committed_total{job="quorate-etcd-a", instance="m1"}
        values: 500000+600000x20
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="m1"}
        values: 0+600000x20
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m1"}
        values: 1x20
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="m2"}
        values: 0x20
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="m2"}
        values: 1x20
      - series: etcd_server_proposals_committed_total{job="quorate-etcd-b", instance="m1"}
        values: 7x20
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-b", instance="m1"}
        values: 7x20
      - series: etcd_server_has_leader{job="quorate-etcd-b", instance="m1"}
        values: 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="QuorateMemberLagging", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1

  - name: a member that is behind must gain, or be in one of its first snapshots
    interval: 1m
    input_series:
      - series: etcd_server_proposals_committed_total{job="quorate-etcd-a", instance="leader"}
        values: 9000+100x30
      - series: etcd_server_is_leader{job="quorate-etcd-a", instance="leader"}
        values: 1x30
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="gaining"}
        values: 0+150x30
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="gaining"}
        values: 1x30
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="slow"}
        values: 0+90x30
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="slow"}
        values: 1x30
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="receiving"}
        values: 0x30
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="receiving"}
        values: 1x30
      - series: etcd_server_proposals_applied_total{job="quorate-etcd-a", instance="looping"}
        values: 0x30
      - series: etcd_server_has_leader{job="quorate-etcd-a", instance="looping"}
        values: 1x30
      - series: etcd_network_snapshot_receive_inflights_total{job="quorate-etcd-a", instance="receiving", From="1"}
        values: 1x30
      - series: etcd_network_snapshot_receive_inflights_total{job="quorate-etcd-a", instance="looping", From="1"}
        values: 1x30
      - series: etcd_network_snapshot_receive_success{job="quorate-etcd-a", instance="looping", From="1"}
        values: 0 0 1 1 2 2 3x24
    promql_expr_test:
      - expr: ALERTS{alertname="QuorateMemberNotCatchingUp", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberNotCatchingUp", alertstate="firing", severity="critical", job="quorate-etcd-a", instance="looping"}'
            value: 1
          - labels: 'ALERTS{alertname="QuorateMemberNotCatchingUp", alertstate="firing", severity="critical", job="quorate-etcd-a", instance="slow"}'
            value: 1

  - name: a rolling restart may change the leader five times
    interval: 1m
    input_series:
      - series: etcd_server_leader_changes_seen_total{job="quorate-etcd-a", instance="m1"}
        values: 1x15 2+1x5 7x10
      - series: etcd_server_leader_changes_seen_total{job="quorate-etcd-b", instance="m1"}
        values: 1x15 2+1x4 6x11
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 27m
        exp_samples:
          - labels: '{alertname="QuorateLeaderChanges", severity="warning", job="quorate-etcd-a"}'
            value: 1

  - name: a disk is slow if more than one sync in a hundred is
    interval: 1m
    input_series:
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m1", le="0.128"}
        values: 0+950x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m1", le="0.256"}
        values: 0+950x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m1", le="0.512"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m1", le="+Inf"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m2", le="0.128"}
        values: 0+995x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m2", le="0.256"}
        values: 0+995x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m2", le="0.512"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate-etcd-a", instance="m2", le="+Inf"}
        values: 0+1000x20
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="QuorateSlowDisk", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1

  - name: the size in use counts, and only against a quota
    interval: 1m
    input_series:
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="quorate-etcd-a", instance="m1"}
        values: 79x11 81x15
      - series: etcd_mvcc_db_total_size_in_bytes{job="quorate-etcd-a", instance="m1"}
        values: 300x30
      - series: etcd_server_quota_backend_bytes{job="quorate-etcd-a", instance="m1"}
        values: 100x30
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="quorate-etcd-b", instance="m1"}
        values: 81x30
      - series: etcd_server_quota_backend_bytes{job="quorate-etcd-b", instance="m1"}
        values: -1x30
    promql_expr_test:
      - expr: *firing
        eval_time: 21m
        exp_samples: []
      - expr: *firing
        eval_time: 22m
        exp_samples:
          - labels: '{alertname="QuorateQuotaNearlyFull", severity="warning", job="quorate-etcd-a"}'
            value: 1

  - name: a flood is announced within a week of its closing, once for its cluster
    interval: 1m
    input_series:
      - series: quorate_flood_closes_in_seconds{job="quorate-etcd-a", instance="m1", resource="events"}
        values: 700000x4 600x4 stale
      - series: quorate_flood_closes_in_seconds{job="quorate-etcd-a", instance="m2", resource="events"}
        values: 700000x4 660x4 stale
      - series: quorate_flood_closed{job="quorate-etcd-a", instance="m1", resource="events"}
        values: 0x9 1x5
      - series: quorate_flood_closed{job="quorate-etcd-a", instance="m2", resource="events"}
        values: 0x15
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="QuorateResourceGrowing", severity="warning", job="quorate-etcd-a"}'
            value: 1
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="QuorateResourceClosed", severity="critical", job="quorate-etcd-a"}'
            value: 1

  - name: an alarm fires once for its cluster
    interval: 1m
    input_series:
      - series: etcd_debugging_server_alarms{job="quorate-etcd-a", instance="m1", alarm_type="NOSPACE", server_id="1"}
        values: 1x4 stale
      - series: etcd_debugging_server_alarms{job="quorate-etcd-a", instance="m2", alarm_type="NOSPACE", server_id="1"}
        values: 1x4 stale
      - series: etcd_debugging_server_alarms{job="quorate-etcd-b", instance="m1", alarm_type="CORRUPT", server_id="1"}
        values: 1x4 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - labels: '{alertname="QuorateQuotaFull", severity="critical", job="quorate-etcd-a"}'
            value: 1
          - labels: '{alertname="QuorateCorruption", severity="critical", job="quorate-etcd-b"}'
            value: 1
      - expr: *firing
        eval_time: 5m
        exp_samples: []

  - name: a quarantine fires for an hour, even if no scrape saw it
    interval: 1m
    input_series:
      - series: quorate_quarantined{job="quorate-etcd-a", instance="m1"}
        values: 0 0 1 0x70
      - series: quorate_repairs_total{job="quorate-etcd-a", instance="m1", kind="snapshot"}
        values: 0 0 0 1x70
      - series: quorate_quarantined{job="quorate-etcd-a", instance="m2"}
        values: 0x73
      - series: quorate_repairs_total{job="quorate-etcd-a", instance="m2", kind="snapshot"}
        values: 0 0 0 1x70
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - labels: '{alertname="QuorateMemberQuarantined", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - labels: '{alertname="QuorateMemberQuarantined", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
          - labels: '{alertname="QuorateMemberQuarantined", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1
      - expr: *firing
        eval_time: 70m
        exp_samples: []

  - name: a disk warns at twice its reserve, and a member that waits for room is critical
    interval: 1m
    input_series:
      - series: quorate_disk_free_bytes{job="quorate-etcd-a", instance="m1"}
        values: 199x12
      - series: quorate_disk_free_min_bytes{job="quorate-etcd-a", instance="m1"}
        values: 100x12
      - series: quorate_disk_free_bytes{job="quorate-etcd-a", instance="m2"}
        values: 200x12
      - series: quorate_disk_free_min_bytes{job="quorate-etcd-a", instance="m2"}
        values: 100x12
      - series: quorate_disk_full{job="quorate-etcd-a", instance="m2"}
        values: 0x9 1x3
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="QuorateDiskNearlyFull", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
          - labels: '{alertname="QuorateDiskFull", severity="critical", job="quorate-etcd-a", instance="m2"}'
            value: 1

  - name: evictions fire once for a prefix, even if another member joins in
    interval: 1m
    input_series:
      - series: quorate_undo_eviction_age_seconds{job="quorate-etcd-a", instance="m1", prefix="/registry/pods/*"}
        values: 600x120
      - series: quorate_undo_eviction_age_seconds{job="quorate-etcd-a", instance="m2", prefix="/registry/pods/*"}
        values: _x70 600x50
      - series: quorate_undo_eviction_age_seconds{job="quorate-etcd-a", instance="m1", prefix="/registry/secrets/*"}
        values: _x100 60x20
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="QuorateUndoHistoryEvicted", severity="warning", job="quorate-etcd-a"}'
            value: 1
      - expr: *firing
        eval_time: 90m
        exp_samples: []
      - expr: *firing
        eval_time: 110m
        exp_samples:
          - labels: '{alertname="QuorateUndoHistoryEvicted", severity="warning", job="quorate-etcd-a"}'
            value: 1

  - name: a heap is not full if a collection empties it
    interval: 1m
    input_series:
      - series: quorate_heap_live_bytes{job="quorate-etcd-a", instance="m1"}
        values: 90x12
      - series: jvm_memory_max_bytes{job="quorate-etcd-a", instance="m1", area="heap"}
        values: 100x12
      - series: quorate_heap_live_bytes{job="quorate-etcd-a", instance="m2"}
        values: 90x5 30 90x5
      - series: jvm_memory_max_bytes{job="quorate-etcd-a", instance="m2", area="heap"}
        values: 100x12
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="QuorateHeapNearlyFull", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1

  - name: lasting refusals fire, but a burst does not
    interval: 1m
    input_series:
      - series: quorate_budget_refused_total{job="quorate-etcd-a", instance="m1", budget="watches"}
        values: 0+1x15
      - series: quorate_admission_refused_total{job="quorate-etcd-a", instance="m2", class="write"}
        values: 0+1x15
      - series: quorate_budget_refused_total{job="quorate-etcd-b", instance="m1", budget="watches"}
        values: 0 900x14
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="QuorateCallsRefused", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
          - labels: '{alertname="QuorateCallsRefused", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1

  - name: a certificate fires 14 days and 2 days before it expires, and afterwards
    interval: 1m
    input_series:
      - series: quorate_certificate_expiry_seconds{job="quorate-etcd-a", instance="m1", use="peer", subject="CN=q"}
        values: 1296000x10
      - series: quorate_certificate_expiry_seconds{job="quorate-etcd-a", instance="m2", use="peer", subject="CN=q"}
        values: 1123200x10
      - series: quorate_certificate_expiry_seconds{job="quorate-etcd-b", instance="m1", use="peer", subject="CN=q"}
        values: -60x10
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="QuorateCertificateExpiring", severity="warning", job="quorate-etcd-a", instance="m2"}'
            value: 1
          - labels: '{alertname="QuorateCertificateExpiring", severity="warning", job="quorate-etcd-b", instance="m1"}'
            value: 1
          - labels: '{alertname="QuorateCertificateExpiring", severity="critical", job="quorate-etcd-b", instance="m1"}'
            value: 1
    alert_rule_test:
      - alertname: QuorateCertificateExpiring
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate-etcd-a, instance: m2, use: peer, subject: CN=q}
            exp_annotations:
              summary: The peer certificate CN=q of member m2 expires in 13d 0h 0m 0s.
              runbook: docs/operate/runbook.md#quoratecertificateexpiring
          - exp_labels: {severity: warning, job: quorate-etcd-b, instance: m1, use: peer, subject: CN=q}
            exp_annotations:
              summary: The peer certificate CN=q of member m1 has expired.
              runbook: docs/operate/runbook.md#quoratecertificateexpiring
          - exp_labels: {severity: critical, job: quorate-etcd-b, instance: m1, use: peer, subject: CN=q}
            exp_annotations:
              summary: The peer certificate CN=q of member m1 has expired.
              runbook: docs/operate/runbook.md#quoratecertificateexpiring

  - name: one internal error fires
    interval: 1m
    input_series:
      - series: quorate_internal_errors_total{job="quorate-etcd-a", instance="m1"}
        values: 0x4 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="QuorateInternalErrors", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
      - expr: *firing
        eval_time: 25m
        exp_samples: []

  - name: one dropped audit line fires
    interval: 1m
    input_series:
      - series: quorate_audit_dropped_lines_total{job="quorate-etcd-a", instance="m1"}
        values: 0x4 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="QuorateAuditLinesDropped", severity="warning", job="quorate-etcd-a", instance="m1"}'
            value: 1
      - expr: *firing
        eval_time: 25m
        exp_samples: []

  - name: a backup is too old, or has never succeeded
    interval: 1m
    input_series:
      - series: kube_cronjob_created{cronjob="quorate-backup", namespace="good"}
        values: 0x70
      - series: kube_cronjob_status_last_successful_time{cronjob="quorate-backup", namespace="good"}
        values: 0+60x70
      - series: kube_cronjob_created{cronjob="quorate-backup", namespace="old"}
        values: 0x70
      - series: kube_cronjob_status_last_successful_time{cronjob="quorate-backup", namespace="old"}
        values: 60x70
      - series: kube_cronjob_created{cronjob="quorate-backup", namespace="never"}
        values: 0x70
      - series: quorate_backup_last_success_timestamp_seconds{instance="host"}
        values: 0x70
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - labels: '{alertname="QuorateBackupTooOld", severity="warning", namespace="old"}'
            value: 1
          - labels: '{alertname="QuorateBackupTooOld", severity="warning", namespace="never"}'
            value: 1
          - labels: '{alertname="QuorateBackupTooOld", severity="warning", instance="host"}'
            value: 1

  - name: a CronJob saves its backups, but deletes no old ones
    interval: 1m
    input_series:
      - series: kube_cronjob_created{cronjob="quorate-backup", namespace="full"}
        values: 0x80
      - series: kube_job_status_start_time{job_name="quorate-backup-1", namespace="full"}
        values: 0+60x80
      - series: kube_job_status_failed{job_name="quorate-backup-1", namespace="full"}
        values: 1x80
      - series: kube_job_status_start_time{job_name="quorate-backup-1", namespace="once"}
        values: 0x80
      - series: kube_job_status_failed{job_name="quorate-backup-1", namespace="once"}
        values: 1x80
      - series: kube_job_status_start_time{job_name="quorate-backup-1", namespace="other"}
        values: 0+60x80
      - series: kube_job_status_failed{job_name="quorate-backup-1", namespace="other", reason="BackoffLimitExceeded"}
        values: 1x80
    promql_expr_test:
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - labels: '{alertname="QuorateBackupRetentionStopped", severity="warning", namespace="full"}'
            value: 1

  - name: a backup job deletes no old backups
    interval: 1m
    input_series:
      - series: quorate_backup_retention_stopped{instance="good"}
        values: 1x10 0x60
      - series: quorate_backup_retention_stopped{instance="host"}
        values: 1x70
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - labels: '{alertname="QuorateBackupRetentionStopped", severity="warning", instance="host"}'
            value: 1
