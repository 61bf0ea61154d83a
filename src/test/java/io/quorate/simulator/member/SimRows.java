package io.quorate.simulator.member;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.StoreMeta;

/** The store of a member on disk. Each change is atomic, and durable when its call returns. */
public interface SimRows extends AutoCloseable {
  /** The rows of a checkpoint on their way to a store of the same kind. */
  interface Snapshot {}

  DiskView openView();

  /** What the rows count against the quota, in bytes. */
  long bytes();

  /** Writes a checkpoint. */
  void write(Memtable memtable, StoreMeta meta);

  /** Whether the checkpoint is in the middle of an entry. */
  boolean isUnfinished();

  /** The revision up to which compaction has removed all obsolete rows. */
  long removed();

  /** Removes some or all of the rows that a compaction at {@code revision} makes obsolete. */
  void remove(long revision);

  /** The rows of the newest checkpoint. */
  Snapshot snapshot();

  /** Replaces all rows. */
  void install(Snapshot snapshot);

  /** Removes all rows. */
  void clear();

  /** Forgets what only the process knew, and rolls an unfinished entry back. */
  void reopen();

  @Override
  void close();
}
