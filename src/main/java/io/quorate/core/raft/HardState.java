package io.quorate.core.raft;

/**
 * The state that a member must persist before it responds (Raft paper, figure 2, "persistent
 * state").
 *
 * @param term the latest term this member has seen; it never decreases
 * @param vote the member voted for in {@code term}, or {@link #NOBODY}
 * @param commit the highest index known to be committed. It may lag after a crash, with one
 *     exception: it is durable before a committed membership change is announced, see {@link
 *     RaftLog#announcedCommit}
 */
public record HardState(long term, long vote, long commit) {
  /** The member id that stands for no member. */
  public static final long NOBODY = 0;

  /** The state of a new member. */
  public static final HardState INITIAL = new HardState(0, NOBODY, 0);
}
