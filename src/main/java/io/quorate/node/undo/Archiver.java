package io.quorate.node.undo;

import io.quorate.base.Ancestry;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Harvest;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.node.config.UndoSettings;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.undo.UndoBudget;
import io.quorate.storage.undo.UndoDirectory;
import io.quorate.storage.undo.UndoFile;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Copies what compactions retire from the store to the files of the history, and keeps these within
 * their bounds. Every step finds its place in the view that it reads, so whatever has happened to
 * the store meanwhile costs at most a gap. For one thread; blocks.
 */
final class Archiver {
  private static final Logger LOG = FieldLogger.of(Archiver.class);

  /** What a step holds in the heap. */
  private static final long STEP_BYTES_MAX = Math.min(2L << 20, Heap.MAX_BYTES / 64);

  /** A step adds this part of the budget, or of a larger compaction: each costs two syncs. */
  private static final int STEP_PARTS = 16;

  /** Files expire at most this part of the retention late. */
  private static final int RETENTION_PARTS = 24;

  private final UndoSettings settings;
  private final LmdbStore store;
  private final UndoDirectory directory;
  private final DiskSpace space;
  private final CompactedTimes times;
  private final Runnable onProgress;
  private final UndoBudget budget;
  private @Nullable CopyPlan plan;
  private long unreportedRevision = Long.MAX_VALUE;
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
    long spanSeconds = settings.retention().toSeconds() / RETENTION_PARTS;
    this.budget = new UndoBudget(directory, settings.bytesMax(), spanSeconds);
  }

  /**
   * Copies some of the writes up to revision {@code last}, which a checkpoint has compacted.
   *
   * @param now in seconds since 1970
   * @return the revision up to which nothing is left to copy
   */
  long step(long last, long now) throws IOException {
    Revision from;
    try (DiskView view = store.openView()) {
      from = Collections.max(List.of(position, directory.end(), MetaRows.firstUncompacted(view)));
    }
    long bytesMax = bytesMax();
    if (from.main() > last || bytesMax == 0) {
      skipTo(last);
      return last;
    }
    CopyPlan current = planFrom(from, last);
    long bytes = Math.min(STEP_BYTES_MAX, Math.max(bytesMax, current.bytes()) / STEP_PARTS);
    Evictions evicted = new Evictions();
    Harvest harvest;
    Shrinkage shrinkage;
    Revision to;
    try (DiskView view = store.openView()) {
      from = Collections.max(List.of(from, MetaRows.firstUncompacted(view)));
      harvest =
          Harvest.read(
              view,
              from,
              current.last(),
              settings.excluded(),
              bytes,
              row -> {
                onProgress.run();
                return current.admit(row, evicted);
              });
      shrinkage = Shrinkage.between(view, from, harvest.to(), onProgress);
      to = pastSkipped(harvest.to(), AncestryTable.read(view), last);
    }
    if (to.equals(from)) {
      skipTo(current.last());
      return current.last();
    }
    List<Retired> entries =
        harvest.entries().stream()
            .map(entry -> current.reencrypted().erases(entry) ? entry.erased() : entry)
            .toList();
    UndoSegment.Span span = span(from, to, shrinkage).withEvicted(evicted.byPrefix());
    UndoFile file = directory.append(span, entries, now);
    // The values are in memory now, so that a defragmentation need not read them again.
    if (entries.stream().noneMatch(SecretErasure::mayBeSecret)) {
      directory.markCleared(file);
    }
    position = to;
    plan = position.main() > current.last() ? null : current;
    return position.main() - 1;
  }

  /**
   * The next write that may exist, from {@code next} on. Revisions that a fork up to {@code last}
   * has skipped retired nothing, so they leave no gap. A restored store has no earlier history.
   */
  private static Revision pastSkipped(Revision next, Ancestry ancestry, long last) {
    Revision past = next;
    for (Ancestry.Fork fork : ancestry.forks()) {
      if (fork.cause() != Ancestry.Cause.RESTORE
          && fork.firstRevision() <= last
          && past.equals(Revision.firstOf(fork.revision() + 1))) {
        past = Revision.firstOf(fork.firstRevision() + 1);
      }
    }
    return past;
  }

  private CopyPlan planFrom(Revision from, long last) throws IOException {
    CopyPlan current = plan;
    if (current == null || current.last() < from.main()) {
      current = CopyPlan.of(store, from, last, settings, onProgress);
      unreportedRevision = from.main();
      // Before any of the writes is copied, so that a restart in between repeats it.
      Optional<KeyRange> reencrypted = current.reencrypted().keys();
      if (reencrypted.isPresent()) {
        directory.erase(reencrypted.get(), current.reencrypted()::erases);
      }
    }
    return current;
  }

  private UndoSegment.Span span(Revision from, Revision to, Shrinkage shrinkage) {
    return new UndoSegment.Span(
        from, to, times.take(from, to), settings.excluded(), Map.of(), shrinkage, true);
  }

  /** Leaves a gap up to revision {@code last}. */
  void skipTo(long last) {
    plan = null;
    position = Collections.max(List.of(position, directory.end(), Revision.firstOf(last + 1)));
  }

  /** Deletes the history. An empty file keeps a restart from copying the same rows again. */
  void purge(long compacted, long now) throws IOException {
    skipTo(compacted);
    directory.purge();
    if (settings.isOn() && compacted > 0 && bytesMax() > 0) {
      directory.append(span(position, position, Shrinkage.NONE), List.of(), now);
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

  /** Does only what cannot wait until the compaction is copied. */
  void enforceHardLimit() throws IOException {
    if (directory.bytes() > bytesMax()) {
      enforce();
    }
  }

  /** Does nothing while a compaction is being copied. */
  void enforceBudget() throws IOException {
    if (plan == null) {
      enforce();
    }
  }

  private void enforce() throws IOException {
    budget.enforce(bytesMax());
    if (budget.evictedDeletion() >= unreportedRevision) {
      unreportedRevision = Long.MAX_VALUE;
      LOG.atWarn()
          .addKeyValue("revision", budget.evictedDeletion())
          .log("deleted keys exceed their share of the undo history");
    }
  }

  private long bytesMax() {
    long room = space.expendableBytesMax();
    return settings.isHardLimit() ? Math.min(settings.bytesMax(), room) : room;
  }
}
