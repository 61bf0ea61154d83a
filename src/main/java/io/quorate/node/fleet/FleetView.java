package io.quorate.node.fleet;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member's view of all members. It has no effect on consensus. Immutable.
 *
 * @param running whether this member has a fleet
 * @param self this member
 * @param term the highest known term
 * @param leader the leader of that term, 0 if it is unknown
 * @param members exactly the Raft members, in the same order
 */
public record FleetView(
    boolean running, long self, long term, long leader, List<MemberView> members) {
  /** Whether the fleet reaches a member. */
  public enum Reach {
    /** It belongs to the fleet and is reachable. */
    REACHABLE,
    /** It belongs to the fleet and is not reachable. */
    UNREACHABLE,
    /** It does not belong to the fleet: it has not joined yet, or its fleet is switched off. */
    ABSENT
  }

  /**
   * A member as this one sees it.
   *
   * @param id its id, unsigned
   * @param name its name
   * @param address host and port of its fleet; empty if unknown
   * @param reach whether the fleet reaches it
   * @param last the status in its last report, null without a report
   * @param heardNanos the time of that report, by {@link System#nanoTime}
   */
  public record MemberView(
      long id,
      String name,
      String address,
      Reach reach,
      @Nullable FleetMemberStatus last,
      long heardNanos) {
    /** Whether it has reported that it serves clients, and has not been lost since. */
    public boolean isServing() {
      return reach != Reach.UNREACHABLE && last != null && last.health().serving();
    }
  }

  /** Copies the list. */
  public FleetView {
    members = List.copyOf(members);
  }

  /**
   * The view of a member without a fleet, because it is switched off or there are no other members.
   */
  public static FleetView none(long self) {
    return new FleetView(false, self, 0, 0, List.of());
  }

  /** The number of members in the fleet, reachable or not. */
  public long size() {
    return members.stream().filter(seen -> seen.reach() != Reach.ABSENT).count();
  }

  /** The number of members in the fleet that are not reachable. */
  public long unreachable() {
    return members.stream().filter(seen -> seen.reach() == Reach.UNREACHABLE).count();
  }
}
