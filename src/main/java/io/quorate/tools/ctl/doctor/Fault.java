package io.quorate.tools.ctl.doctor;

import java.util.Locale;

/** The kinds of findings, in the order of the report. Those with an alert have its name. */
enum Fault {
  NO_ACCESS("NoAccess", "security.md#users-and-permissions"),
  DIFFERENT_CLUSTERS("DifferentClusters", "runbook.md#different-clusters"),
  FORCE_FLAG_SET("ForceFlagSet", "runbook.md#the-force-flag-is-set"),
  DISK_FULL("QuorateDiskFull"),
  NO_LEADER("QuorateNoLeader"),
  FENCED("Fenced", "migration.md#live-migration"),
  CORRUPTION("QuorateCorruption"),
  QUOTA_FULL("QuorateQuotaFull"),
  RESOURCE_CLOSED("QuorateResourceClosed"),
  MEMBER_DOWN("QuorateMemberDown"),
  MEMBER_ISOLATED("QuorateMemberIsolated"),
  PEER_URL_UNREACHABLE("PeerUrlUnreachable", "runbook.md#a-peer-url-is-unreachable"),
  MEMBER_QUARANTINED("QuorateMemberQuarantined"),
  MEMBER_RESTARTING("QuorateMemberRestarting"),
  MEMBER_LAGGING("QuorateMemberLagging"),
  LEADER_CHANGES("QuorateLeaderChanges"),
  SLOW_DISK("QuorateSlowDisk"),
  RESOURCE_GROWING("QuorateResourceGrowing"),
  QUOTA_NEARLY_FULL("QuorateQuotaNearlyFull"),
  DISK_NEARLY_FULL("DiskNearlyFull", "runbook.md#quoratedisknearlyfull"),
  HEAP_NEARLY_FULL("QuorateHeapNearlyFull"),
  CALLS_REFUSED("QuorateCallsRefused"),
  INTERNAL_ERRORS("QuorateInternalErrors"),
  CERTIFICATE_EXPIRING("QuorateCertificateExpiring"),
  AUDIT_LINES_DROPPED("QuorateAuditLinesDropped"),
  BACKUP_TOO_OLD("QuorateBackupTooOld"),
  CLOCKS_DIFFER("ClocksDiffer", "runbook.md#clocks-differ"),
  MIXED_HEAPS("MixedHeaps", "runbook.md#mixed-heaps"),
  MIXED_QUOTAS("MixedQuotas", "runbook.md#mixed-quotas"),
  MIXED_TIMEOUTS("MixedTimeouts", "runbook.md#mixed-time-outs"),
  MIXED_VERSIONS("MixedVersions", "runbook.md#mixed-versions"),
  VOTER_COUNT("VoterCount", "runbook.md#number-of-voters"),
  NO_PASSWORD("NoPassword", "runbook.md#no-password"),
  COMPACTION_OFF("CompactionOff", "runbook.md#compaction-is-off");

  final String label;

  /** The section of the manual. */
  final String manual;

  Fault(String alert) {
    this(alert, "runbook.md#" + alert.toLowerCase(Locale.ROOT));
  }

  Fault(String label, String section) {
    this.label = label;
    this.manual = "docs/operate/" + section;
  }
}
