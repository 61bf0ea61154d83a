package io.quorate.core.raft;

/**
 * Decides whether a member may serve linearizable reads without ReadIndex. It may while it leads
 * and is the only member: nobody else can be elected, and nobody else acknowledges writes (Raft
 * dissertation, section 6.4, with a quorum of one). Its state machine then shows every write that
 * was ever acknowledged.
 *
 * <p>The member must first apply every entry that was in its log when it became the only one: the
 * first entry of its term, without which a leader does not know the commit index, and entries that
 * a removed member may have applied and acknowledged earlier. A learner ends the exception, too,
 * since it may learn of a commit before this member has applied it. Not thread-safe.
 */
public final class SoleMember {
  private static final long NOT_SOLE = Long.MAX_VALUE;

  private long readableFrom = NOT_SOLE;

  /**
   * Whether a read may skip ReadIndex. Call this after each input of {@code core} and before its
   * messages are sent, since other members can only react to those.
   *
   * @param applied the last applied index that readers can see
   */
  public boolean canSkipReadIndex(RaftCore core, long applied) {
    if (core.roleKind() != RoleKind.LEADER || !isSoleMember(core)) {
      readableFrom = NOT_SOLE;
    } else if (readableFrom == NOT_SOLE) {
      readableFrom = core.log().last();
    }
    return applied >= readableFrom;
  }

  private static boolean isSoleMember(RaftCore core) {
    return core.quorum().isOnly(core.id())
        && core.membership().learners().isEmpty()
        && core.membership().learnersNext().isEmpty();
  }
}
