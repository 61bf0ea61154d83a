package io.quorate.node.raft;

/**
 * Tells when this member has been removed from its cluster. It waits for the end of the replay,
 * since a forced membership may follow the removal and take it back. A joining member, which has
 * never been in the membership, is not removed. For one thread.
 */
final class RemovalDetector {
  private final Runnable onRemoved;
  private long replayEnd;
  private boolean isMember;
  private boolean pending;

  RemovalDetector(Runnable onRemoved) {
    this.onRemoved = onRemoved;
  }

  /** The member starts, and replays its log up to {@code commit}. */
  void started(boolean member, long commit) {
    isMember = member;
    replayEnd = commit;
  }

  /** The membership has changed to one with this member, or without it. */
  void changed(boolean member) {
    pending = !member && (isMember || pending);
    isMember = member;
  }

  /** Everything up to {@code index} is applied. */
  void applied(long index) {
    if (pending && index >= replayEnd) {
      pending = false;
      onRemoved.run();
    }
  }
}
