package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Watches keys and records all messages until it is closed. After a compaction it resumes at the
 * compact revision and records that.
 */
public final class RecordingWatcher implements AutoCloseable {
  private static final Duration PROGRESS_AFTER = Watch.QUIET_MIN;

  private final String name;
  private final String member;
  private final Client client;
  private final String prefix;
  private final HistoryRecorder recorder;
  private final Object lock = new Object();
  private long reached;
  private volatile @Nullable Watcher watcher;
  private volatile boolean isClosed;

  /**
   * Creates a watcher without starting it.
   *
   * @param name its name in the history
   * @param member the member that {@code client} uses; empty if it uses all
   * @param prefix the prefix of the keys; empty for all
   */
  public RecordingWatcher(
      String name, String member, Client client, String prefix, HistoryRecorder recorder) {
    this.name = name;
    this.member = member;
    this.client = client;
    this.prefix = prefix;
    this.recorder = recorder;
  }

  /** Starts at revision {@code from}, which is at least 1. */
  public void start(long from) {
    advance(from - 1);
    open(from);
  }

  private void open(long from) {
    if (isClosed) {
      return;
    }
    recorder.record(new Fact.WatchOpened(recorder.now(), name, member, prefix, from, true));
    Watch watch = Watch.of(OperationMapper.keys(prefix)).at(from).withPrevious();
    watcher = client.watch(watch.quiet(PROGRESS_AFTER), this::onSignal, this::onFailure);
  }

  /** Returns its name in the history. */
  public String name() {
    return name;
  }

  /** Returns the revision up to which all events are delivered. */
  public long progress() {
    synchronized (lock) {
      return reached;
    }
  }

  /**
   * Waits until all events up to {@code revision} are delivered, and returns whether they are.
   *
   * @param deadline a time of {@link System#nanoTime}
   */
  boolean awaitProgress(long revision, long deadline) throws InterruptedException {
    synchronized (lock) {
      while (reached < revision) {
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        if (millis <= 0) {
          return false;
        }
        lock.wait(millis);
      }
      return true;
    }
  }

  private void advance(long revision) {
    synchronized (lock) {
      reached = revision;
      lock.notifyAll();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    Watcher last = watcher;
    if (last != null) {
      last.close();
    }
  }

  private void onSignal(WatchSignal signal) {
    // Record first: whoever waits for this revision may end the run.
    if (signal instanceof WatchSignal.Changes changes) {
      recorder.record(
          new Fact.WatchMessage(
              recorder.now(),
              name,
              signal.revision(),
              changes.changes().stream().map(OperationMapper::event).toList()));
    } else if (signal instanceof WatchSignal.Bookmark) {
      recorder.record(new Fact.WatchMessage(recorder.now(), name, signal.revision(), List.of()));
    }
    advance(signal.revision());
  }

  private void onFailure(Throwable failure) {
    long compacted =
        failure instanceof ClientException.Compacted known ? Math.max(1, known.revision()) : 0;
    recorder.record(
        new Fact.WatchEnded(recorder.now(), name, RecordingClient.describe(failure), compacted));
    if (compacted > 0) {
      advance(compacted - 1);
      open(compacted);
    }
  }
}
