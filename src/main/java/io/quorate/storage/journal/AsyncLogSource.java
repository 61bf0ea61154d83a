package io.quorate.storage.journal;

import io.quorate.base.Heap;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A {@link LogSource} that reads the journal on another thread. A request for entries that it does
 * not hold returns none and starts a fetch, whose end it reports. It holds one chunk.
 */
public final class AsyncLogSource implements LogSource {
  /** The size of one fetch, in bytes of entries. */
  private static final long CHUNK_BYTES = Heap.queue(8L << 20);

  private final Supplier<LogReader> reader;
  private final Executor executor;
  private final Runnable onFetched;
  private final Consumer<Throwable> onFailure;
  private final AtomicBoolean fetching = new AtomicBoolean();
  private volatile List<LogEntry> chunk = List.of();
  // Incremented when entries are replaced: a fetch in progress may then return the old ones.
  private int version;

  /**
   * A source for the entries of a journal.
   *
   * @param reader supplies the reader of the journal
   * @param executor runs the fetches, which block
   * @param onFetched called by {@code executor} after each fetch
   * @param onFailure called by {@code executor}, at most once, when the journal cannot be read
   */
  public AsyncLogSource(
      Supplier<LogReader> reader,
      Executor executor,
      Runnable onFetched,
      Consumer<Throwable> onFailure) {
    this.reader = reader;
    this.executor = executor;
    this.onFetched = onFetched;
    this.onFailure = onFailure;
  }

  @Override
  public List<LogEntry> entries(long from, long to, long bytesMax) {
    List<LogEntry> held = chunk;
    if (!held.isEmpty() && from >= held.get(0).index()) {
      long offset = from - held.get(0).index();
      if (offset < held.size()) {
        return limit(held.subList((int) offset, held.size()), to, bytesMax);
      }
    }
    if (fetching.compareAndSet(false, true)) {
      executor.execute(() -> fetch(from, to));
    }
    return List.of();
  }

  @Override
  public synchronized void invalidate() {
    version++;
    chunk = List.of();
  }

  private synchronized int version() {
    return version;
  }

  /**
   * Holds {@code read} unless entries were replaced during the fetch. The check is atomic with the
   * update, since replaced entries must never be returned.
   */
  private synchronized void hold(List<LogEntry> read, int versionBefore) {
    chunk = version == versionBefore ? read : List.of();
  }

  private static List<LogEntry> limit(List<LogEntry> entries, long to, long bytesMax) {
    List<LogEntry> taken = new ArrayList<>();
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.sizeBytes();
      if (entry.index() >= to || (bytes > bytesMax && !taken.isEmpty())) {
        break;
      }
      taken.add(entry);
    }
    return taken;
  }

  private void fetch(long from, long to) {
    int before = version();
    try {
      hold(List.copyOf(reader.get().read(from, to - 1, CHUNK_BYTES)), before);
    } catch (LogReader.CompactedException e) {
      // The core knows of the compaction: it will request later entries, or send a snapshot.
      chunk = List.of();
    } catch (IOException | RuntimeException e) {
      // The flag stays set, since a retry would fail again.
      onFailure.accept(e);
      return;
    }
    fetching.set(false);
    onFetched.run();
  }
}
