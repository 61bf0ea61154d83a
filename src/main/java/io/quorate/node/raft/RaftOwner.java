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

  /** The time of the cluster in seconds since 1970, or 0 if it is unknown. */
  long timeToLog();
}
