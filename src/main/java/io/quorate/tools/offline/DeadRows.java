package io.quorate.tools.offline;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RowSize;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.log.Progress;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Damaged rows that no client can read any more: an intact row of the same key has superseded each,
 * at or below the compact revision. Nothing in a damaged row is trusted, so its key is taken from
 * that later row. Nothing else may use the store. Blocks.
 */
final class DeadRows {
  /** The most damaged rows that are kept in memory, and the rows of one transaction. */
  static final int ROWS_MAX = 10_000;

  private record Dead(Revision revision, Bytes key, long countedBytes) {}

  private final List<Dead> rows;

  private DeadRows(List<Dead> rows) {
    this.rows = rows;
  }

  /** The damaged revisions of {@code store}; empty unless there are some, and all are dead. */
  static Optional<DeadRows> find(LmdbStore store) {
    StoreMeta meta = store.meta();
    if (meta == null) {
      return Optional.empty();
    }
    Set<Long> damagedMains = new HashSet<>();
    int damaged = 0;
    Map<Revision, Dead> dead = new HashMap<>();
    Revision reached = Revision.START;
    try (DiskView view = store.openView();
        DiskView.RevisionCursor cursor = view.revisions(Revision.firstOf(0))) {
      while (cursor.next()) {
        Progress.current().report("searching for damaged rows", cursor.main(), meta.revision());
        RevisionRow row = intact(cursor);
        if (row == null) {
          if (++damaged > ROWS_MAX) {
            return Optional.empty();
          }
          damagedMains.add(cursor.main());
          continue;
        }
        if (!reached.isBefore(row.revision())) {
          // Pages that form a cycle would never end.
          return Optional.empty();
        }
        reached = row.revision();
        Revision link = row.previous();
        if (link != null
            && row.main() <= meta.compacted()
            && damagedMains.contains(link.main())
            && isDamaged(view, link)) {
          dead.put(link, new Dead(link, row.key(), countedBytes(view, link, row.key())));
        }
      }
    }
    return damaged > 0 && damaged == dead.size()
        ? Optional.of(new DeadRows(List.copyOf(dead.values())))
        : Optional.empty();
  }

  private static @Nullable RevisionRow intact(DiskView.RevisionCursor cursor) {
    try {
      return cursor.row();
    } catch (CorruptStoreException e) {
      return null;
    }
  }

  private static boolean isDamaged(DiskView view, Revision revision) {
    try {
      view.at(revision);
      return false;
    } catch (CorruptStoreException e) {
      return true;
    }
  }

  /** If the damage hides the size of the value, that goes on counting against the quota. */
  private static long countedBytes(DiskView view, Revision revision, Bytes key) {
    try {
      RowSize size = view.sizeOf(revision);
      return RevisionRow.countedBytes(key.size(), size == null ? 0 : size.valueBytes());
    } catch (CorruptStoreException e) {
      return RevisionRow.countedBytes(key.size(), 0);
    }
  }

  /** How many there are. */
  int count() {
    return rows.size();
  }

  /**
   * Removes them, and first all earlier rows of their keys. A compaction finds a row only by the
   * link of the next one, so it would leave those, and a rebuild could revive a deleted key with
   * them. After a crash, the damaged rows are found again.
   */
  void drop(LmdbStore store) {
    Map<Bytes, Revision> lastOfKey = new HashMap<>();
    rows.forEach(
        row -> lastOfKey.merge(row.key(), row.revision(), (a, b) -> a.isBefore(b) ? b : a));
    for (Revision from = Revision.firstOf(0); from != null; ) {
      from = dropEarlier(store, lastOfKey, from);
    }
    store.removeSuperseded(
        rows.stream().map(Dead::revision).toList(),
        rows.stream().mapToLong(Dead::countedBytes).sum());
  }

  /**
   * Removes some intact rows before those of {@code lastOfKey}; returns where to go on, or null.
   */
  private static @Nullable Revision dropEarlier(
      LmdbStore store, Map<Bytes, Revision> lastOfKey, Revision from) {
    long last = lastOfKey.values().stream().mapToLong(Revision::main).max().orElseThrow();
    List<Revision> earlier = new ArrayList<>();
    long countedBytes = 0;
    try (DiskView view = store.openView();
        DiskView.RevisionCursor cursor = view.revisions(from)) {
      while (earlier.size() < ROWS_MAX && cursor.next() && cursor.main() <= last) {
        Progress.current().report("dropping damaged rows", cursor.main(), last);
        RevisionRow row = intact(cursor);
        Revision dead = row == null ? null : lastOfKey.get(row.key());
        if (row != null && dead != null && row.revision().isBefore(dead)) {
          earlier.add(row.revision());
          countedBytes += row.countedBytes();
        }
      }
    }
    store.removeSuperseded(earlier, countedBytes);
    return earlier.size() < ROWS_MAX ? null : earlier.getLast().next();
  }
}
