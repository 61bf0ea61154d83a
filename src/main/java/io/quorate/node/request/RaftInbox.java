package io.quorate.node.request;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * The queue of requests to the RaftActor. Many threads add to it, and one wake-up message makes the
 * actor take everything. {@link PendingProposals} and {@link PendingReads} bound it.
 */
public final class RaftInbox {
  /** The term of a proposal that any leader may append. */
  public static final long ANY_TERM = 0;

  /**
   * A proposal on its way into the log.
   *
   * @param id identifies it in {@link PendingProposals}
   * @param kind the kind of its entry
   * @param data the data of its entry
   * @param leaderTerm the term that this member must lead, for a command that only a leader can
   *     decide on; else {@link #ANY_TERM}
   */
  public record Proposal(long id, LogEntry.Kind kind, Bytes data, long leaderTerm) {
    /** A command that any leader may append. */
    public static Proposal command(long id, Bytes data) {
      return new Proposal(id, LogEntry.Kind.NORMAL, data, ANY_TERM);
    }

    /** The heap that its entry takes. */
    int sizeBytes() {
      return LogEntry.sizeBytes(data);
    }

    /** A membership change. */
    public static Proposal change(long id, ConfChange change) {
      return new Proposal(id, LogEntry.Kind.CONF_CHANGE, change.encode(), ANY_TERM);
    }
  }

  private final ConcurrentLinkedDeque<Proposal> proposals = new ConcurrentLinkedDeque<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile Runnable wake = () -> {};

  /** Sets what wakes the actor, and wakes it for earlier requests. */
  public void connect(Runnable waker) {
    wake = waker;
    // Earlier requests have set the flag without waking anybody.
    woken.set(false);
    wake();
  }

  /** Queues {@code proposal} and wakes the actor. */
  public void put(Proposal proposal) {
    bytes.addAndGet(proposal.sizeBytes());
    proposals.add(proposal);
    wake();
  }

  /** Returns {@code refused} to the head of the queue without waking the actor. */
  public void putBack(List<Proposal> refused) {
    refused.forEach(proposal -> bytes.addAndGet(proposal.sizeBytes()));
    for (int i = refused.size() - 1; i >= 0; i--) {
      proposals.addFirst(refused.get(i));
    }
  }

  /** Wakes the actor unless it is woken already. */
  public void wake() {
    if (woken.compareAndSet(false, true)) {
      wake.run();
    }
  }

  /** Called by the actor when it is awake, before it takes anything. */
  public void clearWakeUp() {
    woken.set(false);
  }

  /** Drops the proposals that are no longer pending. For the actor. */
  public void dropUnless(LongPredicate awaited) {
    for (Iterator<Proposal> all = proposals.iterator(); all.hasNext(); ) {
      Proposal proposal = all.next();
      if (!awaited.test(proposal.id())) {
        all.remove();
        bytes.addAndGet(-proposal.sizeBytes());
      }
    }
  }

  /** The ids of all queued proposals. */
  public Set<Long> ids() {
    return proposals.stream().map(Proposal::id).collect(Collectors.toSet());
  }

  /** The heap of all queued proposals. */
  long bytes() {
    return bytes.get();
  }

  /** Whether no proposal is queued. */
  public boolean isEmpty() {
    return proposals.isEmpty();
  }

  /** Takes up to {@code max} proposals, and stops after the one that reaches {@code bytesMax}. */
  public List<Proposal> take(int max, long bytesMax) {
    List<Proposal> taken = new ArrayList<>();
    long takenBytes = 0;
    while (taken.size() < max && takenBytes < bytesMax) {
      Proposal proposal = proposals.poll();
      if (proposal == null) {
        break;
      }
      taken.add(proposal);
      takenBytes += proposal.sizeBytes();
    }
    long left = bytes.addAndGet(-takenBytes);
    Check.that(left >= 0, "%d bytes of proposals are queued", left);
    return taken;
  }
}
