package io.quorate.tools.utl.backup;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.platform.log.Progress;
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

  /** The longest pause in a snapshot. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

  private final MemberFlags member;
  private Open open;

  private record Open(Client quick, Client patient, Client snapshots) {
    static Open of(MemberFlags member) {
      return new Open(
          member.open(CALL_TIMEOUT, CALL_ATTEMPTS),
          member.open(ClientBuilder.TIMEOUT_MAX, 1),
          member.open(PAUSE_MAX, 1));
    }
  }

  BackupClients(MemberFlags member) {
    this.member = member;
    this.open = Open.of(member);
  }

  @Override
  public synchronized Client quick() {
    return open.quick();
  }

  @Override
  public synchronized Client patient() {
    return open.patient();
  }

  /** The client for snapshots. */
  synchronized Client snapshots() {
    return open.snapshots();
  }

  @Override
  public Duration outageMax() {
    return member.timeoutOr(ClusterHistory.OUTAGE_MAX);
  }

  @Override
  public void onLongCall() {
    Progress.current().report("comparing the keys with the cluster", 0, 0);
  }

  /** Replaces all clients. */
  synchronized void reopen() {
    close();
    open = Open.of(member);
  }

  @Override
  public synchronized void close() {
    open.quick().close();
    open.patient().close();
    open.snapshots().close();
  }
}
