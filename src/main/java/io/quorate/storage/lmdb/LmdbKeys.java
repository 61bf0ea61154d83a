package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import java.nio.ByteBuffer;

/**
 * The keys of LMDB's tables. Those of {@code keys} and {@code revs} begin with four bytes for the
 * keyspace, which is always 0, so that one environment could hold several. Not thread-safe: a
 * buffer is valid until the next call of the same method.
 */
final class LmdbKeys {
  /** The longest key of LMDB, in bytes. */
  static final int LMDB_BYTES_MAX = 511;

  /** The longest user key that is stored as it is, in bytes. */
  static final int SHORT_BYTES_MAX = LMDB_BYTES_MAX - Integer.BYTES;

  private static final int KEYSPACE = 0;

  /** The first byte of the keys of {@link ValuePieces}, which follow all system tables. */
  private static final byte PIECE = Byte.MAX_VALUE;

  private static final int PIECE_KEY_BYTES = 1 + Long.BYTES + 2 * Integer.BYTES;

  private final ByteBuffer key = ByteBuffer.allocateDirect(LMDB_BYTES_MAX);
  private final ByteBuffer revision =
      ByteBuffer.allocateDirect(Integer.BYTES + Long.BYTES + Integer.BYTES);
  private final ByteBuffer raw = ByteBuffer.allocateDirect(LMDB_BYTES_MAX);

  static boolean isLong(Bytes userKey) {
    return userKey.size() > SHORT_BYTES_MAX;
  }

  /** The LMDB key of a short user key. */
  ByteBuffer ofKey(Bytes userKey) {
    return key.clear().putInt(KEYSPACE).put(userKey.unsafeArray()).flip();
  }

  /** The LMDB key of the longest prefix of {@code userKey} that fits. */
  ByteBuffer ofKeyPrefix(Bytes userKey) {
    int size = Math.min(userKey.size(), SHORT_BYTES_MAX);
    return key.clear().putInt(KEYSPACE).put(userKey.unsafeArray(), 0, size).flip();
  }

  /** The LMDB key of a revision. */
  ByteBuffer ofRevision(Revision at) {
    return revision.clear().putInt(KEYSPACE).putLong(at.main()).putInt(at.sub()).flip();
  }

  /** The LMDB key of a row of a system table. */
  ByteBuffer ofTable(SystemTable table, Bytes key) {
    return raw.clear().put((byte) table.code()).put(key.unsafeArray()).flip();
  }

  /** The LMDB key of the piece at {@code offset} in the value of a revision. */
  ByteBuffer ofPiece(Revision of, int offset) {
    return raw.clear().put(PIECE).putLong(of.main()).putInt(of.sub()).putInt(offset).flip();
  }

  /** Whether an LMDB key of the system tables is that of a piece. */
  static boolean isOfPiece(ByteBuffer lmdbKey) {
    return lmdbKey.remaining() == PIECE_KEY_BYTES && lmdbKey.get(lmdbKey.position()) == PIECE;
  }

  /** Whether it is that of a piece of {@code revision}. */
  static boolean isOfPiece(ByteBuffer lmdbKey, Revision revision) {
    return isOfPiece(lmdbKey)
        && lmdbKey.getLong(lmdbKey.position() + 1) == revision.main()
        && lmdbKey.getInt(lmdbKey.position() + 1 + Long.BYTES) == revision.sub();
  }

  /** The key of a system table's row in its LMDB key. */
  static Bytes toTableKey(ByteBuffer lmdbKey) {
    byte[] bytes = new byte[lmdbKey.remaining() - 1];
    lmdbKey.get(lmdbKey.position() + 1, bytes);
    return Bytes.wrap(bytes);
  }

  /** Whether the row of an LMDB key of the system tables belongs to {@code table}. */
  static boolean isOf(ByteBuffer lmdbKey, SystemTable table) {
    return lmdbKey.get(lmdbKey.position()) == table.code();
  }

  /** The user key in an LMDB key of {@code keys}. */
  static Bytes toKey(ByteBuffer lmdbKey) {
    byte[] bytes = new byte[lmdbKey.remaining() - Integer.BYTES];
    lmdbKey.get(lmdbKey.position() + Integer.BYTES, bytes);
    return Bytes.wrap(bytes);
  }

  static long main(ByteBuffer lmdbKey) {
    return lmdbKey.getLong(lmdbKey.position() + Integer.BYTES);
  }

  /** The revision in an LMDB key of {@code revs}. */
  static Revision toRevision(ByteBuffer lmdbKey) {
    return new Revision(
        main(lmdbKey), lmdbKey.getInt(lmdbKey.position() + Integer.BYTES + Long.BYTES));
  }

  /** Compares the user key in an LMDB key of {@code keys} with {@code userKey}. */
  static int compare(ByteBuffer lmdbKey, Bytes userKey) {
    byte[] other = userKey.unsafeArray();
    int start = lmdbKey.position() + Integer.BYTES;
    int size = lmdbKey.limit() - start;
    int common = Math.min(size, other.length);
    for (int i = 0; i < common; i++) {
      int difference = (lmdbKey.get(start + i) & 0xff) - (other[i] & 0xff);
      if (difference != 0) {
        return difference;
      }
    }
    return size - other.length;
  }
}
