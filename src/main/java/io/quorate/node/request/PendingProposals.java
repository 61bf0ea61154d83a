package io.quorate.node.request;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.ProposalTerm;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proposals of this member that wait for their entry to be applied. Any thread.
 *
 * <p>A proposal survives its leader: it is proposed again once {@link ProposalTerm} says that it
 * can no longer commit. Its client sees a longer latency, not an error.
 */
public final class PendingProposals {
  /** The most pending proposals; further ones fail with "too many requests". */
  static final int PENDING_MAX = 20_000;

  /** A holder with no more than this gets a quarter more, so that one client cannot take all. */
  private static final int LIGHT_BYTES_MAX = 1 << 20;

  /** The heap memory of a pending proposal besides its entry, rounded up. */
  private static final int OVERHEAD_BYTES = 512;

  /** A smaller batch is answered at once, since a task would cost more than it saves. */
  private static final int DEFERRED_BATCH_MIN = 8;

  /** Writes that one task answers, so that a large batch uses several cores. */
  private static final int TASK_WRITES_MAX = 64;

  /** The low bits of an id, which wrap around. The others identify the member. */
  private static final int COUNTER_BITS = 40;

  private static final Logger LOG = LoggerFactory.getLogger(PendingProposals.class);

  private record Pending(
      RaftInbox.Proposal proposal,
      Completion<CommandResponse> completion,
      PairMeter meter,
      HeapClaim claim,
      long deadlineNanos,
      ProposalTerm proposalTerm) {
    int bytes() {
      return proposal.sizeBytes();
    }
  }

  private final ConcurrentMap<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final long idPrefix;
  private final AtomicLong nextId;
  private final long timeoutNanos;
  private final LongSupplier windowBytes;
  private final RaftInbox inbox;
  private final LongAdder failed = new LongAdder();

  /**
   * @param memberId makes ids unique among members
   * @param startMillis makes ids unique among runs of one member
   * @param timeoutNanos how long a proposal may be pending
   * @param windowBytes how much of the leader's room for unapplied entries this member may use
   * @param inbox has the proposals that were not submitted, and gets those to be proposed again
   */
  public PendingProposals(
      long memberId,
      long startMillis,
      long timeoutNanos,
      LongSupplier windowBytes,
      RaftInbox inbox) {
    this.windowBytes = windowBytes;
    this.inbox = inbox;
    // Three bytes of the member, four of the time in milliseconds, which repeat after 49 days, and
    // one that the counter overflows into.
    this.idPrefix = memberId << COUNTER_BITS;
    this.nextId = new AtomicLong(startMillis << 8);
    this.timeoutNanos = timeoutNanos;
  }

  /** A unique proposal id. */
  public long newId() {
    return idPrefix | (nextId.incrementAndGet() & ((1L << COUNTER_BITS) - 1));
  }

  /**
   * Adds {@code proposal}; false if too many are pending. The heap account only counts it: it has
   * admitted the request, and the member's own proposals must not wait for clients.
   *
   * @param meter accounts for the pairs of its response
   * @param holder on whose behalf it is pending
   */
  public boolean add(
      RaftInbox.Proposal proposal,
      Completion<CommandResponse> completion,
      PairMeter meter,
      HeapHolder holder,
      long nowNanos) {
    HeapClaim claim = holder.claim(HeapUse.PROPOSALS);
    boolean isLight = holder.bytes(HeapUse.PROPOSALS) <= LIGHT_BYTES_MAX;
    if (size.incrementAndGet() > (isLight ? PENDING_MAX + PENDING_MAX / 4 : PENDING_MAX)) {
      size.decrementAndGet();
      claim.countRefusal();
      return false;
    }
    bytes.addAndGet(proposal.sizeBytes());
    claim.add(OVERHEAD_BYTES + proposal.sizeBytes());
    long deadline = nowNanos + timeoutNanos;
    Pending added = new Pending(proposal, completion, meter, claim, deadline, new ProposalTerm());
    Check.that(pending.put(proposal.id(), added) == null, "proposal %d is pending", proposal.id());
    return true;
  }

  /**
   * How many more bytes may be submitted. A leader that has too many drops forwarded proposals,
   * whose clients would wait for their time-out. The inbox is woken when there may be room again.
   */
  public long submittableBytes() {
    return windowBytes.getAsLong() - (bytes.get() - inbox.bytes());
  }

  /** Proposal {@code id} is about to be sent to the leader of {@code term}, which is positive. */
  public void submitted(long id, long term) {
    Pending each = pending.get(id);
    if (each != null) {
      each.proposalTerm().proposed(term);
    }
  }

  /** The leader has certainly not appended proposal {@code id}. */
  public void notSubmitted(long id) {
    Pending each = pending.get(id);
    if (each != null) {
      each.proposalTerm().notProposed();
    }
  }

  /**
   * Proposes again, in their order, the proposals that can no longer commit, because an entry of
   * {@code term} is applied here. Called by the thread that completes proposals, after it has
   * completed those of earlier entries.
   */
  public void reproposeLost(long term) {
    List<Pending> lost =
        pending.values().stream()
            .filter(each -> each.proposalTerm().isLost(term))
            .sorted(Comparator.comparingLong(each -> each.proposal().id()))
            .toList();
    for (Pending each : lost) {
      each.proposalTerm().notProposed();
      inbox.put(each.proposal());
    }
    if (!lost.isEmpty()) {
      LOG.info("retrying {} proposals that cannot commit before term {}", lost.size(), term);
    }
  }

  /**
   * A snapshot has replaced the state. It may contain proposals that were submitted before, so
   * these are not proposed again.
   */
  public void snapshotInstalled() {
    pending.values().forEach(each -> each.proposalTerm().markUnknown());
  }

  /** Tells the proposals among {@code entries} that they are committed. */
  public void committed(List<LogEntry> entries) {
    if (size.get() == 0) {
      return;
    }
    for (LogEntry entry : entries) {
      if (entry.kind() == LogEntry.Kind.NORMAL && !entry.data().isEmpty()) {
        Pending each = pending.get(CommandCodec.proposalId(entry.data()));
        if (each != null) {
          each.completion().committed();
        }
      }
    }
  }

  /** Whether proposal {@code id} is still pending. */
  public boolean isPending(long id) {
    return pending.containsKey(id);
  }

  /** The meter for the response to proposal {@code id}; null if nobody waits for it here. */
  public @Nullable PairMeter meterOf(long id) {
    Pending each = pending.get(id);
    return each == null ? null : each.meter();
  }

  /** The number of pending proposals. */
  public int size() {
    return size.get();
  }

  /** Counts proposals that were not appended, and those with an unknown outcome. */
  public LongAdder failures() {
    return failed;
  }

  /** Fails and counts a proposal that was refused before it was applied, or timed out. */
  public void failUnapplied(long id, EtcdException error) {
    failed.increment();
    failed(id, error);
  }

  /**
   * Ends the proposals of a batch. Other threads encode the responses to many writes, because only
   * one thread can apply entries. None of them is pending afterwards, so none is proposed again.
   */
  public void applied(List<StateMachine.Applied> batch, Executor executor) {
    List<Runnable> responses = new ArrayList<>();
    for (StateMachine.Applied result : batch) {
      if (batch.size() >= DEFERRED_BATCH_MIN
          && result.response() instanceof CommandResponse.Written written) {
        Completion<CommandResponse> completion = take(result.proposalId());
        if (completion != null) {
          responses.add(() -> completion.done(written));
        }
      } else if (result.response() != null) {
        done(result.proposalId(), result.response());
      } else if (result.error() != null) {
        failed(result.proposalId(), result.error());
      }
    }
    ResponseTasks.submit(responses, TASK_WRITES_MAX, executor, Runnable::run);
  }

  /** Completes proposal {@code id}, if it is pending here. */
  public void done(long id, CommandResponse answer) {
    Completion<CommandResponse> completion = take(id);
    if (completion != null) {
      completion.done(answer);
    }
  }

  /** Fails proposal {@code id}, if it is pending here. */
  public void failed(long id, EtcdException error) {
    Completion<CommandResponse> completion = take(id);
    if (completion != null) {
      completion.failed(error);
    }
  }

  /**
   * Fails the proposals whose time is over, on {@code executor}, since they may be many.
   *
   * @param untouched gives the ids of those that were never submitted, for want of a leader; asked
   *     only if any proposal is late. Their clients may retry, and etcd's do. The outcome of the
   *     other late ones is unknown
   */
  public void expire(long nowNanos, Supplier<Set<Long>> untouched, Executor executor) {
    List<Long> late = new ArrayList<>(0);
    pending.forEach((id, each) -> {
      if (each.deadlineNanos() - nowNanos <= 0) {
        late.add(id);
      }
    });
    if (late.isEmpty()) {
      return;
    }
    Set<Long> neverSubmitted = untouched.get();
    List<Runnable> responses = new ArrayList<>();
    for (long id : late) {
      EtcdError error =
          neverSubmitted.contains(id) ? EtcdError.DEADLINE_EXCEEDED : EtcdError.TIMEOUT;
      failed.increment();
      Completion<CommandResponse> completion = take(id);
      if (completion != null) {
        responses.add(() -> completion.failed(error.exception()));
      }
    }
    ResponseTasks.submit(responses, TASK_WRITES_MAX, executor, Runnable::run);
  }

  /** Fails all proposals, because the member stops. */
  public void stop() {
    pending.keySet().forEach(id -> failed(id, EtcdError.STOPPED.exception()));
  }

  private @Nullable Completion<CommandResponse> take(long id) {
    Pending taken = pending.remove(id);
    if (taken == null) {
      return null;
    }
    int left = size.decrementAndGet();
    long leftBytes = bytes.addAndGet(-taken.bytes());
    Check.that(left >= 0 && leftBytes >= 0, "%d proposals of %d bytes are left", left, leftBytes);
    taken.claim().close();
    if (!inbox.isEmpty()) {
      inbox.wake();
    }
    return taken.completion();
  }
}
