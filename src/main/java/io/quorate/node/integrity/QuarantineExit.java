package io.quorate.node.integrity;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.QuarantinedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * A way out of a quarantine that needs no other member, for {@code utl repair} and {@code
 * --force-new-cluster}. None of them deletes a store that holds data. Blocks.
 */
public enum QuarantineExit {
  /** The kept store has intact revisions. */
  TAKE_BACK("lift the quarantine: the revisions of the quarantined store are intact"),
  /** The log has all entries. */
  REPLAY("lift the quarantine: the next start rebuilds the store from the log"),
  /** The kept store has damaged rows, but the others can be read. The last resort. */
  SALVAGE(
      "lift the quarantine: the quarantined store is damaged, but its other rows are"
          + " readable");

  private static final Logger LOG = FieldLogger.of(QuarantineExit.class);

  private final String step;

  QuarantineExit(String step) {
    this.step = step;
  }

  /** The best way out for the store in {@code storeDir}; empty if there is none. */
  public static Optional<QuarantineExit> find(Path storeDir, LogFiles log) throws IOException {
    Path kept = QuarantinedStore.find(storeDir);
    StoreVerifier.Kind damage =
        StoreVerifier.verify(kept, InitialStore.MAP_BYTES)
            .map(StoreVerifier.Damage::kind)
            .orElse(null);
    boolean usable = damage != StoreVerifier.Kind.CRASH && continues(log, kept);
    if (usable && damage != StoreVerifier.Kind.ROWS) {
      return Optional.of(TAKE_BACK);
    }
    if (isWhole(log)) {
      return Optional.of(REPLAY);
    }
    return usable ? Optional.of(SALVAGE) : Optional.empty();
  }

  /**
   * Makes sure that a member which continues alone has a store of its own in {@code storeDir}.
   *
   * @param founders the members with which the log begins
   * @throws IllegalStateException if it is in a quarantine without a way out
   */
  public static void force(Path storeDir, Path journalDir, List<ClusterMember> founders)
      throws IOException {
    if (Quarantine.resume(storeDir) != null) {
      QuarantineExit exit =
          find(storeDir, LogFiles.open(journalDir))
              .orElseThrow(() ->
                  new IllegalStateException(
                      "--force-new-cluster needs a store that can be read, or a log with all"
                          + " writes: choose another member, or restore a snapshot"));
      LOG.atWarn().addKeyValue("step", exit.step()).log("leaving the quarantine");
      exit.take(storeDir);
    }
    if (!LmdbStore.exists(storeDir) && isWhole(LogFiles.open(journalDir))) {
      try (LmdbStore disk = new LmdbStore(storeDir, InitialStore.MAP_BYTES)) {
        if (disk.meta() == null) {
          InitialStore.bootstrap(disk, founders);
        }
      }
    }
  }

  /** Whether the log has every entry since the bootstrap of a cluster that was not restored. */
  public static boolean isWhole(LogFiles log) throws IOException {
    return log.firstIndex() == RaftRecovery.BOOTSTRAP_INDEX + 1
        && log.content(0).termAt(RaftRecovery.BOOTSTRAP_INDEX) == InitialStore.BOOTSTRAP_TERM;
  }

  /** What {@link #take} does, in one line. */
  public String step() {
    return step;
  }

  /** Ends the quarantine of the store in {@code storeDir}, which is not open. */
  public void take(Path storeDir) throws IOException {
    QuarantinedStore.keep(storeDir);
    if (this == REPLAY) {
      LmdbStore.discard(storeDir);
    } else {
      Rebuild.request(storeDir);
      QuarantinedStore.takeBack(storeDir);
    }
    Quarantine.end(storeDir);
  }

  /** Whether {@code log} continues the store. Earlier releases kept only an empty one. */
  private static boolean continues(LogFiles log, Path store) throws IOException {
    long applied = appliedIndex(store);
    return applied > 0 && log.firstIndex() <= applied + 1;
  }

  /** The applied index of a store; 0 if it has none, or cannot be opened. */
  static long appliedIndex(Path store) throws IOException {
    try (LmdbStore disk = new LmdbStore(store, InitialStore.MAP_BYTES)) {
      StoreMeta meta = disk.meta();
      return meta == null ? 0 : meta.appliedIndex();
    } catch (RuntimeException e) {
      if (CorruptStoreException.reason(e) == null) {
        throw e;
      }
      return 0;
    }
  }
}
