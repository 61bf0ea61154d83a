package io.quorate.node.integrity;

import io.quorate.node.store.StoppedStore;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.DerivedTables;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Decides by two files beside a store whether its derived tables are rebuilt before it is used. So
 * an ordinary start reads no rows, and a rebuild that a crash has interrupted is repeated. Blocks.
 */
public final class Rebuild {
  private static final Logger LOG = FieldLogger.of(Rebuild.class);

  /** Exists until the derived tables are rebuilt. */
  private static final String REQUESTED = "rebuild";

  /**
   * Exists once the store was searched for keys that a compaction of an earlier release dropped.
   */
  private static final String SEARCHED = "keys-complete";

  private Rebuild() {}

  /** Requests, durably, that the next start rebuilds the derived tables in {@code storeDir}. */
  public static void request(Path storeDir) throws IOException {
    DurableFile.replace(storeDir.resolve(REQUESTED), new byte[0]);
  }

  /** Spares the store in {@code storeDir} the search for dropped keys, since it has none. */
  public static void markSearched(Path storeDir) throws IOException {
    if (Files.notExists(storeDir.resolve(SEARCHED))) {
      // Not synced: if it is lost, the search is repeated.
      Files.createFile(storeDir.resolve(SEARCHED));
    }
  }

  /**
   * Does what is due for the store {@code disk} in {@code storeDir}, which nothing else uses yet.
   * Damaged revisions end the work, and are left to the scrub.
   *
   * @param journalDir the log of the store
   * @return whether a rebuild was requested
   */
  public static boolean runIfDue(Path storeDir, Path journalDir, LmdbStore disk)
      throws IOException {
    boolean requested = Files.exists(storeDir.resolve(REQUESTED));
    boolean searched = Files.exists(storeDir.resolve(SEARCHED));
    try {
      if (requested) {
        LOG.warn("rebuilding the tables derived from the revisions");
        LOG.atWarn().addKeyValue("rows", DerivedTables.rebuild(disk)).log("rebuilt the tables");
      }
      if (!searched && DerivedTables.hasDroppedKeys(disk)) {
        // Entries that were applied without these keys must have the same effect again.
        StoppedStore.catchUp(disk, journalDir);
        DerivedTables.restoreDroppedKeys(
            disk,
            key -> LOG.atWarn().addKeyValue("key", key).log("restored a key from its revision"));
      }
    } catch (RuntimeException e) {
      String corruption = CorruptStoreException.reason(e);
      if (corruption == null) {
        throw e;
      }
      LOG.atError().addKeyValue("finding", corruption).log("cannot rebuild from the revisions");
    }
    markSearched(storeDir);
    if (requested) {
      DurableFile.remove(storeDir.resolve(REQUESTED));
    }
    return requested;
  }
}
