package io.quorate.core.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Rows in the order of their revisions, appended by one writer. A {@link Snapshot} holds the rows
 * that were there when it was taken; any thread may read it once it was published safely.
 */
final class RowsByRevision {
  private static final int INITIAL_ROWS = 64;

  private RevisionRow[] rows = new RevisionRow[INITIAL_ROWS];
  private int size;
  private int keysAdded;

  /** Appends a row; its revision is above those of all rows before. */
  void append(RevisionRow row) {
    if (size == rows.length) {
      rows = Arrays.copyOf(rows, size * 2);
    }
    rows[size++] = row;
    keysAdded += row.keysAdded();
  }

  /** The number of rows. */
  int size() {
    return size;
  }

  /** The rows appended so far. */
  Snapshot snapshot() {
    return new Snapshot(rows, size, keysAdded);
  }

  /** The first {@code size} elements of {@code rows}, which never change again. */
  static final class Snapshot {
    static final Snapshot EMPTY = new Snapshot(new RevisionRow[0], 0, 0);

    private final RevisionRow[] rows;
    private final int size;
    private final int keysAdded;

    private Snapshot(RevisionRow[] rows, int size, int keysAdded) {
      this.rows = rows;
      this.size = size;
      this.keysAdded = keysAdded;
    }

    int size() {
      return size;
    }

    RevisionRow get(int index) {
      return rows[index];
    }

    /** What all rows add to the number of keys; 0 unless the last one follows {@code counted}. */
    int keysAddedAfter(Revision counted) {
      return size > 0 && counted.isBefore(rows[size - 1].revision()) ? keysAdded : 0;
    }

    /** The row of {@code revision}, or null. */
    @Nullable RevisionRow find(Revision revision) {
      int index = firstAtOrAbove(revision);
      if (index == size) {
        return null;
      }
      RevisionRow row = rows[index];
      return row.revision().equals(revision) ? row : null;
    }

    /** The index of the first row whose revision is not below {@code revision}. */
    int firstAtOrAbove(Revision revision) {
      int low = 0;
      int high = size;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (rows[middle].revision().isBefore(revision)) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }
}
