package io.quorate.node.store;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.threads.FairExecutor;
import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides where single keys are read. In the page cache that takes less than waking a thread. But
 * while the store is cold, each read may wait for the disk, so a pool runs the gets, and reads the
 * keys of committed entries before the state machine needs them one after another. Any thread.
 */
public final class KeyReads {
  /** How many reads are in the pool at a time. It has one more thread, for the log. */
  private static final int RUNNING_MAX = 15;

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);

  /** The store counts as cold for so long after the process has waited for a mapped page. */
  private static final Duration COLD_AFTER_FAULT = Duration.ofSeconds(5);

  private final FairExecutor pool;
  private final Clock clock;
  private final LongSupplier majorFaults;
  private final LongSupplier appliedIndex;
  private final Consumer<Bytes> reader;
  private volatile long sampledNanos;
  private volatile boolean isCold;
  private long faults;
  private long coldUntilNanos;

  /**
   * @param reader reads a key with its value
   */
  public KeyReads(
      Executor pool,
      Clock clock,
      LongSupplier majorFaults,
      LongSupplier appliedIndex,
      Consumer<Bytes> reader) {
    this.pool = new FairExecutor(pool, RUNNING_MAX);
    this.clock = clock;
    this.majorFaults = majorFaults;
    this.appliedIndex = appliedIndex;
    this.reader = reader;
    this.faults = majorFaults.getAsLong();
    this.sampledNanos = clock.nanoTime();
    this.coldUntilNanos = sampledNanos;
  }

  /** Runs the gets of {@code client} on the calling thread, or in turns with those of others. */
  public Executor of(Object client) {
    return get -> {
      if (isCold()) {
        pool.of(client).execute(get);
      } else {
        get.run();
      }
    };
  }

  /** Brings the keys of {@code entries}, which are about to be applied, into the page cache. */
  public void prefetch(List<LogEntry> entries) {
    if (!isCold()) {
      return;
    }
    for (LogEntry entry : entries) {
      if (entry.kind() == LogEntry.Kind.NORMAL && !entry.data().isEmpty()) {
        unlessApplied(entry.index(), () -> prefetch(entry));
      }
    }
  }

  private void prefetch(LogEntry entry) {
    long index = entry.index();
    if (CommandCodec.decode(entry.data()).command() instanceof StateMachineCommand.Write write) {
      keysOf(write.op()).distinct().forEach(key -> unlessApplied(index, () -> reader.accept(key)));
    }
  }

  /** Of a range, only the first key. */
  private static Stream<Bytes> keysOf(KvOp op) {
    return switch (op) {
      case KvOp.Put put -> Stream.of(put.key());
      case KvOp.Range range -> Stream.of(range.keys().from());
      case KvOp.DeleteRange delete -> Stream.of(delete.keys().from());
      case KvOp.Txn txn ->
          Stream.concat(
              txn.compares().stream().map(compare -> compare.keys().from()),
              Stream.concat(txn.success().stream(), txn.failure().stream())
                  .flatMap(KeyReads::keysOf));
    };
  }

  /**
   * Only a bounded number of entries waits to be applied, which bounds the work that is not
   * skipped.
   */
  private void unlessApplied(long index, Runnable work) {
    pool.of(this)
        .execute(() -> {
          try {
            if (appliedIndex.getAsLong() < index) {
              work.run();
            }
          } catch (RuntimeException e) {
            // The state machine meets the same failure, and reports it.
          }
        });
  }

  private boolean isCold() {
    long now = clock.nanoTime();
    if (now - sampledNanos >= SAMPLE_INTERVAL.toNanos()) {
      sample(now);
    }
    return isCold;
  }

  private synchronized void sample(long now) {
    long before = faults;
    faults = majorFaults.getAsLong();
    if (faults > before) {
      coldUntilNanos = now + COLD_AFTER_FAULT.toNanos();
    }
    isCold = now - coldUntilNanos < 0;
    sampledNanos = now;
  }
}
