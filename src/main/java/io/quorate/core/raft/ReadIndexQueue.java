package io.quorate.core.raft;

import io.quorate.base.Check;
import java.util.ArrayList;
import java.util.List;

/**
 * The ReadIndex requests that wait at a leader (dissertation, section 6.4). At most one
 * confirmation round is in progress. Reads that arrive meanwhile share the next one, so a round
 * costs the same for one read and for ten thousand.
 *
 * <p>The read index of a round is the commit index at its start. That is not below the commit index
 * at the arrival of any of its reads, and a quorum that answers a heartbeat sent after the start
 * proves that no later leader had committed anything by then.
 */
final class ReadIndexQueue {
  /** A read of the member {@code from}. */
  record Read(long from, long context) {}

  private final int pendingMax;
  private List<Read> waiting = new ArrayList<>();
  private List<Read> inRound = List.of();
  private long round;
  private long roundIndex;

  ReadIndexQueue(int pendingMax) {
    this.pendingMax = pendingMax;
  }

  /** Queues a read; false when there are too many. */
  boolean add(long from, long context) {
    if (waiting.size() + inRound.size() >= pendingMax) {
      return false;
    }
    waiting.add(new Read(from, context));
    return true;
  }

  /**
   * Starts a round at {@code commit} for all waiting reads; false if none waits or a round is in
   * progress.
   */
  boolean startRound(long commit) {
    if (!inRound.isEmpty() || waiting.isEmpty()) {
      return false;
    }
    inRound = waiting;
    waiting = new ArrayList<>();
    round++;
    roundIndex = commit;
    return true;
  }

  /** The round in progress, or 0. */
  long round() {
    return inRound.isEmpty() ? 0 : round;
  }

  /** The read index of the round in progress. */
  long roundIndex() {
    return roundIndex;
  }

  /** Ends the round, which a quorum has confirmed, and returns its reads. */
  List<Read> finishRound() {
    Check.that(!inRound.isEmpty(), "no ReadIndex round is in progress");
    List<Read> confirmed = inRound;
    inRound = List.of();
    return confirmed;
  }
}
