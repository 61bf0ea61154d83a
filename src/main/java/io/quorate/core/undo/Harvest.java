package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.base.LockKeys;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The versions that some compacted writes have retired, read before their rows are removed. A
 * version with a lease loses its value, which was meant to end with that lease.
 *
 * @param entries in {@link Retired#ORDER}
 * @param to the first write that was not read
 */
public record Harvest(List<Retired> entries, Revision to) {
  /** What an entry takes of the heap besides its key and value, and what reading a row costs. */
  public static final int ROW_BYTES = 200;

  /**
   * Reads the writes from {@code from} up to revision {@code last}. It ends early after {@code
   * bytesMax}, and before a write that is missing or lacks its predecessor, as in an imported
   * store.
   *
   * @param isWanted whether to read the version that a write has retired
   */
  public static Harvest read(
      DiskView disk,
      Revision from,
      long last,
      List<Bytes> excluded,
      long bytesMax,
      Predicate<RevisionRow> isWanted) {
    List<Retired> entries = new ArrayList<>();
    Revision to = from;
    Set<Bytes> deletedLater = new TreeSet<>();
    long lookedAhead = 0;
    try (DiskView.RevisionCursor rows = disk.revisions(from)) {
      for (long bytes = 0; ; ) {
        RowHead head = rows.nextHead();
        RevisionRow row = head == null ? null : head.row();
        if (to.sub() > 0 && (row == null || row.main() > to.main())) {
          to = Revision.firstOf(to.main() + 1);
        }
        if (row == null || !row.revision().equals(to) || to.main() > last || bytes >= bytesMax) {
          break;
        }
        boolean retires =
            row.kv().version() != 1 && excluded.stream().noneMatch(row.key()::startsWith);
        if (retires && !row.isTombstone() && lookedAhead != row.main()) {
          deletedLater = deletedAfterPut(disk, row.revision().next());
          lookedAhead = row.main();
        }
        boolean isDeletedLater = !row.isTombstone() && deletedLater.contains(row.key());
        if (retires && (isDeletedLater || isWanted.test(row))) {
          RowHead superseded = disk.superseded(row);
          if (superseded == null) {
            break;
          }
          RevisionRow previous = superseded.row();
          boolean wasDeleted = row.isTombstone() || isDeletedLater;
          if (previous.main() < row.main() && isKept(previous.kv(), row, wasDeleted)) {
            Retired entry = Retired.withoutValue(previous.kv(), row.main(), wasDeleted);
            if (previous.kv().lease() == 0) {
              entry =
                  entry.with(
                      Objects.requireNonNull(disk.at(previous.revision())).kv().value().bytes());
            }
            entries.add(entry);
            bytes += row.key().size() + (long) entry.valueBytes();
          }
        }
        bytes += ROW_BYTES;
        to = to.next();
      }
    }
    entries.sort(Retired.ORDER);
    return new Harvest(entries, to);
  }

  /** The keys that a revision has put, and deletes at or after its write {@code from}. */
  private static Set<Bytes> deletedAfterPut(DiskView disk, Revision from) {
    Set<Bytes> keys = new TreeSet<>();
    if (disk.sizeOf(from) == null) {
      return keys;
    }
    try (DiskView.RevisionCursor rows = disk.revisions(from)) {
      for (RowHead head = rows.nextHead();
          head != null && head.row().main() == from.main();
          head = rows.nextHead()) {
        if (head.row().isTombstone() && head.row().storedPrevious().main() == from.main()) {
          keys.add(head.row().key());
        }
      }
    }
    return keys;
  }

  /**
   * Of the versions with one lease, the last suffices to show that the key had it. No revert
   * touches a lock.
   */
  private static boolean isKept(MvccKeyValue kv, RevisionRow next, boolean wasDeleted) {
    return kv.lease() == 0
        || ((wasDeleted || kv.lease() != next.kv().lease())
            && !LockKeys.isLockKey(kv.key(), kv.lease()));
  }
}
