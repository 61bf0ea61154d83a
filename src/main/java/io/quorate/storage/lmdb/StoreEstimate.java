package io.quorate.storage.lmdb;

import io.quorate.base.Digest;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.platform.files.Madvise;
import java.util.HashMap;
import java.util.Map;

/**
 * Predicts the size of the file that a {@link StoreBuilder} writes, in bounded memory.
 *
 * <p>Revisions and short keys are appended, so their pages are full. Those of other rows are
 * assumed to be half full. Distinct keys are counted in a sample, chosen by their hashes. The
 * {@link NativeLibraries} must be loaded. Not thread-safe.
 */
public final class StoreEstimate {
  /** The sampling error is below one percent. */
  private static final int SAMPLE_KEYS_MAX = 1 << 16;

  private static final long PAGE_BYTES = Math.min(Madvise.pageBytes(), 32 << 10);
  private static final int PAGE_HEADER_BYTES = 16;

  /** LMDB's header, pointer and alignment for each row. */
  private static final int NODE_BYTES = 11;

  private static final int REVISION_KEY_BYTES = 16;

  /** What one key adds to the table of keys and to that of attached keys. */
  private record KeyBytes(long indexed, long attached) {
    /** Pages do not merge when a row shrinks. */
    KeyBytes then(KeyBytes newer) {
      return new KeyBytes(Math.max(indexed, newer.indexed), newer.attached);
    }
  }

  private final Map<Long, KeyBytes> sample = new HashMap<>();
  private long sampleMask;
  private long revisionPages;
  private long freeInPage;
  private long otherBytes;
  private long countedBytes;

  /** Adds a revision; revisions ascend. */
  public void add(MvccKeyValue kv, int sub) {
    int key = kv.key().size();
    int value = kv.value().size();
    int fixed = RowCodec.overheadBytes(kv, sub);
    countedBytes += RevisionRow.countedBytes(key, value);
    append((long) fixed + key + value);
    // The next put of a key links to its tombstone.
    otherBytes += (kv.isTombstone() ? 2L : kv.version() > 1 ? 1L : 0L) * SortedImport.LINK_BYTES;

    Digest digest = new Digest(0);
    digest.add(kv.key());
    // Only the high bits of a digest are well mixed.
    long hash = Long.reverse(digest.value());
    if ((hash & sampleMask) == 0) {
      boolean isInline = value <= RowCodec.VALUE_INLINE_BYTES_MAX && !LmdbKeys.isLong(kv.key());
      long row = (long) Integer.BYTES + fixed + key + (isInline ? value : 0);
      KeyBytes bytes =
          new KeyBytes(
              LmdbKeys.isLong(kv.key()) ? inserted(key, row) : appended(key, row),
              kv.lease() == 0 ? 0 : inserted(key, 2L + Long.BYTES + key));
      sample.merge(hash, bytes, KeyBytes::then);
      if (sample.size() > SAMPLE_KEYS_MAX) {
        sampleMask = 2 * sampleMask + 1;
        sample.keySet().removeIf(each -> (each & sampleMask) != 0);
      }
    }
  }

  /** Adds other data, such as a lease or a user. */
  public void addOther(long bytes) {
    otherBytes += inserted(Long.BYTES, bytes);
  }

  private void append(long rowBytes) {
    long overflow = overflowPages(rowBytes);
    long node = NODE_BYTES + REVISION_KEY_BYTES + (overflow == 0 ? rowBytes : Long.BYTES);
    if (node > freeInPage) {
      revisionPages++;
      freeInPage = PAGE_BYTES - PAGE_HEADER_BYTES;
    }
    freeInPage -= node;
    revisionPages += overflow;
  }

  /** The share of a small row in a page that has no room for another one. */
  private static long appended(int keyBytes, long rowBytes) {
    long node = NODE_BYTES + rowBytes;
    return withBranches(node * PAGE_BYTES / (PAGE_BYTES - PAGE_HEADER_BYTES - node) + 1, keyBytes);
  }

  /** The share of a row in a page that a split has left half full. */
  private static long inserted(int keyBytes, long rowBytes) {
    int key = Math.min(keyBytes, LmdbKeys.LMDB_BYTES_MAX);
    long overflow = overflowPages(rowBytes);
    long share = PAGE_BYTES / halfPageOf(overflow == 0 ? rowBytes : key);
    return overflow * PAGE_BYTES + withBranches(share + 1, key);
  }

  private static long withBranches(long leafBytes, int keyBytes) {
    return leafBytes + leafBytes / (halfPageOf(keyBytes) - 1);
  }

  private static long halfPageOf(long rowBytes) {
    return (PAGE_BYTES - PAGE_HEADER_BYTES) / (NODE_BYTES + rowBytes) / 2;
  }

  /** A row that exceeds half a page gets pages of its own. */
  private static long overflowPages(long rowBytes) {
    return NODE_BYTES + REVISION_KEY_BYTES + rowBytes <= (PAGE_BYTES - PAGE_HEADER_BYTES) / 2
        ? 0
        : (PAGE_HEADER_BYTES + rowBytes - 1) / PAGE_BYTES + 1;
  }

  /** The size of the file, including the pages that the last two transactions have replaced. */
  public long fileBytes() {
    long sampled = sample.values().stream().mapToLong(key -> key.indexed + key.attached).sum();
    long inserted = sampled * (sampleMask + 1) + otherBytes;
    long replaced = 2 * Math.min(inserted, StoreBuilder.BATCH_ROWS_MAX * PAGE_BYTES);
    return withBranches(revisionPages * PAGE_BYTES, REVISION_KEY_BYTES) + inserted + replaced;
  }

  /** What the revisions count against the quota. */
  public long countedBytes() {
    return countedBytes;
  }
}
