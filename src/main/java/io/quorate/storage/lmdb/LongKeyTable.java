package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Table {@code long}: user keys too long for LMDB. Keys with the same first {@value #PREFIX_BYTES}
 * bytes share a sequence of buckets. Each bucket is a sorted list of entries (suffix of the key,
 * newest revision). Values are only in {@code revs}.
 *
 * <p>The LMDB key of a bucket ends with its ordinal. Ordinals ascend with the keys, with gaps; see
 * {@link BucketOrdinals}. A binary search over the ordinals finds a bucket.
 */
final class LongKeyTable {
  /** The length of the prefix that is part of the LMDB key, in bytes. */
  static final int PREFIX_BYTES = 480;

  private static final int ORDINAL_AT = Integer.BYTES + PREFIX_BYTES;

  /** The newest revision of a long key. */
  record LongKeyEntry(Bytes suffix, Revision revision, boolean tombstone) {}

  /** A bucket that was read, with its ordinal. */
  private record LocatedBucket(long ordinal, List<LongKeyEntry> entries) {}

  private LongKeyTable() {}

  static boolean isEmpty(LmdbGeneration generation, Txn<ByteBuffer> txn) {
    return generation.longKeys().stat(txn).entries == 0;
  }

  static @Nullable LongKeyEntry find(LmdbGeneration generation, Txn<ByteBuffer> txn, Bytes key) {
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      if (bucket == null) {
        return null;
      }
      int index = LongKeyBucket.indexOf(bucket.entries(), suffixOf(key));
      return index < 0 ? null : bucket.entries().get(index);
    }
  }

  /** Makes the revision of {@code row} the newest of its key. */
  static void put(LmdbGeneration generation, Txn<ByteBuffer> txn, RevisionRow row) {
    Bytes key = row.key();
    LongKeyEntry entry = new LongKeyEntry(suffixOf(key), row.revision(), row.isTombstone());
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      if (bucket == null) {
        store(generation, txn, key, BucketOrdinals.FIRST, List.of(entry));
        return;
      }
      List<LongKeyEntry> entries = bucket.entries();
      int index = LongKeyBucket.indexOf(entries, entry.suffix());
      if (index >= 0) {
        entries.set(index, entry);
      } else {
        entries.add(-index - 1, entry);
      }
      List<List<LongKeyEntry>> parts = LongKeyBucket.split(entries);
      long ordinal = bucket.ordinal();
      // A key that stays alone in its bucket is not written again. It may be huge, and LMDB keeps
      // what a checkpoint writes in memory.
      boolean besideOne = index < 0 && entries.size() == 2 && parts.size() == 2;
      boolean isFirst = index == -1;
      if (besideOne && isFirst && ordinal > 0) {
        // Only the first bucket of a prefix takes keys below its own.
        store(generation, txn, key, BucketOrdinals.freeBeforeFirst(ordinal), parts.get(0));
        return;
      }
      if (!besideOne || isFirst) {
        store(generation, txn, key, ordinal, parts.get(0));
      }
      for (List<LongKeyEntry> part : parts.subList(1, parts.size())) {
        ordinal = BucketOrdinals.freeAfter(bucketsOf(generation, txn, cursor, key), ordinal);
        store(generation, txn, key, ordinal, part);
      }
    }
  }

  /** Removes {@code key} if {@code revision} is still its newest revision. */
  static void remove(LmdbGeneration generation, Txn<ByteBuffer> txn, Bytes key, Revision revision) {
    try (Cursor<ByteBuffer> cursor = generation.longKeys().openCursor(txn)) {
      LocatedBucket bucket = locate(cursor, key);
      int index = bucket == null ? -1 : LongKeyBucket.indexOf(bucket.entries(), suffixOf(key));
      if (bucket == null || index < 0 || !bucket.entries().get(index).revision().equals(revision)) {
        return;
      }
      bucket.entries().remove(index);
      if (bucket.entries().isEmpty()) {
        generation.longKeys().delete(txn, lmdbKey(key, bucket.ordinal()));
      } else {
        store(generation, txn, key, bucket.ordinal(), bucket.entries());
      }
    }
  }

  private static BucketOrdinals.Buckets bucketsOf(
      LmdbGeneration generation, Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor, Bytes key) {
    ByteBuffer lmdbKey = lmdbKey(key, 0);
    return new BucketOrdinals.Buckets() {
      @Override
      public long after(long ordinal) {
        return ordinalAfter(cursor, lmdbKey, ordinal);
      }

      @Override
      public void move(long from, long to) {
        ByteBuffer old = lmdbKey.putLong(ORDINAL_AT, from);
        List<LongKeyEntry> entries =
            LongKeyBucket.decode(old, Objects.requireNonNull(generation.longKeys().get(txn, old)));
        generation.longKeys().delete(txn, old);
        store(generation, txn, key, to, entries);
      }
    };
  }

  private static void store(
      LmdbGeneration generation,
      Txn<ByteBuffer> txn,
      Bytes key,
      long ordinal,
      List<LongKeyEntry> entries) {
    ByteBuffer lmdbKey = lmdbKey(key, ordinal);
    generation.longKeys().put(txn, lmdbKey, LongKeyBucket.encode(lmdbKey, entries));
  }

  /**
   * The bucket for {@code key}, whether it has the key or not; null when the prefix has no bucket.
   */
  private static @Nullable LocatedBucket locate(Cursor<ByteBuffer> cursor, Bytes key) {
    Bytes suffix = suffixOf(key);
    ByteBuffer sought = lmdbKey(key, 0);
    long low = ordinalAfter(cursor, sought, -1);
    if (low == BucketOrdinals.END) {
      return null;
    }
    // Both bounds are ordinals of buckets, so the gaps between these cost no steps.
    boolean hasLater =
        cursor.get(sought.putLong(ORDINAL_AT, BucketOrdinals.END), GetOp.MDB_SET_RANGE);
    long high = ordinalOf(cursor, hasLater ? cursor.prev() : cursor.last());
    while (low < high) {
      long found = ordinalAfter(cursor, sought, low + (high - low) / 2);
      if (LongKeyBucket.firstSuffix(cursor.key(), cursor.val()).compareTo(suffix) <= 0) {
        low = found;
      } else {
        high = ordinalOf(cursor, cursor.prev());
      }
    }
    ordinalAfter(cursor, sought, low - 1);
    return new LocatedBucket(low, LongKeyBucket.decode(cursor.key(), cursor.val()));
  }

  /** The ordinal of the bucket to which {@code cursor} must have moved. */
  private static long ordinalOf(Cursor<ByteBuffer> cursor, boolean hasMoved) {
    Check.that(hasMoved, "a bucket of long keys has vanished");
    return cursor.key().getLong(cursor.key().position() + ORDINAL_AT);
  }

  /**
   * Moves to the first bucket above {@code ordinal} with the prefix of the LMDB key {@code sought},
   * which it overwrites; returns its ordinal, or {@link BucketOrdinals#END} if there is none.
   */
  private static long ordinalAfter(Cursor<ByteBuffer> cursor, ByteBuffer sought, long ordinal) {
    if (!cursor.get(sought.putLong(ORDINAL_AT, ordinal + 1), GetOp.MDB_SET_RANGE)) {
      return BucketOrdinals.END;
    }
    ByteBuffer found = cursor.key();
    boolean samePrefix =
        found.slice(found.position(), ORDINAL_AT).equals(sought.slice(0, ORDINAL_AT));
    return samePrefix ? found.getLong(found.position() + ORDINAL_AT) : BucketOrdinals.END;
  }

  private static ByteBuffer lmdbKey(Bytes key, long ordinal) {
    return ByteBuffer.allocateDirect(ORDINAL_AT + Long.BYTES)
        .putInt(0)
        .put(key.unsafeArray(), 0, PREFIX_BYTES)
        .putLong(ordinal)
        .flip();
  }

  private static Bytes suffixOf(Bytes key) {
    return key.slice(PREFIX_BYTES, key.size());
  }

  /**
   * Moves to the bucket that has {@code key} or would have it, or else to the first one above;
   * false if there is none.
   */
  static boolean seek(Cursor<ByteBuffer> cursor, Bytes key) {
    if (key.size() <= PREFIX_BYTES) {
      return cursor.get(new LmdbKeys().ofKeyPrefix(key), GetOp.MDB_SET_RANGE);
    }
    LocatedBucket bucket = locate(cursor, key);
    return cursor.get(lmdbKey(key, bucket == null ? 0 : bucket.ordinal()), GetOp.MDB_SET_RANGE);
  }
}
