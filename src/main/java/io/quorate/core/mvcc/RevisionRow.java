package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Digest;
import io.quorate.core.mvcc.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * One revision of one key as the store keeps it: the key-value pair, its sub revision, and the
 * revision that it superseded. These links are the history of a key. They end at its first write,
 * or at a row that compaction has removed.
 *
 * @param kv the pair; {@code kv.value()} is empty when a scan was asked for no values
 * @param sub the sub revision: the position of the write within its transaction, from 0
 * @param previous the revision of the superseded row, or null
 */
public record RevisionRow(MvccKeyValue kv, int sub, @Nullable Revision previous) {
  /** What a row counts against the quota beyond its key and value, in bytes. */
  public static final int OVERHEAD_BYTES = 96;

  /** The heap that a row takes beyond its key and value, in bytes; measured, rounded up. */
  public static final int HEAP_OVERHEAD_BYTES = 320;

  private static final Revision NO_PREVIOUS = new Revision(0, 0);

  /** The key that this revision puts or deletes. */
  public Bytes key() {
    return kv.key();
  }

  /** The main revision of the write. */
  public long main() {
    return kv.modRevision();
  }

  /** Whether the write was a deletion. */
  public boolean isTombstone() {
    return kv.isTombstone();
  }

  /** What the write has added to the number of keys: 1, 0 or -1. */
  public int keysAdded() {
    if (isTombstone()) {
      return -1;
    }
    return kv.version() == 1 ? 1 : 0;
  }

  /** The revision of the write. */
  public Revision revision() {
    return new Revision(kv.modRevision(), sub);
  }

  /** This row without its value. */
  public RevisionRow withoutValue() {
    return with(Value.EMPTY);
  }

  /** This row with another value, or another form of its value. */
  public RevisionRow with(Value value) {
    return new RevisionRow(kv.with(value), sub, previous);
  }

  /** {@link #previous} as all formats store it: 0.0 stands for none. */
  public Revision storedPrevious() {
    return previous == null ? NO_PREVIOUS : previous;
  }

  /** The inverse of {@link #storedPrevious}. */
  public static @Nullable Revision previousOf(long main, int sub) {
    return main == 0 ? null : new Revision(main, sub);
  }

  /** Adds all fields of this row to {@code digest}. */
  public void addTo(Digest digest) {
    digest.add(kv.modRevision());
    digest.add(sub);
    digest.add(kv.createRevision());
    digest.add(kv.version());
    digest.add(kv.lease());
    digest.add(storedPrevious().main());
    digest.add(storedPrevious().sub());
    digest.add(kv.key());
    kv.value().addTo(digest);
  }

  /** What this row counts against the quota, in bytes. */
  public long countedBytes() {
    return countedBytes(kv.key().size(), kv.value().size());
  }

  /** About what this row takes on disk or between members, in bytes. */
  public long storedBytes() {
    return countedBytes(kv.key().size(), kv.value().stored().size());
  }

  /** What a row with a key and a value of these sizes counts against the quota, in bytes. */
  public static long countedBytes(int keyBytes, int valueBytes) {
    return OVERHEAD_BYTES + (long) keyBytes + valueBytes;
  }
}
