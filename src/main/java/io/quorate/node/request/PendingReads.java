package io.quorate.node.request;

import io.quorate.base.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable reads of this member that wait for their ReadIndex (Raft dissertation, section
 * 6.4). Reads that arrive while a batch is being confirmed form the next one. A read passes three
 * states: queued by {@link #add}, in a batch that the core was asked for, and confirmed at an index
 * that is not applied yet. Any thread may call {@link #add}; the other methods are for the
 * RaftActor.
 */
public final class PendingReads {
  /** The most pending reads; further ones fail with "too many requests". */
  static final int WAITING_MAX = 100_000;

  /** Reads that one task of the executor completes, so that a large batch uses several cores. */
  private static final int TASK_READS_MAX = 32;

  private record Read(
      Completion<ReadConfirmed> completion, long deadlineNanos, boolean needsState) {}

  private record Batch(long context, List<Read> reads, long index) {}

  private final ConcurrentLinkedQueue<Read> queued = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final Executor executor;
  private final long timeoutNanos;
  private final Deque<Batch> confirmed = new ArrayDeque<>();
  private final LongAdder slow = new LongAdder();
  private volatile boolean immediate;
  private @Nullable Batch asked;
  private long nextContext;
  private volatile boolean paused;

  /**
   * @param firstContext the context of the first batch. It differs between runs, since a response
   *     to the last run may still arrive
   */
  public PendingReads(Executor executor, long timeoutNanos, long firstContext) {
    this.nextContext = firstContext;
    this.executor = executor;
    this.timeoutNanos = timeoutNanos;
  }

  /** Whether a read is linearizable without a round. Any thread. */
  public boolean isImmediate() {
    return immediate;
  }

  /** Sets whether this member, as leader and only member, needs no round. */
  public void setImmediate(boolean sole) {
    if (immediate != sole) {
      immediate = sole;
    }
  }

  /**
   * Counts time-outs: one for each round that times out, and one for each queued read that does.
   */
  public LongAdder slowRounds() {
    return slow;
  }

  /** Whether reads wait for a large entry. Any thread. */
  public boolean isInLargeEntry() {
    return paused;
  }

  /** The number of pending reads. Any thread. */
  public int size() {
    return waiting.get();
  }

  /** Queues a read; false if too many are pending. */
  public boolean add(Completion<ReadConfirmed> completion, long nowNanos) {
    return add(new Read(completion, nowNanos + timeoutNanos, true));
  }

  /**
   * Queues a read for a caller that only needs the leader confirmed. It does not wait for a large
   * entry, which may take longer than the leases that the caller renews.
   */
  public boolean addConfirmation(Completion<ReadConfirmed> completion, long nowNanos) {
    return add(new Read(completion, nowNanos + timeoutNanos, false));
  }

  private boolean add(Read read) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      return false;
    }
    queued.add(read);
    return true;
  }

  /** Takes all queued reads; their context, or 0 if others are being confirmed or no read waits. */
  public long nextBatch() {
    if (asked != null || queued.isEmpty()) {
      return 0;
    }
    List<Read> reads = new ArrayList<>();
    for (Read read = queued.poll(); read != null; read = queued.poll()) {
      reads.add(read);
    }
    asked = new Batch(nextContext++, reads, 0);
    return asked.context();
  }

  /** The context of the reads that are being confirmed, or 0. */
  public long unanswered() {
    return asked == null ? 0 : asked.context();
  }

  /** The core has confirmed a batch: its reads wait until {@code index} is applied. */
  public void confirmed(long context, long index, long appliedIndex) {
    Batch batch = asked;
    if (batch == null || batch.context() != context) {
      return;
    }
    asked = null;
    if (index <= appliedIndex) {
      release(batch);
    } else {
      Batch ahead = new Batch(context, batch.reads(), index);
      confirmed.add(paused ? releaseConfirmations(ahead) : ahead);
    }
  }

  /**
   * Everything up to {@code index} is applied and visible to readers.
   *
   * @param inLargeEntry whether the next entry has paused
   */
  public void applied(long index, boolean inLargeEntry) {
    while (!confirmed.isEmpty() && confirmed.peek().index() <= index) {
      release(confirmed.remove());
    }
    if (inLargeEntry && !paused) {
      for (int left = confirmed.size(); left > 0; left--) {
        confirmed.add(releaseConfirmations(confirmed.remove()));
      }
    }
    paused = inLargeEntry;
  }

  /** Releases the reads of {@code batch} that need no state; returns the others. */
  private Batch releaseConfirmations(Batch batch) {
    Map<Boolean, List<Read>> byNeed =
        batch.reads().stream().collect(Collectors.partitioningBy(Read::needsState));
    release(new Batch(batch.context(), byNeed.getOrDefault(false, List.of()), batch.index()));
    return new Batch(batch.context(), byNeed.getOrDefault(true, List.of()), batch.index());
  }

  private void release(Batch batch) {
    List<Read> reads = batch.reads();
    waiting.addAndGet(-reads.size());
    ResponseTasks.submit(
        reads, TASK_READS_MAX, executor, read -> read.completion().done(ReadConfirmed.CONFIRMED));
  }

  /** Fails the reads whose time is over, on the executor, since they may be many. */
  public void expire(long nowNanos) {
    List<Read> late = new ArrayList<>(0);
    Batch batch = asked;
    if (batch != null) {
      List<Read> kept = withoutLate(batch, nowNanos, late);
      asked = kept.isEmpty() ? null : new Batch(batch.context(), kept, 0);
    }
    for (int left = confirmed.size(); left > 0; left--) {
      Batch each = confirmed.remove();
      List<Read> kept = withoutLate(each, nowNanos, late);
      if (!kept.isEmpty()) {
        confirmed.add(new Batch(each.context(), kept, each.index()));
      }
    }
    for (Read read = queued.peek();
        read != null && read.deadlineNanos() - nowNanos <= 0;
        read = queued.peek()) {
      queued.poll();
      slow.increment();
      late.add(read);
    }
    waiting.addAndGet(-late.size());
    ResponseTasks.submit(
        late,
        TASK_READS_MAX,
        executor,
        read -> read.completion().failed(EtcdError.TIMEOUT.exception()));
  }

  /** Adds the reads of {@code batch} whose time is over to {@code late}; returns the others. */
  private List<Read> withoutLate(Batch batch, long nowNanos, List<Read> late) {
    List<Read> kept = new ArrayList<>();
    batch.reads().forEach(read -> (read.deadlineNanos() - nowNanos > 0 ? kept : late).add(read));
    if (kept.size() < batch.reads().size()) {
      slow.increment();
    }
    return kept;
  }

  /** Fails all reads, because the member stops. */
  public void stop() {
    immediate = false;
    Batch batch = asked;
    asked = null;
    List<Read> all = new ArrayList<>(batch == null ? List.of() : batch.reads());
    confirmed.forEach(each -> all.addAll(each.reads()));
    confirmed.clear();
    for (Read read = queued.poll(); read != null; read = queued.poll()) {
      all.add(read);
    }
    waiting.addAndGet(-all.size());
    all.forEach(read -> read.completion().failed(EtcdError.STOPPED.exception()));
  }
}
