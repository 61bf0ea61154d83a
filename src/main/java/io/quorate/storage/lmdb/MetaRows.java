package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows of {@link SystemTable#META}, which describe the store. Stateless. */
public final class MetaRows {
  static final Bytes STATE = Bytes.utf8("state");
  static final Bytes DISK_BYTES = Bytes.utf8("disk-bytes");
  static final Bytes INSTALLED = Bytes.utf8("installed");
  static final Bytes COMPACTION = Bytes.utf8("compaction");
  static final Bytes KEY_COUNT = Bytes.utf8("key-count");

  private MetaRows() {}

  /**
   * The metadata of a view.
   *
   * @param meta that of its checkpoint
   * @param compactionFinished the revision up to which compaction has removed all obsolete rows, or
   *     {@link KvStore#NEVER_COMPACTED}
   * @param unfinished whether the checkpoint is in the middle of an entry. It then has rows above
   *     its revision, and its keys of leases include their changes
   */
  public record DiskState(StoreMeta meta, long compactionFinished, boolean unfinished) {}

  /** The metadata of {@code view}; null if nothing was ever written. */
  public static @Nullable DiskState stateOf(DiskView view) {
    Map<Bytes, Bytes> rows = new TreeMap<>();
    view.scan(SystemTable.META, Bytes.EMPTY, (key, value) -> rows.put(key, value) == null);
    Bytes state = rows.get(STATE);
    Bytes progress = rows.get(COMPACTION);
    long finished =
        progress == null ? KvStore.NEVER_COMPACTED : CompactionProgress.decode(progress).finished();
    return state == null
        ? null
        : new DiskState(StoreMeta.decode(state), finished, StoreMeta.isUnfinished(state));
  }

  /** Whether rows of {@code view} may be compressed. Once true, it stays true for all copies. */
  public static boolean allowCompression(DiskView view) {
    return view.get(SystemTable.META, STATE).filter(StoreMeta::allowsCompression).isPresent();
  }

  /** What the rows of {@code view} count against the quota, in bytes. */
  public static long diskBytes(DiskView view) {
    return view.get(SystemTable.META, DISK_BYTES).map(row -> row.longAt(0)).orElse(0L);
  }

  static StoreImport.TableRow installedMark(long index) {
    return new StoreImport.TableRow(INSTALLED, Bytes.ofLong(index));
  }

  static CompactionProgress compactionProgress(DiskView view) {
    return view.get(SystemTable.META, COMPACTION)
        .map(CompactionProgress::decode)
        .orElse(CompactionProgress.NONE);
  }

  /**
   * The first write whose superseded row a compaction may have left. An unfinished compaction may
   * have removed those of later writes, too.
   */
  public static Revision firstUncompacted(DiskView view) {
    CompactionProgress progress = compactionProgress(view);
    return Revision.firstOf(Math.max(KvStore.FIRST_REVISION, progress.cursor().main()) + 1);
  }
}
