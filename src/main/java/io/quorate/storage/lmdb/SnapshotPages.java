package io.quorate.storage.lmdb;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.UncachedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/**
 * Reads the newest commit of a store as a file of LMDB, while the store is in use. LMDB does not
 * overwrite the pages of a commit that a read transaction sees, so nothing is copied. Free pages
 * are read as well, whatever they contain. Not thread-safe; blocks.
 */
public final class SnapshotPages implements AutoCloseable {
  /** How many commits may end while it opens, which takes a few milliseconds. */
  private static final int COMMITS_MAX = 100;

  private final LmdbGeneration generation;
  private final UncachedFile file;
  private final Txn<ByteBuffer> transaction;
  private final long bytes;
  private ByteBuffer block;
  private long blockEnd;
  private long position;
  private boolean open = true;

  private SnapshotPages(LmdbGeneration generation, UncachedFile file, FileHead begin) {
    this.generation = generation;
    this.file = file;
    this.transaction = begin.transaction();
    this.bytes = begin.bytes();
    this.block = begin.block();
    this.blockEnd = UncachedFile.BLOCK_BYTES;
  }

  /**
   * The head of the file.
   *
   * @param transaction sees the commit to read
   * @param block the first block, with the meta page of that commit twice
   * @param bytes the size of the commit
   */
  private record FileHead(Txn<ByteBuffer> transaction, ByteBuffer block, long bytes) {}

  /**
   * Opens the newest commit.
   *
   * @param generation has a reference, which the snapshot releases
   */
  static SnapshotPages open(LmdbGeneration generation) throws IOException {
    if (!generation.snapshotSlots().tryAcquire()) {
      generation.release();
      throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
    }
    UncachedFile file = null;
    FileHead begin = null;
    try {
      file = UncachedFile.open(generation.file());
      for (int i = 0; begin == null && i < COMMITS_MAX; i++) {
        begin = tryBegin(generation, file);
      }
      if (begin == null) {
        throw new IOException("the store changes too fast for a snapshot");
      }
      return new SnapshotPages(generation, file, begin);
    } finally {
      if (begin == null) {
        if (file != null) {
          file.close();
        }
        generation.snapshotSlots().release();
        generation.release();
      }
    }
  }

  /** Reads the first block; null if another commit has ended meanwhile. */
  private static @Nullable FileHead tryBegin(LmdbGeneration generation, UncachedFile file)
      throws IOException {
    Txn<ByteBuffer> transaction = generation.env().txnRead();
    boolean newest = false;
    try {
      ByteBuffer block = file.read(0);
      int page = (int) (transaction.id() & 1);
      // The next commit writes the other meta page, and the one after that would write this one.
      newest = generation.env().info().lastTransactionId == transaction.id();
      if (!newest) {
        return null;
      }
      MetaPage.replace(block, generation.pageBytes(), 1 - page);
      long pages = MetaPage.read(block, 0).lastPage() + 1;
      return new FileHead(transaction, block, pages * generation.pageBytes());
    } finally {
      if (!newest) {
        transaction.close();
      }
    }
  }

  /** Whether its commit is in the middle of an entry, see {@link MetaRows.DiskState}. */
  public boolean isUnfinished() {
    return rows().get(SystemTable.META, MetaRows.STATE).filter(StoreMeta::isUnfinished).isPresent();
  }

  /** The rows of the same commit. The view ends with this snapshot, and must not be closed. */
  public DiskView rows() {
    return new LmdbView(generation, transaction);
  }

  /** The bytes that are left to read. */
  public long remaining() {
    return bytes - position;
  }

  /** Fills {@code part} with the next bytes, of which there are enough. */
  public void read(byte[] part) throws IOException {
    for (int filled = 0; filled < part.length; ) {
      if (position == blockEnd) {
        block = file.read(position);
        blockEnd += UncachedFile.BLOCK_BYTES;
      }
      int length = (int) Math.min(part.length - filled, blockEnd - position);
      int stored = Math.min(length, block.remaining());
      // LMDB need not have written free pages at the end; they stay zero.
      block.get(part, filled, stored);
      filled += length;
      position += length;
    }
  }

  /** Whether it was not closed. */
  public boolean isOpen() {
    return open;
  }

  /** Ends the snapshot. Does nothing the second time. */
  @Override
  public void close() {
    if (!open) {
      return;
    }
    open = false;
    try {
      file.close();
    } catch (IOException e) {
      // It was only read.
    }
    transaction.close();
    generation.snapshotSlots().release();
    generation.release();
  }
}
