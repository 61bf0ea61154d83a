package io.quorate.node.fleet;

import io.quorate.core.statemachine.ClusterMember;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** What the fleet needs of the member and its Raft group. Any thread; nothing blocks. */
public interface FleetFacts {
  /** The port of a member without a fleet, or with an unknown one. */
  int NO_PORT = 0;

  /** The id of the Raft cluster. Fleets of two clusters never mix. */
  long clusterId();

  /** The id of this member. */
  long memberId();

  /** The Raft members, which decide who belongs to the fleet. */
  List<ClusterMember> members();

  /** The ids of members that Raft has removed. */
  List<Long> removed();

  /** The leader as this member knows it, 0 for none. */
  long leader();

  /** Whether Raft has a connection to another {@code member}. */
  boolean isConnected(long member);

  /** Whether requests need the processors. Call it every few seconds. For one thread. */
  boolean isBusy();

  /** The status of this member. */
  FleetMemberStatus status();

  /** Sets the port that others get from {@link #portOf}; {@link #NO_PORT} for no fleet. */
  void announce(int port);

  /**
   * Asks {@code member} for the port of its fleet, over the peer connection. Fails if the member is
   * not reachable or its version has no fleet.
   */
  CompletionStage<Integer> portOf(long member);
}
