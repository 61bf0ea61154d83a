package io.quorate.storage.lmdb;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;

/**
 * The progress of the physical compaction.
 *
 * @param finished the revision of the last compaction whose rows are all removed
 * @param cursor the revision from which the next step scans
 */
public record CompactionProgress(long finished, Revision cursor) {
  static final CompactionProgress NONE = finishedAt(KvStore.NEVER_COMPACTED);

  /** The next compaction begins with {@code finished}, whose tombstones this one has kept. */
  static CompactionProgress finishedAt(long finished) {
    return new CompactionProgress(finished, Revision.firstOf(Math.max(0, finished)));
  }

  static CompactionProgress decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    return new CompactionProgress(in.getLong(), new Revision(in.getLong(), in.getInt()));
  }

  /** Whether a compaction may have removed rows. */
  public boolean hasBegun() {
    return !equals(NONE);
  }

  /** This progress, from the beginning of the cursor's transaction on. */
  CompactionProgress rewound() {
    return new CompactionProgress(finished, Revision.firstOf(cursor.main()));
  }

  Bytes encode() {
    return new ByteWriter(20)
        .putLong(finished)
        .putLong(cursor.main())
        .putInt(cursor.sub())
        .toBytes();
  }
}
