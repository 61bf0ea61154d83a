package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.HistoryFile;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Records facts in a history file, with the times of one clock. Thread-safe. If the file cannot be
 * written, the run is worthless; {@link #failure} returns the reason.
 */
public final class HistoryRecorder implements AutoCloseable {
  private final HistoryFile file;
  private final Consumer<Fact> listener;
  private final long beganAt = System.nanoTime();
  private final Map<String, Long> answered = new ConcurrentHashMap<>();
  private final AtomicLong lastWrite = new AtomicLong();
  private final AtomicReference<IOException> failure = new AtomicReference<>();
  private boolean hasEnded;

  /** Creates a recorder for {@code file}. Its clock starts now. */
  public HistoryRecorder(HistoryFile file) {
    this(file, fact -> {});
  }

  /**
   * Creates a recorder with a listener.
   *
   * @param listener gets each fact on the recording thread
   */
  public HistoryRecorder(HistoryFile file, Consumer<Fact> listener) {
    this.file = file;
    this.listener = listener;
  }

  /** Returns the time since the run began, in nanoseconds. */
  public long now() {
    return System.nanoTime() - beganAt;
  }

  /** Records a fact. */
  public void record(Fact fact) {
    if (fact instanceof Fact.Operation operation && operation.reply().isPresent()) {
      answered.merge(operation.workload(), 1L, Long::sum);
      if (!operation.request().onlyReads()) {
        lastWrite.accumulateAndGet(operation.span().end(), Math::max);
      }
    }
    listener.accept(fact);
    write(fact);
  }

  /** Clients of an aborted run may outlive it, but its end must stay the last fact in the file. */
  private synchronized void write(Fact fact) {
    if (hasEnded) {
      return;
    }
    hasEnded = fact instanceof Fact.End;
    try {
      file.write(fact);
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
  }

  /** Returns the number of answered operations of a workload. */
  public long answered(String workload) {
    return answered.getOrDefault(workload, 0L);
  }

  /** Returns the time of the last answer to a write, or 0. */
  public long lastWrite() {
    return lastWrite.get();
  }

  /** Returns why the history is incomplete, if it is. */
  public Optional<IOException> failure() {
    return Optional.ofNullable(failure.get());
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
  }
}
