package io.quorate.tools.offline;

import io.quorate.base.Membership;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.integrity.Quarantine;
import io.quorate.node.integrity.StoreVerifier;
import io.quorate.node.store.InitialStore;
import io.quorate.storage.journal.CorruptJournalException;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state of the log and the store of a stopped member. All records and rows are read. The log
 * does not change, and the store only as much as by a start.
 *
 * @param log the log; null if it is damaged
 * @param logDamage what is damaged in the log; null if nothing is
 * @param store the store; null if more than its derived tables is damaged
 * @param storeDamage what is damaged in the store, in one line; empty if nothing is
 * @param hasDamagedRows whether rows cannot be read, but the store did not crash its reader
 * @param quarantined whether the store waits for a snapshot
 */
record Diagnosis(
    @Nullable LogFiles log,
    @Nullable CorruptJournalException logDamage,
    @Nullable StoreFacts store,
    String storeDamage,
    boolean hasDamagedRows,
    boolean quarantined) {
  /**
   * What an intact store says of itself.
   *
   * @param meta its last checkpoint
   * @param origin whether the log must contain that
   */
  record StoreFacts(StoreMeta meta, RaftRecovery.Origin origin) {
    RaftRecovery.StoreState state() {
      return new RaftRecovery.StoreState(
          origin, new SnapshotMeta(meta.appliedIndex(), meta.appliedTerm(), meta.membership()));
    }
  }

  /** Examines {@code files}. Blocks until everything is read. */
  static Diagnosis of(MemberFiles files) throws IOException, DataDirException {
    LogFiles log = null;
    CorruptJournalException logDamage = null;
    try {
      log = LogFiles.open(files.log());
    } catch (CorruptJournalException e) {
      logDamage = e;
    }
    Path dir = files.store();
    Quarantine quarantine = Quarantine.read(dir);
    if (quarantine != null && !Quarantine.isReplaced(dir)) {
      return new Diagnosis(
          log, logDamage, null, "it is in quarantine: " + quarantine.reason(), false, true);
    }
    StoreVerifier.Damage damage = StoreVerifier.verify(dir, InitialStore.MAP_BYTES).orElse(null);
    if (damage != null && damage.kind() != StoreVerifier.Kind.DERIVED) {
      boolean isOfRows = damage.kind() == StoreVerifier.Kind.ROWS;
      return new Diagnosis(log, logDamage, null, damage.what(), isOfRows, false);
    }
    StoreFacts store = facts(dir);
    String unread = store == null ? "it has no checkpoint" : "";
    return new Diagnosis(
        log, logDamage, store, damage == null ? unread : damage.what(), false, false);
  }

  /** The facts of the store in {@code dir}; null if it has no checkpoint. */
  static @Nullable StoreFacts facts(Path dir) throws IOException {
    try (LmdbStore store = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      StoreMeta meta = store.meta();
      return meta == null
          ? null
          : new StoreFacts(
              meta,
              store.isJustInstalled()
                  ? RaftRecovery.Origin.INSTALLED
                  : RaftRecovery.Origin.APPLIED);
    }
  }

  /** Why log and store do not belong together; empty if they do, or one of them is damaged. */
  String contradiction() throws IOException {
    if (log == null || store == null) {
      return "";
    }
    try {
      RaftRecovery.resetIfNeeded(log.content(store.meta().appliedIndex()), store.state());
      return "";
    } catch (IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** What the next start replaces the log by, since the store is ahead; null if it stays. */
  @Nullable LogContent reset() throws IOException {
    return log == null || store == null || !contradiction().isEmpty()
        ? null
        : RaftRecovery.resetIfNeeded(log.content(store.meta().appliedIndex()), store.state());
  }

  /** Tries the entries that the store lacks; null if there are none, or anything is damaged. */
  @Nullable ReplayDryRun replay(MemberFiles files) throws IOException, DataDirException {
    if (log == null || store == null || !storeDamage.isEmpty() || !contradiction().isEmpty()) {
      return null;
    }
    long applied = store.meta().appliedIndex();
    LogContent content = log.content(applied);
    boolean continues =
        RaftRecovery.resetIfNeeded(content, store.state()) == null
            && log.firstIndex() <= applied + 1;
    return continues && content.lastIndex() > applied ? ReplayDryRun.of(files) : null;
  }

  /** Whether the member {@code id} is the only one, as far as the intact parts say. */
  boolean isSole(long id, MemberFiles files) throws IOException, DataDirException {
    if (store != null) {
      return isSole(id, store.meta().membership());
    }
    if (log != null) {
      LogContent content = log.content(0);
      if (content.members() != null) {
        return isSole(id, content.members());
      }
    }
    return files.owner().initialMembers().stream().allMatch(member -> member.id() == id);
  }

  private static boolean isSole(long id, Membership members) {
    return members.learners().isEmpty()
        && members.outgoing().isEmpty()
        && members.voters().stream().allMatch(voter -> voter == id);
  }
}
