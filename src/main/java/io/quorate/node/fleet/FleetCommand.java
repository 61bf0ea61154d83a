package io.quorate.node.fleet;

/** The messages of a {@link FleetActor}. */
sealed interface FleetCommand {
  /** The timer of the periodic check. */
  enum Tick implements FleetCommand {
    TICK
  }

  /**
   * A member has answered with the port of its fleet.
   *
   * @param member the member
   * @param port its port, {@link FleetFacts#NO_PORT} for no fleet
   */
  record Announced(long member, int port) implements FleetCommand {}

  /** A message between fleets; {@link FleetCodec} encodes it. */
  sealed interface Message extends FleetCommand {
    /** The id of the member that sent it. */
    long member();
  }

  /**
   * The periodic report of a member.
   *
   * @param member the sender
   * @param incarnation when its actor started, in milliseconds since 1970; differs after each
   *     restart
   * @param sequence the number of the report within the incarnation
   * @param joined whether it belongs to a Pekko cluster
   * @param status its status
   */
  record Report(
      long member, long incarnation, long sequence, boolean joined, FleetMemberStatus status)
      implements Message {
    /**
     * Whether this report replaces {@code other}. Incarnations have no order, since a clock may go
     * back between them.
     */
    boolean isNewerThan(Report other) {
      return incarnation != other.incarnation || sequence > other.sequence;
    }
  }

  /**
   * A member has become the Raft leader.
   *
   * @param member the sender
   * @param term its term
   */
  record Elected(long member, long term) implements Message {}
}
