package io.quorate.core.mvcc;

import java.util.OptionalLong;

/** The disk of a {@link KvStore} in a test: in memory, or the real one. One thread. */
public interface TestDisk extends AutoCloseable {
  /** A view of everything written so far. */
  DiskView openView();

  /**
   * Writes {@code memtable}, with the revision and compact revision of when it became immutable.
   */
  void write(Memtable memtable, long revision, long compacted);

  /**
   * Removes up to about {@code rowsMax} rows that a compaction at {@code at} makes obsolete;
   * returns whether none are left.
   */
  boolean compact(long at, int rowsMax);

  /** What the rows count against the quota, in bytes. */
  long bytes();

  /** The number of keys on disk and in {@code memtables}, if this disk keeps it. */
  default OptionalLong keyCount(MemtableView memtables) {
    return OptionalLong.empty();
  }

  /** Reopens the disk; what was not written is lost. */
  void reopen();

  @Override
  void close();
}
