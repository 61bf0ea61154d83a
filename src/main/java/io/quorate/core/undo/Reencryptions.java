package io.quorate.core.undo;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keys that some writes have rewritten with another encryption. What they held before must be
 * erased. For one thread.
 */
public final class Reencryptions {
  /** What a key takes of the heap besides its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 100;

  private final NavigableMap<Bytes, Long> lastRevisions = new TreeMap<>();
  private long heapBytes;

  /** How the value of {@code revision} is encrypted. Reads only the start of a plain value. */
  public static Optional<Encryption> encryptionAt(DiskView disk, Revision revision) {
    return disk.storedValueStartsWith(revision, Encryption.MAGIC)
        ? Encryption.of(valueAt(disk, revision))
        : Optional.empty();
  }

  private static Bytes valueAt(DiskView disk, Revision revision) {
    RevisionRow row = disk.at(revision);
    return row == null ? Bytes.EMPTY : row.kv().value().bytes();
  }

  /** Notes the next {@code write} that retires a version, if it changes the encryption. */
  public void add(DiskView disk, RevisionRow write) {
    boolean isChanged =
        encryptionAt(disk, write.revision())
            .filter(now -> now.differsFromThatOf(valueAt(disk, write.storedPrevious())))
            .isPresent();
    if (isChanged && lastRevisions.put(write.key(), write.main()) == null) {
      heapBytes += (long) KEY_OVERHEAD_BYTES + write.key().size();
    }
  }

  /** About what it takes of the heap. */
  public long heapBytes() {
    return heapBytes;
  }

  /** A range that has all the keys; empty if there are none. */
  public Optional<KeyRange> keys() {
    return Optional.ofNullable(lastRevisions.lastEntry())
        .map(last -> new KeyRange(lastRevisions.firstKey(), KeyRange.single(last.getKey()).to()));
  }

  /** Whether {@code entry} precedes a change of its key's encryption. */
  public boolean erases(Retired entry) {
    return entry.until() <= lastRevisions.getOrDefault(entry.key(), 0L);
  }
}
