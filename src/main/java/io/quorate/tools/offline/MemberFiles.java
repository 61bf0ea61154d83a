package io.quorate.tools.offline;

import io.quorate.base.Heap;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.integrity.Quarantine;
import io.quorate.node.store.InitialStore;
import io.quorate.node.store.StoppedStore;
import io.quorate.node.undo.SecretErasure;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.Volume;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.journal.StoppedLog;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The data directory of a stopped member, locked so that it does not start meanwhile. Not
 * thread-safe; blocks.
 */
public final class MemberFiles implements AutoCloseable {
  /** How much of the log a defragmentation holds in the heap. */
  private static final long UNAPPLIED_BYTES_MAX = Heap.MAX_BYTES / 4;

  private final DataDir dir;

  private MemberFiles(DataDir dir) {
    this.dir = dir;
  }

  /**
   * Opens {@code root}.
   *
   * @throws DataDirException with one line if there is no member, or it is running
   */
  public static MemberFiles open(Path root) throws DataDirException {
    if (!DataDirLayout.isInitialized(root)) {
      DataDir.refuseEtcd(root);
      throw new DataDirException(
          "stat "
              + root.resolve(DataDirLayout.MEMBER).resolve(DataDirLayout.IDENTITY)
              + ": no such file or directory");
    }
    return new MemberFiles(DataDir.open(root));
  }

  /** The member that the directory belongs to. */
  public DataDir.Owner owner() throws DataDirException {
    return dir.owner().orElseThrow();
  }

  /** The directory of the log. */
  public Path log() throws IOException, DataDirException {
    return dir.journal(Optional.empty());
  }

  /** The directory of the store. */
  public Path store() throws IOException {
    return dir.store();
  }

  /** The file of the store, which has the format of a snapshot without its digest. */
  public Path storeFile() throws IOException {
    return LmdbStore.file(dir.store());
  }

  /**
   * Opens a store with every entry of the log. Those that the member does not know to be committed
   * may have been acknowledged, but may also be replaced if it returns to its cluster. So they are
   * applied to a copy of its store.
   *
   * @param scratch an empty directory for that copy
   * @throws DataDirException with one line if the log or the store is damaged, or if they do not
   *     belong together
   */
  public StoppedStore openWithWholeLog(Path scratch) throws DataDirException {
    try {
      if (Quarantine.isIn(dir.store())) {
        throw new IOException(
            "the store is damaged, and is waiting for a snapshot from another member");
      }
      long last = lastEntryToApply();
      long committed;
      try (StoppedStore own = StoppedStore.open(dir.store())) {
        if (last > own.appliedIndex()) {
          own.catchUp(log());
        }
        committed = own.appliedIndex();
      }
      return last > committed ? openCopyWithWholeLog(scratch) : StoppedStore.open(dir.store());
    } catch (IOException e) {
      throw new DataDirException(
          "cannot read data directory " + dir.root() + ": " + e.getMessage());
    }
  }

  private StoppedStore openCopyWithWholeLog(Path scratch) throws IOException, DataDirException {
    try {
      Volume.of(scratch).checkRoom(Files.size(storeFile()));
      Files.copy(storeFile(), LmdbStore.createFirst(scratch));
    } catch (IOException e) {
      throw new DataDirException(
          "cannot copy the store to " + scratch + ": " + FileErrors.reason(e));
    }
    StoppedStore copy = StoppedStore.open(scratch);
    try {
      copy.applyWholeLog(log());
      return copy;
    } catch (IOException | DataDirException | RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  /** The last entry of the log, which must continue the store; 0 if a snapshot has replaced it. */
  private long lastEntryToApply() throws IOException, DataDirException {
    LogFiles log = LogFiles.open(log());
    Diagnosis.StoreFacts store = Diagnosis.facts(store());
    if (store == null) {
      throw new IOException("store " + store() + " is empty");
    }
    Diagnosis diagnosis = new Diagnosis(log, null, store, "", false, false);
    String contradiction = diagnosis.contradiction();
    if (!contradiction.isEmpty()) {
      throw new IOException(contradiction);
    }
    if (diagnosis.reset() != null) {
      return 0;
    }
    long applied = store.meta().appliedIndex();
    if (log.firstIndex() > applied + 1) {
      throw new IOException(
          "journal begins at %d, but the store ends at entry %d"
              .formatted(log.firstIndex(), applied));
    }
    return log.content(applied).lastIndex();
  }

  /** Why {@link #storeFile} may lack writes of this member, in one line. Changes nothing. */
  public Optional<String> missingInStoreFile() throws IOException {
    if (Quarantine.isIn(store())) {
      return Optional.of("the store is damaged, and is waiting for a snapshot from another member");
    }
    long applied;
    try (SnapshotFile file = SnapshotFile.open(storeFile())) {
      file.checkFormat();
      applied = file.read((meta, disk) -> meta.appliedIndex());
    }
    String ends = "the store ends at entry " + applied;
    try {
      long last = dir.hasJournal() ? LogFiles.open(log()).content(0).lastIndex() : 0;
      return Math.max(last, RaftRecovery.BOOTSTRAP_INDEX) == applied
          ? Optional.empty()
          : Optional.of(ends + ", and the log at " + last + ": later writes are omitted");
    } catch (IOException | DataDirException e) {
      return Optional.of(ends + ", and later writes are unknown: " + e.getMessage());
    }
  }

  /**
   * The sizes of the store.
   *
   * @param before before the defragmentation, in bytes
   * @param after after it
   * @param erasedValues how many values it has erased from the undo history
   */
  public record Defragmented(long before, long after, long erasedValues) {}

  /**
   * Copies the store into a file without free pages, which replaces it atomically. Erases compacted
   * values as a running member does. If a compaction is unfinished, it only frees the space, and
   * then fails.
   */
  public Defragmented defragment() throws IOException, DataDirException {
    long before;
    long after;
    StoreMeta meta;
    long removedTo;
    try (LmdbStore store = new LmdbStore(dir.store(), InitialStore.MAP_BYTES)) {
      before = store.fileBytes();
      // A stopped member writes nothing else, so the copy may take the reserve.
      long needed = store.copyBytes();
      long free = Volume.of(dir.store()).freeBytes();
      if (needed > free) {
        throw new DiskFullException(dir.store(), needed, free);
      }
      store.finishDefragmentation(store.beginDefragmentation().run());
      after = store.fileBytes();
      meta = store.meta();
      removedTo = store.compactionProgress().finished();
    } catch (RuntimeException e) {
      // The store reports a full disk and damaged pages like this.
      throw new IOException(e.getMessage(), e);
    }
    // Only the member, which has its flags, can copy a compaction to the undo history.
    if (meta != null && (removedTo < meta.compacted() || logCompactsFurther(meta))) {
      throw new IOException(
          "the store is defragmented, but still has deleted values: a compaction is unfinished;"
              + " start the member, and defragment it again");
    }
    return new Defragmented(before, after, meta == null || meta.compacted() <= 0 ? 0 : erase(meta));
  }

  /** Whether an entry that the store lacks is a later compaction. */
  private boolean logCompactsFurther(StoreMeta store) throws IOException, DataDirException {
    if (!dir.hasJournal()) {
      return false;
    }
    try {
      if (lastEntryToApply() == 0) {
        throw new IOException("a snapshot has replaced it, and the member has not started since");
      }
      try (StoppedLog log = StoppedLog.open(log())) {
        for (long next = store.appliedIndex() + 1; next <= log.lastIndex(); ) {
          List<LogEntry> entries = log.read(next, log.lastIndex(), UNAPPLIED_BYTES_MAX);
          if (entries.stream().anyMatch(entry -> compactsBeyond(entry, store.compacted()))) {
            return true;
          }
          next = entries.getLast().index() + 1;
        }
        return false;
      }
    } catch (IOException e) {
      throw logRemains(e);
    }
  }

  private static boolean compactsBeyond(LogEntry entry, long revision) {
    return entry.kind() != LogEntry.Kind.CONF_CHANGE
        && !entry.data().isEmpty()
        && CommandCodec.decode(entry.data()).command()
            instanceof StateMachineCommand.Compact compaction
        && compaction.revision() > revision;
  }

  /** Erases the other copies of compacted values; returns how many the undo history had. */
  private long erase(StoreMeta meta) throws IOException, DataDirException {
    long erased;
    try (LmdbStore store = new LmdbStore(dir.store(), InitialStore.MAP_BYTES)) {
      erased = SecretErasure.run(dir.store(), owner().identity().clusterId(), store);
      dir.deleteEtcdFiles();
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
    if (dir.hasJournal()) {
      try (StoppedLog log = StoppedLog.open(log())) {
        log.eraseTo(meta.appliedIndex(), meta.appliedTerm(), UNAPPLIED_BYTES_MAX);
      } catch (IOException e) {
        throw logRemains(e);
      }
    }
    return erased;
  }

  private static IOException logRemains(IOException why) {
    return new IOException(
        "the store is defragmented, but the Raft log still has deleted values: "
            + FileErrors.reason(why),
        why);
  }

  /** Makes the next start continue the cluster alone; returns the file that says so. */
  public Path requestForceNew() throws IOException, DataDirException {
    if (!dir.hasJournal() && !Quarantine.isIn(store())) {
      // Fails unless the store can start without a log.
      lastEntryToApply();
    }
    return dir.requestForceNew();
  }

  /** Makes the next start of a sole member begin a timeline, above all lost revisions. */
  void requestForkAfterRepair() throws IOException {
    dir.requestForkAfterRepair();
  }

  @Override
  public void close() {
    dir.close();
  }
}
