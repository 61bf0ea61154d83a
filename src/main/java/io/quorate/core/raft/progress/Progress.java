package io.quorate.core.raft.progress;

import io.quorate.core.raft.progress.ProgressState.Probe;
import io.quorate.core.raft.progress.ProgressState.Replicate;
import io.quorate.core.raft.progress.ProgressState.Snapshot;

/**
 * The replication progress of one member, as the leader knows it; the leader tracks itself, too.
 *
 * <p>{@code match < next} always. Everything up to {@code match} is durable on the member, and
 * {@code match} never decreases. The entries between {@code match} and {@code next} are in flight
 * (Raft paper, figure 2: {@code matchIndex}, {@code nextIndex}).
 */
public final class Progress {
  private final long id;
  private final int inflightMessagesMax;
  private final long inflightBytesMax;
  private long match;
  private long next;
  private long sentCommit;
  private ProgressState state = new Probe();
  private boolean active;
  private boolean emptyAppendDue;
  private long confirmedRound;

  /** The progress of a member that is probed from {@code next} on. */
  public Progress(long id, long next, int inflightMessagesMax, long inflightBytesMax) {
    this.id = id;
    this.next = next;
    this.inflightMessagesMax = inflightMessagesMax;
    this.inflightBytesMax = inflightBytesMax;
  }

  /** The id of the member whose log this tracks. */
  public long id() {
    return id;
  }

  /** The highest index known to be durable on the member. */
  public long match() {
    return match;
  }

  /** The next index to send. */
  public long next() {
    return next;
  }

  /** The highest commit index that was sent to the member. */
  public long sentCommit() {
    return sentCommit;
  }

  /** The replication state. */
  public ProgressState state() {
    return state;
  }

  /** Whether the member has responded since the last {@link #resetActive}. */
  public boolean isActive() {
    return active;
  }

  /** The member responded. */
  public void markActive() {
    active = true;
  }

  /** Starts a new period for check-quorum. */
  public void resetActive() {
    active = false;
  }

  /** Whether an append is due even if it is empty. */
  public boolean isEmptyAppendDue() {
    return emptyAppendDue;
  }

  /** An append with {@code count} entries of {@code bytes} bytes was sent, with {@code commit}. */
  public void sentAppend(int count, long bytes, long commit) {
    emptyAppendDue = false;
    long last = next - 1 + count;
    if (state instanceof Probe probe) {
      // next stays: a probe is repeated until it is answered.
      probe.sent();
    } else if (state instanceof Replicate replicate && count > 0) {
      next += count;
      replicate.inflights().add(last, bytes);
    }
    sentCommit(Math.min(commit, last));
  }

  /** The commit index {@code index} was sent. */
  public void sentCommit(long index) {
    sentCommit = Math.max(sentCommit, index);
  }

  /** A snapshot at {@code index} was requested. */
  public void sentSnapshot(long index) {
    emptyAppendDue = false;
    state = new Snapshot(index);
  }

  /**
   * The member acknowledged everything up to {@code index}. {@code logFirst} is the first index
   * that the leader can still send. Returns whether {@link #match} has advanced.
   */
  public boolean acknowledged(long index, long logFirst) {
    boolean advanced = index > match;
    if (advanced) {
      match = index;
      next = Math.max(next, index + 1);
    }
    if (state instanceof Replicate replicate) {
      replicate.inflights().freeTo(index);
    } else if (state instanceof Probe ? index == match : match + 1 >= logFirst) {
      becomeReplicate();
    }
    return advanced;
  }

  /**
   * The member rejected an append after {@code index}; the logs match at {@code hint} at most.
   * Returns false if the rejection is stale.
   */
  public boolean rejected(long index, long hint) {
    if (state instanceof Replicate) {
      if (index <= match) {
        return false;
      }
      becomeProbe();
      return true;
    }
    if (!(state instanceof Probe probe) || next - 1 != index) {
      return false;
    }
    next = Math.max(Math.min(index, hint + 1), match + 1);
    probe.resume();
    return true;
  }

  /** The member answered a heartbeat; {@code logLast} is the leader's last index. */
  public void heartbeatAnswered(long logLast) {
    active = true;
    if (state instanceof Probe probe) {
      probe.resume();
    } else if (match < logLast) {
      // An append may be lost: the response to an empty one will show it.
      emptyAppendDue = true;
    }
  }

  /** The member confirmed the ReadIndex round {@code round}, and thereby all earlier ones. */
  public void confirmed(long round) {
    confirmedRound = Math.max(confirmedRound, round);
  }

  /** The highest ReadIndex round that the member confirmed. */
  public long confirmedRound() {
    return confirmedRound;
  }

  /** In-flight messages are probably lost: probes again after {@link #match}. */
  public void unreachable() {
    if (state instanceof Replicate) {
      becomeProbe();
    }
  }

  /**
   * A snapshot transfer ended: probes after the snapshot if it arrived, else after {@link #match}.
   * The probe waits until the member responds again. That response may say more than a probe could,
   * and a transfer that fails at once must not be retried at once.
   */
  public void snapshotEnded(boolean arrived) {
    if (state instanceof Snapshot snapshot) {
      becomeProbe().sent();
      if (arrived) {
        next = Math.max(next, snapshot.pendingIndex() + 1);
      }
    }
  }

  /** The leader's own log is durable up to {@code index}. */
  public void persistedSelf(long index) {
    match = index;
    next = index + 1;
    active = true;
  }

  private Probe becomeProbe() {
    Probe probe = new Probe();
    state = probe;
    next = match + 1;
    sentCommit = Math.min(sentCommit, match);
    return probe;
  }

  private void becomeReplicate() {
    state = new Replicate(new Inflights(inflightMessagesMax, inflightBytesMax));
    next = match + 1;
  }

  @Override
  public String toString() {
    return id + ": match=" + match + " next=" + next + " " + state;
  }
}
