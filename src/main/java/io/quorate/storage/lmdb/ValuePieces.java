package io.quorate.storage.lmdb;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.ClusterFormat;
import io.quorate.base.FormatVersions;
import io.quorate.core.mvcc.Revision;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * The large values that are stored in pieces of one page, apart from their rows.
 *
 * <p>LMDB keeps a value in consecutive pages. If no gap is large enough, its search for one takes
 * time that grows with the square of the free pages: seconds for each commit if a compaction has
 * freed some gigabytes. A single page needs no search.
 *
 * <p>Pieces belong to one file. Views return whole values, so a defragmented or transferred store
 * has none. Not thread-safe.
 */
public final class ValuePieces {
  /**
   * When a checkpoint splits values, which is not worth it while the search is short.
   *
   * @param wholeBytesMax values up to this size are never split
   * @param freeBytesMin no value is split while the free pages take less
   */
  public record Rule(int wholeBytesMax, long freeBytesMin) {
    /** Below these sizes, the search takes about as long as the rest of a checkpoint. */
    public static final Rule DEFAULT = new Rule(64 << 10, 512L << 20);

    /** Splits no value. */
    public static final Rule NEVER = new Rule(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** What LMDB's header takes of the first page of a value. */
  private static final int PAGE_HEADER_BYTES = 16;

  private final LmdbGeneration generation;
  private final LmdbKeys keys;
  private final ReadAhead.Kernel kernel;

  ValuePieces(LmdbGeneration generation, LmdbKeys keys, ReadAhead.Kernel kernel) {
    this.generation = generation;
    this.keys = keys;
    this.kernel = kernel;
  }

  /** The metadata {@code state} as a store with pieces has it. */
  static Bytes marked(Bytes state) {
    return new ByteWriter(state.size())
        .put(FormatVersions.STORE_WITH_PIECES)
        .putText(ClusterFormat.PIECES.release())
        .putBytes(state)
        .toBytes();
  }

  /** The metadata in {@code stored}, whether that is {@linkplain #marked marked} or not. */
  static Bytes unmarked(Bytes stored) {
    if (stored.isEmpty() || stored.at(0) != FormatVersions.STORE_WITH_PIECES) {
      return stored;
    }
    ByteReader in = new ByteReader(stored);
    in.get();
    in.getText();
    return in.getBytes();
  }

  /** Whether the store has any pieces. */
  boolean exist(Txn<ByteBuffer> txn) {
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      return cursor.last() && LmdbKeys.isOfPiece(cursor.key());
    }
  }

  /** Stores the value of {@code revision}. */
  void put(Txn<ByteBuffer> txn, Revision revision, Bytes value) {
    int pieceBytes = generation.pageBytes() - PAGE_HEADER_BYTES;
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      for (int offset = 0; offset < value.size(); offset += pieceBytes) {
        int bytes = Math.min(pieceBytes, value.size() - offset);
        cursor
            .reserve(keys.ofPiece(revision, offset), bytes)
            .put(value.unsafeArray(), offset, bytes);
      }
    }
  }

  /**
   * Joins the value of {@code revision}, whose checksum the caller verifies.
   *
   * @throws CorruptStoreException if the pieces do not add up to {@code valueBytes}
   */
  Bytes read(Txn<ByteBuffer> txn, Revision revision, int valueBytes) {
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      long found = prefetch(cursor, revision);
      if (found != valueBytes) {
        throw new CorruptStoreException(
            "the pieces of revision " + revision + " have " + found + " bytes, not " + valueBytes);
      }
      ByteBuffer value = ByteBuffer.allocate(valueBytes);
      for (boolean more = first(cursor, revision); more; more = next(cursor, revision)) {
        value.put(cursor.val());
      }
      return Bytes.wrap(value.array());
    }
  }

  /** Removes the pieces of those {@code revisions} that have some. */
  void remove(Txn<ByteBuffer> txn, Collection<Revision> revisions) {
    if (!exist(txn)) {
      return;
    }
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      for (Revision revision : revisions) {
        // LMDB reads each page that it frees.
        prefetch(cursor, revision);
        while (first(cursor, revision)) {
          cursor.delete();
        }
      }
    }
  }

  /** Asks for the pages of all pieces, which may be scattered; returns the bytes of the pieces. */
  private long prefetch(Cursor<ByteBuffer> cursor, Revision revision) {
    long bytes = 0;
    for (boolean more = first(cursor, revision); more; more = next(cursor, revision)) {
      kernel.willNeed(BufferProxies.address(cursor.val()), cursor.val().remaining());
      bytes += cursor.val().remaining();
    }
    return bytes;
  }

  private boolean first(Cursor<ByteBuffer> cursor, Revision revision) {
    return cursor.get(keys.ofPiece(revision, 0), GetOp.MDB_SET_RANGE)
        && LmdbKeys.isOfPiece(cursor.key(), revision);
  }

  private static boolean next(Cursor<ByteBuffer> cursor, Revision revision) {
    return cursor.next() && LmdbKeys.isOfPiece(cursor.key(), revision);
  }
}
