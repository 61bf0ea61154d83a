package io.quorate.node.datadir;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.file.Path;

/** What the store of a restored member is made from, such as a snapshot. */
public interface StoreSource {
  /** Receives the progress. */
  interface Progress {
    /** Called when {@code bytes} of {@code total} bytes have been copied. */
    void copied(long bytes, long total);
  }

  /** Where the pages of a written store come from. */
  enum Pages {
    /** They were built from rows, and hold nothing else. */
    BUILT,
    /** They were copied, with whatever a compaction has left in their free space. */
    COPIED,
    /** They were copied, and later revisions were then removed from them. */
    REWOUND,
    /** They were copied for a salvage, and may be damaged. */
    UNCHECKED
  }

  /** An open source. */
  interface Opened extends AutoCloseable {
    /**
     * Writes the store to {@code dir}, which is empty. Blocks.
     *
     * @return the digest of the source, which is the same for all members of the new cluster
     * @throws io.quorate.storage.lmdb.BadSnapshotException if the source is damaged
     * @throws IOException if the store cannot be written
     */
    Bytes writeTo(Path dir, Progress progress) throws IOException;

    /** Those of the store that {@link #writeTo} has written. */
    default Pages pages() {
      return Pages.COPIED;
    }

    @Override
    void close() throws IOException;
  }

  /** The file or directory. */
  Path path();

  /** The size of the store if that is known before the source is opened, or else 0. */
  default long knownBytes() throws IOException {
    return 0;
  }

  /**
   * Opens the source, and checks all that takes little time.
   *
   * @throws io.quorate.storage.lmdb.BadSnapshotException if it is no valid source; the message is
   *     one line for the user
   */
  Opened open(Progress progress) throws IOException;
}
