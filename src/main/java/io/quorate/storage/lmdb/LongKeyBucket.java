package io.quorate.storage.lmdb;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Encodes a bucket of long keys: its entries in key order, then a CRC-32C. */
final class LongKeyBucket {
  /**
   * A larger bucket splits, unless it holds a single key. Each write of a key rewrites its bucket.
   */
  static final int BYTES_MAX = 4_000;

  private static final int ENTRY_OVERHEAD_BYTES = 16;

  private static final int LENGTH_BYTES_MAX = 5;

  private LongKeyBucket() {}

  /** The estimated size of {@code entries}, in bytes. */
  static int sizeOf(List<LongKeyTable.LongKeyEntry> entries) {
    int bytes = 0;
    for (LongKeyTable.LongKeyEntry entry : entries) {
      bytes += ENTRY_OVERHEAD_BYTES + entry.suffix().size();
    }
    return bytes;
  }

  /** Divides {@code entries} into buckets that have a single key or at most {@link #BYTES_MAX}. */
  static List<List<LongKeyTable.LongKeyEntry>> split(List<LongKeyTable.LongKeyEntry> entries) {
    if (entries.size() == 1 || sizeOf(entries) <= BYTES_MAX) {
      return List.of(entries);
    }
    int half = entries.size() / 2;
    List<List<LongKeyTable.LongKeyEntry>> parts = new ArrayList<>(split(entries.subList(0, half)));
    parts.addAll(split(entries.subList(half, entries.size())));
    return parts;
  }

  /**
   * The index of {@code suffix}; as {@link java.util.Collections#binarySearch} if there is none.
   */
  static int indexOf(List<LongKeyTable.LongKeyEntry> entries, Bytes suffix) {
    int low = 0;
    int high = entries.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = entries.get(middle).suffix().compareTo(suffix);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  static ByteBuffer encode(ByteBuffer lmdbKey, List<LongKeyTable.LongKeyEntry> entries) {
    ByteWriter out = new ByteWriter(sizeOf(entries) + Integer.BYTES);
    for (LongKeyTable.LongKeyEntry entry : entries) {
      out.putBytes(entry.suffix())
          .putVarLong(entry.revision().main())
          .putVarLong(entry.revision().sub())
          .put(entry.tombstone());
    }
    Bytes bytes = out.toBytes();
    ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.size() + Integer.BYTES);
    buffer.put(bytes.unsafeArray());
    buffer.putInt(checksum(lmdbKey, buffer.duplicate().flip()));
    return buffer.flip();
  }

  static List<LongKeyTable.LongKeyEntry> decode(ByteBuffer lmdbKey, ByteBuffer in) {
    ByteReader reader = new ByteReader(Bytes.copyOf(verified(lmdbKey, in)));
    List<LongKeyTable.LongKeyEntry> entries = new ArrayList<>();
    while (!reader.isAtEnd()) {
      entries.add(
          new LongKeyTable.LongKeyEntry(
              reader.getBytes(),
              new Revision(reader.getVarLong(), reader.getVarInt()),
              reader.getBoolean()));
    }
    return entries;
  }

  /** The suffix of the first entry. It copies no other one, since a search probes many buckets. */
  static Bytes firstSuffix(ByteBuffer lmdbKey, ByteBuffer in) {
    ByteBuffer entries = verified(lmdbKey, in);
    int size = reader(entries, LENGTH_BYTES_MAX).getVarInt();
    return reader(entries, LENGTH_BYTES_MAX + size).getBytes();
  }

  private static ByteReader reader(ByteBuffer entries, int bytesMax) {
    return new ByteReader(Bytes.copyOf(entries.slice(0, Math.min(bytesMax, entries.limit()))));
  }

  /** The entries of the bucket {@code in}. */
  private static ByteBuffer verified(ByteBuffer lmdbKey, ByteBuffer in) {
    if (in.remaining() <= Integer.BYTES) {
      throw new CorruptStoreException("bucket of " + in.remaining() + " bytes");
    }
    ByteBuffer entries = in.slice(in.position(), in.remaining() - Integer.BYTES);
    int expected = in.getInt(in.limit() - Integer.BYTES);
    int actual = checksum(lmdbKey, entries.duplicate());
    if (expected != actual) {
      throw new CorruptStoreException(
          String.format("bucket checksum is %08x, expected %08x", actual, expected));
    }
    return entries;
  }

  private static int checksum(ByteBuffer lmdbKey, ByteBuffer entries) {
    CRC32C crc = new CRC32C();
    crc.update(lmdbKey.duplicate());
    crc.update(entries);
    return (int) crc.getValue();
  }
}
