package io.quorate.storage.undo;

import io.quorate.base.Bytes;
import io.quorate.core.undo.FairShares;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.core.undo.VersionSample;
import io.quorate.core.undo.VersionSample.Item;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Fits a history into its budget by {@link FairShares}, and merges its small files. For the thread
 * that writes the directory; blocks.
 */
public final class UndoBudget {
  private static final Logger LOG = FieldLogger.of(UndoBudget.class);

  /** Every read opens all files, so more than these are merged. */
  static final int FILES_MAX = 96;

  /** How many files a merge reads at a time. Each needs a block of values in the heap. */
  private static final int MERGED_FILES_MAX = 4;

  private static final long MERGED_BYTES_MAX = 32L << 20;
  private static final long SMALL_FILE_BYTES_MAX = 256L << 10;

  /** Each merge may restart a read. */
  private static final int MERGES_MAX = 32;

  /** A pass reads all keys, so it leaves room for many more. */
  private static final double FILL_RATIO = 0.75;

  /** A rewrite frees at least this part of a file, and a pass leaves this part of the history. */
  private static final int PARTS = 16;

  private static final int PASSES_MAX = 12;

  /** What an entry takes besides its key and value. */
  private static final int ENTRY_BYTES = 16;

  private final UndoDirectory directory;
  private final long budget;
  private final long spanSecondsMax;

  /** The size of each file's entries before compression. */
  private final Map<UndoFile, Long> plainBytes = new HashMap<>();

  private int filesMax = FILES_MAX;
  private long evictedDeletion;

  /**
   * @param budget in bytes; the history exceeds it by at most what the live data has shrunk by
   * @param spanSecondsMax how far apart files may have been written to be merged; they expire
   *     together
   */
  public UndoBudget(UndoDirectory directory, long budget, long spanSecondsMax) {
    this.directory = directory;
    this.budget = budget;
    this.spanSecondsMax = spanSecondsMax;
  }

  /** The last revision whose deleted keys were evicted; 0 for none. */
  public long evictedDeletion() {
    return evictedDeletion;
  }

  /** Afterwards the history is within {@code bytesMax}, even if no file can be written. */
  public void enforce(long bytesMax) throws IOException {
    try {
      for (int pass = 0;
          pass < PASSES_MAX && bytesMax > 0 && directory.bytes() > limit(bytesMax);
          pass++) {
        try {
          merge(Math.min(SMALL_FILE_BYTES_MAX, limit(bytesMax) / MERGED_FILES_MAX));
          evict(bytesMax);
        } catch (UndoFile.UnreadableException e) {
          directory.failed(e);
        }
      }
      // If many files remain, the next merge waits for new ones.
      boolean isMerged =
          directory.files().size() > filesMax
              && merge(
                  Math.min(MERGED_BYTES_MAX, MERGED_FILES_MAX * directory.bytes() / FILES_MAX));
      int next = Math.max(FILES_MAX, directory.files().size() + MERGES_MAX);
      filesMax = isMerged ? next : Math.min(filesMax, next);
    } catch (UndoFile.UnreadableException e) {
      directory.failed(e);
    } catch (IOException e) {
      truncate(bytesMax);
      throw e;
    }
    truncate(bytesMax);
  }

  private long limit(long bytesMax) {
    List<UndoFile> files = directory.files();
    long[] shrunk = shrunkBytes(files);
    long extra = 0;
    for (int i = 0; i < shrunk.length; i++) {
      extra += Math.min(shrunk[i], files.get(i).fileBytes());
    }
    return Math.min(bytesMax - extra, budget) + extra;
  }

  /** The part of each file in what the live data has shrunk by since its peak. */
  private static long[] shrunkBytes(List<UndoFile> files) {
    long[] shrunk = new long[files.size()];
    Shrinkage later = Shrinkage.NONE;
    for (int i = shrunk.length - 1; i >= 0; i--) {
      Shrinkage sum = files.get(i).span().shrinkage().plus(later);
      shrunk[i] = sum.sincePeak() - later.sincePeak();
      later = sum;
    }
    return shrunk;
  }

  private void truncate(long bytesMax) {
    if (directory.bytes() > bytesMax) {
      LOG.atWarn().addKeyValue("max-bytes", bytesMax).log("deleting the oldest undo history");
      directory.shrinkTo((long) (bytesMax * FILL_RATIO));
    }
  }

  /**
   * The entries that take the room which {@code file} adds to the budget. These are its deleted
   * values, of the oldest keys first, since keys that come and go do not shrink the data.
   */
  private Predicate<Retired> beyondBudget(UndoFile file, long shrunkBytes) {
    if (shrunkBytes == 0) {
      return entry -> false;
    }
    VersionSample deleted = new VersionSample(shrunkBytes);
    sample(file, 0, Retired::wasDeleted, deleted);
    long created = deleted.createdBefore((double) shrunkBytes);
    return entry -> entry.wasDeleted() && entry.kv().createRevision() < created;
  }

  private void evict(long bytesMax) throws IOException {
    long limit = limit(bytesMax);
    if (directory.bytes() <= limit) {
      return;
    }
    List<UndoFile> files = directory.files();
    plainBytes.keySet().retainAll(files);
    boolean hasRoom = limit < bytesMax;
    long[] shrunk = shrunkBytes(files);
    List<Predicate<Retired>> kept = new ArrayList<>();
    VersionSample sample = new VersionSample(directory.bytes());
    double overhead = directory.bytes();
    for (int i = 0; i < files.size(); i++) {
      kept.add(beyondBudget(files.get(i), hasRoom ? shrunk[i] : 0));
      overhead -= sample(files.get(i), i, kept.get(i).negate(), sample);
    }
    double target = (hasRoom ? budget : limit) * FILL_RATIO;
    evict(files, kept, sample, target - Math.min(target / 2, overhead));
  }

  private void evict(
      List<UndoFile> files, List<Predicate<Retired>> kept, VersionSample sample, double target)
      throws IOException {
    FairShares shares = new FairShares(sample, Math.max(target, sample.total() / PARTS));
    double[] freed = new double[files.size()];
    for (Item item : sample.items(it -> shares.evicts(it.key(), it.until()))) {
      freed[item.source()] += sample.bytes(List.of(item));
    }
    for (int i = 0; i < files.size(); i++) {
      if (freed[i] * PARTS >= files.get(i).fileBytes()) {
        Predicate<Retired> isKept = kept.get(i);
        directory.rewrite(
            List.of(files.get(i)),
            entry -> {
              boolean isEvicted = !isKept.test(entry) && shares.evicts(entry.key(), entry.until());
              if (isEvicted && entry.isListedDeletion()) {
                evictedDeletion = Math.max(evictedDeletion, entry.until());
              }
              return isEvicted;
            });
      }
    }
  }

  /**
   * Offers the matching entries to {@code sample}, and returns the size of all entries. Reads no
   * values, and assumes that the entries of a file compress equally well.
   */
  private double sample(
      UndoFile file, int source, Predicate<Retired> filter, VersionSample sample) {
    long plain = plainBytes.computeIfAbsent(file, any -> scan(file, (entry, bytes) -> {}));
    double ratio = Math.min(1, (double) file.fileBytes() / plain);
    scan(
        file,
        (entry, bytes) -> {
          if (filter.test(entry)) {
            sample.add(entry.kv(), entry.until(), source, bytes * ratio);
          }
        });
    return plain * ratio;
  }

  /** Visits each entry with its size before compression; returns the sum. */
  private long scan(UndoFile file, ObjLongConsumer<Retired> visitor) {
    long sum = 0;
    try (UndoFile.Cursor cursor = file.new Cursor(Bytes.EMPTY)) {
      for (Retired entry = cursor.next(); entry != null; entry = cursor.next()) {
        directory.onProgress.run();
        long bytes = (long) ENTRY_BYTES + entry.key().size() + entry.valueBytes();
        visitor.accept(entry, bytes);
        sum += bytes;
      }
    }
    return sum;
  }

  /** Merges neighbors of at most {@code bytesMax} together; returns whether it got to the end. */
  private boolean merge(long bytesMax) throws IOException {
    List<UndoFile> all = directory.files();
    int merges = 0;
    for (int first = 0, end = 1; first < all.size() && merges < MERGES_MAX; first = end++) {
      while (end < all.size() && mayMerge(all.subList(first, end + 1), bytesMax)) {
        end++;
      }
      if (end - first > 1) {
        directory.rewrite(all.subList(first, end), entry -> false);
        merges++;
      }
    }
    return merges < MERGES_MAX;
  }

  private boolean mayMerge(List<UndoFile> parts, long bytesMax) {
    UndoSegment.Span before = parts.get(parts.size() - 2).span();
    UndoFile added = parts.get(parts.size() - 1);
    return parts.size() <= MERGED_FILES_MAX
        && before.to().equals(added.span().from())
        && before.excluded().equals(added.span().excluded())
        && before.hasLeases() == added.span().hasLeases()
        && Math.abs(added.written().last() - parts.get(0).written().first()) <= spanSecondsMax
        && parts.stream().mapToLong(UndoFile::fileBytes).sum() <= bytesMax;
  }
}
