package io.quorate.tools.utl.backup;

import io.quorate.client.Client;
import io.quorate.tools.backup.ClusterHistory;
import io.quorate.tools.utl.flags.MemberFlags;
import java.time.Duration;

/**
 * The clients of a backup job. A client keeps to the cluster that it has met first, so a job that
 * outlives a restore needs new ones. Thread-safe.
 */
final class BackupClients implements ClusterHistory.Clients, AutoCloseable {
  /** The time-out of a short call, and how many members it may try in this time. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

  private static final int CALL_ATTEMPTS = 5;

  /** The time-out of a call that reads all keys, and of a pause in a snapshot. */
  private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(10);

  private final MemberFlags member;
  private Client quick;
  private Client patient;

  BackupClients(MemberFlags member) {
    this.member = member;
    this.quick = member.open(CALL_TIMEOUT, CALL_ATTEMPTS);
    this.patient = member.open(SCAN_TIMEOUT, 1);
  }

  @Override
  public synchronized Client quick() {
    return quick;
  }

  @Override
  public synchronized Client patient() {
    return patient;
  }

  /** Replaces both clients. */
  synchronized void reopen() {
    close();
    quick = member.open(CALL_TIMEOUT, CALL_ATTEMPTS);
    patient = member.open(SCAN_TIMEOUT, 1);
  }

  @Override
  public synchronized void close() {
    quick.close();
    patient.close();
  }
}
