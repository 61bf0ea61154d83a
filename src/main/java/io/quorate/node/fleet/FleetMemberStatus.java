package io.quorate.node.fleet;

import java.util.List;

/**
 * The status of a member, for operators and for the placement of work. It has no effect on
 * consensus.
 *
 * @param name its name
 * @param version its version of Quorate
 * @param raft its Raft state
 * @param store its store
 * @param health whether it serves clients
 * @param load its load
 */
public record FleetMemberStatus(
    String name, String version, Raft raft, Store store, Health health, Load load) {
  /** The most alarms in one status. */
  static final int ALARMS_MAX = 64;

  /**
   * The Raft state of a member.
   *
   * @param term its term
   * @param leader the leader it knows, 0 for none
   * @param learner whether it is a learner
   * @param applied its applied index
   */
  public record Raft(long term, long leader, boolean learner, long applied) {}

  /**
   * The store of a member.
   *
   * @param revision its newest revision
   * @param fileBytes the size of the store's file
   * @param usedBytes the bytes of rows and leases that count towards the quota
   */
  public record Store(long revision, long fileBytes, long usedBytes) {}

  /**
   * The health of a member.
   *
   * @param serving whether it serves clients
   * @param quarantined whether its store is corrupt
   * @param alarms the raised alarms, for instance {@code NOSPACE}; at most {@link #ALARMS_MAX} are
   *     kept
   */
  public record Health(boolean serving, boolean quarantined, List<String> alarms) {
    /** Copies the list, up to its limit. */
    public Health {
      alarms = List.copyOf(alarms.subList(0, Math.min(ALARMS_MAX, alarms.size())));
    }
  }

  /**
   * The load of a member.
   *
   * @param heapBytes the used heap, in bytes
   * @param uptimeSeconds the seconds since its process started
   */
  public record Load(long heapBytes, long uptimeSeconds) {}
}
