package io.quorate.node.raft;

import io.quorate.core.raft.LeaderPriority;

/**
 * Hears from the {@link RaftActor}, on its thread. The methods must not block, except where they
 * say so.
 */
public interface RaftOwner {
  /** The status has changed. */
  void onStatus(RaftStatus status);

  /** This member can offer {@code leader} to take over. */
  void onOffer(long leader, LeaderPriority.Offer offer);

  /** Names {@link LeaderPriority#successor}, at each tick. */
  void onSuccessor(long member);

  /** This member leads, and it sent its heartbeats late. */
  void onHeartbeatLate();

  /**
   * This member takes no part in consensus until {@link RaftCommand.Resume}, since its disk may
   * have been wiped.
   */
  void onSuspended();

  /** A snapshot of the leader has replaced the corrupt store, durably. */
  void onRepaired();

  /** This member was removed from the cluster. */
  void onRemoved();

  /** The log cannot be read or written any more. */
  void onFailure(Throwable cause);

  /**
   * Makes sure that the data directory has at least {@code version}, durably. On the thread that
   * writes the log, which waits for it.
   *
   * @throws java.io.UncheckedIOException if the version cannot be written
   */
  void raiseDataDir(int version);

  /**
   * Returned by {@link #timeToLog} until every member is known to support timestamps in the log.
   */
  long NO_TIMES = -1;

  /** The time of the cluster in seconds since 1970, 0 if it is unknown, or {@link #NO_TIMES}. */
  long timeToLog();
}
