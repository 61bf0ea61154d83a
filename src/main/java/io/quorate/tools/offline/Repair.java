package io.quorate.tools.offline;

import io.quorate.base.Plural;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.integrity.QuarantineExit;
import io.quorate.node.integrity.Rebuild;
import io.quorate.node.integrity.StoreVerifier;
import io.quorate.node.integrity.SuspectMark;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.DurableFile;
import io.quorate.storage.journal.CorruptJournalException;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.journal.LogTruncation;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What makes a damaged member start again. It is planned first, and nothing has changed until
 * {@link #execute}. What is removed from log or store is kept in {@code member/repaired}, except
 * for compacted rows.
 *
 * <p>A member of a cluster gets what it lacks from the others: it must not forget entries that it
 * has acknowledged. Only a sole member is repaired from its own files, and a member in quarantine,
 * which may have nobody else to ask. Not thread-safe; blocks.
 */
public final class Repair {
  /** Holds what repairs have removed, beside log and store. */
  private static final String ASIDE = "repaired";

  private interface Action {
    void run() throws IOException;
  }

  private final List<String> steps = new ArrayList<>();
  private final List<Action> actions = new ArrayList<>();
  private final MemberFiles files;
  private final Path aside;
  private boolean setsAside;

  private Repair(MemberFiles files) throws IOException {
    this.files = files;
    this.aside = files.store().resolveSibling(ASIDE);
  }

  /**
   * Examines {@code files}, and plans their repair.
   *
   * @throws DataDirException if they cannot be repaired, with what to do instead, in one line
   */
  public static Repair plan(MemberFiles files) throws IOException, DataDirException {
    Repair repair = new Repair(files);
    Diagnosis diagnosis = Diagnosis.of(files);
    String contradiction = diagnosis.contradiction();
    if (!contradiction.isEmpty()) {
      throw cannot(contradiction + "; restore a snapshot");
    }
    ReplayDryRun replay = diagnosis.replay(files);
    if (replay != null && replay.failed()) {
      throw cannot(
          replay.line()
              + "; the files are intact: raise QUORATE_HEAP, upgrade, or restore a backup");
    }
    boolean isSole = diagnosis.isSole(files.owner().identity().memberId(), files);
    CorruptJournalException logDamage = diagnosis.logDamage();
    if (logDamage != null) {
      repair.planLog(logDamage, diagnosis, isSole);
    }
    if (diagnosis.quarantined()) {
      repair.planQuarantine(Objects.requireNonNull(diagnosis.log()), diagnosis.storeDamage());
    } else if (diagnosis.store() == null) {
      repair.planStore(diagnosis, isSole);
    } else if (!diagnosis.storeDamage().isEmpty()) {
      Path log = files.log();
      repair.plan(
          "rebuild the keys from their revisions: nothing is lost", () -> repair.rebuild(log));
    }
    if (repair.setsAside && Files.exists(repair.aside)) {
      throw cannot(
          repair.aside + " contains files removed by an earlier repair; move it away first");
    }
    return repair;
  }

  private static DataDirException cannot(String why) {
    return new DataDirException("cannot repair: " + why);
  }

  /** What {@link #execute} does, one line each; empty if nothing is damaged. */
  public List<String> steps() {
    return List.copyOf(steps);
  }

  /** Does all steps. */
  public void execute() throws IOException {
    for (Action action : actions) {
      action.run();
    }
  }

  private void plan(String step, Action action) {
    steps.add(step);
    actions.add(action);
  }

  private void planLog(CorruptJournalException damage, Diagnosis diagnosis, boolean isSole)
      throws IOException, DataDirException {
    if (!isSole) {
      throw cannot(
          damage.getMessage()
              + "; the other members have its entries: start this one with --replace-lost-member");
    }
    Diagnosis.StoreFacts store = diagnosis.store();
    if (store == null) {
      throw cannot(damage.getMessage() + "; the store is damaged, too: restore a snapshot");
    }
    setsAside = true;
    // First, since nothing tells afterwards that writes were lost.
    plan(
        "skip revisions at the next start, so that those of lost writes are not used again",
        files::requestForkAfterRepair);
    LogTruncation cut = LogTruncation.at(damage);
    long applied = store.meta().appliedIndex();
    long last = lastIndexAfter(cut, applied);
    if (last >= applied) {
      plan(
          "truncate the log at offset %d of %s: all writes after entry %d are lost"
              .formatted(cut.offset(), cut.file(), last),
          () -> cut.execute(aside.resolve("journal")));
      return;
    }
    plan(
        "start a new log after entry %d, the last one in the store: all later writes are lost"
            .formatted(applied),
        () -> {
          try (LmdbStore disk = new LmdbStore(files.store(), InitialStore.MAP_BYTES)) {
            disk.detachFromLog();
          }
          LogTruncation.whole(damage.file().resolveSibling("")).execute(aside.resolve("journal"));
        });
  }

  /**
   * The last entry before {@code cut}; 0 if that part cannot be used alone, since what follows says
   * that earlier segments were deleted. Then a checkpoint contains its entries.
   */
  private static long lastIndexAfter(LogTruncation cut, long applied) throws IOException {
    try {
      return LogFiles.after(cut).content(applied).lastIndex();
    } catch (CorruptJournalException e) {
      return 0;
    }
  }

  private void planStore(Diagnosis diagnosis, boolean isSole) throws IOException, DataDirException {
    Path store = files.store();
    if (!isSole) {
      plan(
          "mark the store as damaged: the next start replaces it with a snapshot from"
              + " another member",
          () -> SuspectMark.write(store, diagnosis.storeDamage()));
      return;
    }
    DeadRows dead = diagnosis.hasDamagedRows() ? deadRows() : null;
    if (dead != null) {
      plan(
          "drop %s that a compaction has discarded: no key is lost"
              .formatted(Plural.of(dead.count(), "damaged row")),
          () -> drop(dead));
      return;
    }
    LogFiles log = diagnosis.log();
    if (log == null || !QuarantineExit.isWhole(log)) {
      throw cannot(
          "store is corrupt: "
              + store
              + ": "
              + diagnosis.storeDamage()
              + "; the log no longer has all writes: restore a snapshot");
    }
    setsAside = true;
    plan(
        "move the store to " + aside + ": the next start rebuilds it from the log",
        () -> {
          Files.createDirectories(aside);
          Files.move(store, aside.resolve("store"));
          DurableFile.syncName(store);
        });
  }

  private @Nullable DeadRows deadRows() throws IOException {
    try (LmdbStore disk = new LmdbStore(files.store(), InitialStore.MAP_BYTES)) {
      return DeadRows.find(disk).orElse(null);
    } catch (RuntimeException e) {
      if (!StoreVerifier.provesDamage(e)) {
        throw e;
      }
      return null;
    }
  }

  private void drop(DeadRows dead) throws IOException {
    try (LmdbStore disk = new LmdbStore(files.store(), InitialStore.MAP_BYTES)) {
      dead.drop(disk);
    }
    // The first verification has ended at the first damaged row.
    var other = StoreVerifier.verify(files.store(), InitialStore.MAP_BYTES).orElse(null);
    if (other != null) {
      throw new IOException("the store has more damage: " + other.what() + "; repair it again");
    }
  }

  private void planQuarantine(LogFiles log, String damage) throws IOException, DataDirException {
    Path store = files.store();
    QuarantineExit exit = QuarantineExit.find(store, log).orElse(null);
    if (exit == null || exit == QuarantineExit.SALVAGE) {
      String salvage = exit == null ? "" : ", or with --force-new-cluster to read the intact rows";
      throw cannot(
          "store is corrupt: %s: %s; start this member while another one is the leader%s"
                  .formatted(store, damage, salvage)
              + "; or restore a snapshot");
    }
    plan(exit.step(), () -> exit.take(store));
  }

  private void rebuild(Path log) throws IOException {
    Rebuild.request(files.store());
    try (LmdbStore disk = new LmdbStore(files.store(), InitialStore.MAP_BYTES)) {
      Rebuild.runIfDue(files.store(), log, disk);
    }
  }
}
