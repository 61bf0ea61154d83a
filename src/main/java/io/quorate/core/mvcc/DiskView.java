package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The port to the rows on disk as of one checkpoint. One thread at a time uses a view and must
 * close it; until then its rows do not change. Every method throws an {@link IllegalStateException}
 * when it meets a row with a wrong checksum.
 */
public interface DiskView extends AutoCloseable {
  /**
   * The newest row of {@code key}, or null when it was never written; without its value when {@code
   * withValue} is false.
   */
  @Nullable RevisionRow newest(Bytes key, boolean withValue);

  /** The newest row of {@code key}, with its value, or null when it was never written. */
  default @Nullable RevisionRow newest(Bytes key) {
    return newest(key, true);
  }

  /** The row of a revision, with its value, or null when there is none. */
  @Nullable RevisionRow at(Revision revision);

  /**
   * The revision that the row of {@code revision} supersedes; null if there is none, or no such
   * row. It may neither read the whole row nor verify its checksum, so it is only a hint.
   */
  default @Nullable Revision previousOf(Revision revision) {
    RevisionRow row = at(revision);
    return row == null ? null : row.previous();
  }

  /**
   * The size of the row of {@code revision}; null if there is none. Like {@link #previousOf}, it
   * may neither read the whole row nor verify its checksum.
   */
  default @Nullable RowSize sizeOf(Revision revision) {
    RevisionRow row = at(revision);
    return row == null ? null : RowSize.of(row);
  }

  /**
   * Whether {@code revision} has a value that is not compressed and begins with {@code prefix}.
   * Like {@link #previousOf}, it may not verify the checksum.
   */
  default boolean storedValueStartsWith(Revision revision, Bytes prefix) {
    RevisionRow row = at(revision);
    return row != null
        && !row.kv().value().isCompressed()
        && row.kv().value().stored().startsWith(prefix);
  }

  /** The head of the row of {@code revision}; null if there is none. */
  default @Nullable RowHead headAt(Revision revision) {
    RevisionRow row = at(revision);
    return row == null ? null : RowHead.of(row);
  }

  /**
   * The head of the row that {@code row} supersedes; null if there is none. A damaged link hardly
   * leads to an earlier row of the same key, so only other results cost a read of both whole rows.
   */
  default @Nullable RowHead superseded(RevisionRow row) {
    Revision link = row.previous();
    RowHead found = link == null ? null : headAt(link);
    if (link != null
        && (found == null
            || !found.row().key().equals(row.key())
            || !link.isBefore(row.revision()))) {
      at(row.revision());
      at(link);
    }
    return found;
  }

  /**
   * The newest row of each key from {@code from}, inclusive, to {@code to}, exclusive, in key
   * order.
   */
  KeyCursor keys(Bytes from, @Nullable Bytes to);

  /** The rows of {@link #keys} in descending key order. */
  KeyCursor keysDescending(Bytes from, @Nullable Bytes to);

  /** All rows from {@code from} on, in revision order. */
  RevisionCursor revisions(Revision from);

  /** All rows from the transaction {@code main} on, in revision order. */
  default RevisionCursor revisions(long main) {
    return revisions(Revision.firstOf(main));
  }

  /**
   * Passes the rows of a system table whose keys begin with {@code prefix} to {@code visitor}, in
   * key order, until it returns false.
   */
  default void scan(SystemTable table, Bytes prefix, BiPredicate<Bytes, Bytes> visitor) {
    scanFrom(table, prefix, (key, value) -> key.startsWith(prefix) && visitor.test(key, value));
  }

  /**
   * Passes the rows of a system table from the key {@code from} on to {@code visitor}, in key
   * order, until it returns false.
   */
  void scanFrom(SystemTable table, Bytes from, BiPredicate<Bytes, Bytes> visitor);

  /** The value of the row {@code key} of a system table. */
  default Optional<Bytes> get(SystemTable table, Bytes key) {
    List<Bytes> found = new ArrayList<>(1);
    scan(
        table,
        key,
        (first, value) -> {
          if (first.equals(key)) {
            found.add(value);
          }
          return false;
        });
    return found.stream().findFirst();
  }

  /**
   * Until this view is closed, it tells {@code listener} the plain size of each value before it
   * copies the value to the heap. The listener may wait, or throw to end the read.
   */
  default void beforeEachValue(IntConsumer listener) {}

  @Override
  void close();

  /**
   * A row without its value. The checksum of a large row covers the value, so its head is only
   * checked for consistency. {@link DiskView#superseded} confirms its link.
   */
  record RowHead(RevisionRow row, int valueBytes) {
    /** The head of {@code row}, which has its value. */
    public static RowHead of(RevisionRow row) {
      return new RowHead(row.withoutValue(), row.kv().value().size());
    }

    /** What the row counts against the quota, in bytes. */
    public long countedBytes() {
      return RevisionRow.countedBytes(row.key().size(), valueBytes);
    }
  }

  /** Iterates over the newest rows of keys; copies a row only when {@link #row} is called. */
  interface KeyCursor extends AutoCloseable {
    /** Moves to the next key, at first to the first one; false at the end. */
    boolean next();

    /**
     * Moves an ascending cursor that is on a key to the first one not below {@code key}, which may
     * be the same; false at the end.
     */
    default boolean skipTo(Bytes key) {
      boolean found = true;
      while (found && compareKey(key) < 0) {
        found = next();
      }
      return found;
    }

    /** Compares the key under the cursor with {@code other}. */
    int compareKey(Bytes other);

    /** The main revision of the row under the cursor. */
    long main();

    /** Whether the row under the cursor is a tombstone. */
    boolean isTombstone();

    /** The row under the cursor; without its value when {@code withValue} is false. */
    RevisionRow row(boolean withValue);

    /**
     * The pair under the cursor and the size of its value. It may lack a value that was not read;
     * then no checksum has confirmed the size.
     */
    default SizedPair sized() {
      return SizedPair.of(row(true).kv());
    }

    @Override
    void close();
  }

  /** Iterates over rows by revision. */
  interface RevisionCursor extends AutoCloseable {
    /** Moves to the next row, at first to the first one; false at the end. */
    boolean next();

    /** The main revision of the row under the cursor. */
    long main();

    /** The row under the cursor; without its value when {@code withValue} is false. */
    RevisionRow row(boolean withValue);

    /** The row under the cursor, with its value. */
    default RevisionRow row() {
      return row(true);
    }

    /** The row under the cursor; it may lack its value unless its key passes {@code withValue}. */
    default RevisionRow row(Predicate<Bytes> withValue) {
      return row();
    }

    /** Moves like {@link #next}, for a scan that reads no values; null at the end. */
    default @Nullable RowHead nextHead() {
      return next() ? RowHead.of(row()) : null;
    }

    /** Like {@link #next}, for a scan that reads no rows. */
    default boolean skim() {
      return next();
    }

    /** At least the size of {@link MvccKeyValue#encodeInPieces} for this row, in bytes. */
    default int encodedBytesMax() {
      return row().kv().encodeInPieces().stream().mapToInt(Bytes::size).sum();
    }

    @Override
    void close();
  }
}
