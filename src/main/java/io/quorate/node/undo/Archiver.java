package io.quorate.node.undo;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.undo.Harvest;
import io.quorate.core.undo.Thinning;
import io.quorate.core.undo.UndoSegment;
import io.quorate.node.config.UndoSettings;
import io.quorate.platform.files.DiskSpace;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.undo.UndoBudget;
import io.quorate.storage.undo.UndoDirectory;
import io.quorate.storage.undo.UndoFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Copies what compactions retire from the store to the files of the history, and keeps these within
 * their bounds. Every step finds its place in the view that it reads, so whatever has happened to
 * the store meanwhile costs at most a gap. For one thread; blocks.
 */
final class Archiver {
  /** What a step holds in the heap. */
  private static final long STEP_BYTES_MAX = Math.min(2L << 20, Heap.MAX_BYTES / 64);

  /** A step adds at most this part of the budget. */
  private static final int BUDGET_PARTS = 16;

  /** Each file costs two syncs, so a small budget gets small steps only for so long. */
  private static final Duration SMALL_STEPS_MAX = Duration.ofSeconds(1);

  /** Files expire at most this part of the retention late. */
  private static final int RETENTION_PARTS = 24;

  /** A compaction that has waited for so long keeps fewer values, and then fewer again. */
  private static final Duration HASTE_AFTER = Duration.ofSeconds(3);

  private static final Duration RUSH_AFTER = Duration.ofSeconds(15);

  private final UndoSettings settings;
  private final LmdbStore store;
  private final UndoDirectory directory;
  private final DiskSpace space;
  private final CompactedTimes times;
  private final Runnable onProgress;
  private Revision position = Revision.START;

  Archiver(
      UndoSettings settings,
      LmdbStore store,
      UndoDirectory directory,
      DiskSpace space,
      CompactedTimes times,
      Runnable onProgress) {
    this.settings = settings;
    this.store = store;
    this.directory = directory;
    this.space = space;
    this.times = times;
    this.onProgress = onProgress;
  }

  /**
   * Copies some of the writes up to revision {@code last}, which a checkpoint has compacted.
   *
   * @param waited how long that compaction has waited
   * @param now in seconds since 1970
   * @return the revision up to which nothing is left to copy
   */
  long step(long last, Duration waited, long now) throws IOException {
    long share = budget() / BUDGET_PARTS;
    boolean isLate = share > 0 && waited.compareTo(SMALL_STEPS_MAX) > 0;
    long bytes = isLate ? STEP_BYTES_MAX : Math.min(STEP_BYTES_MAX, share);
    Revision from;
    Harvest harvest;
    try (DiskView view = store.openView()) {
      from = Collections.max(List.of(position, directory.end(), MetaRows.firstIntact(view)));
      if (from.main() > last) {
        return last;
      }
      Thinning haste = new Thinning(level(waited), key -> newest(view, key));
      harvest =
          Harvest.read(
              view,
              from,
              last,
              settings.excluded(),
              bytes,
              entry -> {
                onProgress.run();
                return haste.apply(entry);
              });
    }
    if (harvest.to().equals(from)) {
      skipTo(last);
      return last;
    }
    directory.append(span(from, harvest.to()), harvest.entries(), now);
    position = harvest.to();
    return position.main() - 1;
  }

  private static Thinning.Level level(Duration waited) {
    if (waited.compareTo(HASTE_AFTER) < 0) {
      return Thinning.Level.NONE;
    }
    return waited.compareTo(RUSH_AFTER) < 0
        ? Thinning.Level.OFTEN_REWRITTEN
        : Thinning.Level.REWRITTEN;
  }

  private UndoSegment.Span span(Revision from, Revision to) {
    return new UndoSegment.Span(from, to, times.take(from, to), settings.excluded());
  }

  /** Leaves a gap up to revision {@code last}. */
  void skipTo(long last) {
    position = Collections.max(List.of(position, directory.end(), Revision.firstOf(last + 1)));
  }

  /** Deletes the history. An empty file keeps a restart from copying the same rows again. */
  void purge(long compacted, long now) throws IOException {
    skipTo(compacted);
    directory.purge();
    if (settings.isOn() && compacted > 0 && budget() > 0) {
      directory.append(span(position, position), List.of(), now);
    }
  }

  /** Deletes the files that are too old. One from the future is as old as the next one. */
  void expire(long now) {
    long retention = settings.retention().toSeconds();
    List<UndoFile> files = directory.files();
    boolean isExpired = false;
    for (int i = files.size() - 1; i >= 0; i--) {
      long age = now - files.get(i).written().last();
      isExpired = age >= retention || (age < 0 && isExpired);
      if (isExpired) {
        directory.delete(files.get(i));
      }
    }
  }

  void enforceBudget() throws IOException {
    long spanSeconds = settings.retention().toSeconds() / RETENTION_PARTS;
    new UndoBudget(directory, budget(), spanSeconds, this::newest).enforce();
  }

  private long budget() {
    return Math.min(settings.bytesMax(), space.expendableBytesMax());
  }

  private Optional<MvccKeyValue> newest(Bytes key) {
    onProgress.run();
    try (DiskView view = store.openView()) {
      return newest(view, key);
    }
  }

  private static Optional<MvccKeyValue> newest(DiskView view, Bytes key) {
    return Optional.ofNullable(view.newest(key, false)).map(RevisionRow::kv);
  }
}
