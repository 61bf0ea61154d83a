package io.quorate.storage.journal;

import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import io.quorate.core.raft.LogSource;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RaftLog;
import io.quorate.core.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the Raft core of a starting member from its log and its store. */
public final class RaftRecovery {
  /**
   * The index of the entry that bootstraps a group. No log contains it; every store begins after
   * it.
   */
  public static final long BOOTSTRAP_INDEX = 1;

  /** The origin of the store that a starting member finds. */
  public enum Origin {
    /** The member applied its log to it. */
    APPLIED,
    /** A snapshot was installed, which may be ahead of the log. */
    INSTALLED,
    /** The store was damaged and removed, but the log is whole. */
    QUARANTINED
  }

  /**
   * The state of the store at the start.
   *
   * @param origin its origin
   * @param meta its last applied entry, and the membership at that entry
   */
  public record StoreState(Origin origin, SnapshotMeta meta) {
    /** The applied index, as {@link LogRecovery} expects it. */
    public long appliedIndex() {
      return origin == Origin.QUARANTINED ? LogRecovery.AS_COMMITTED : meta.index();
    }
  }

  private RaftRecovery() {}

  /**
   * Creates the core of a member whose log fits its store.
   *
   * @param content the recovered log, see {@link #resetIfNeeded}
   * @param source reads older entries
   * @param tailBytesMax the most bytes of entries that the core keeps in memory
   */
  public static RaftCore newCore(
      RaftConfig config,
      LogContent content,
      StoreState store,
      LogSource source,
      long tailBytesMax,
      SeededRandom random) {
    RaftLog log = new RaftLog(source, tailBytesMax);
    log.base(content.before());
    log.replay(content.entries());
    Membership known = content.members();
    boolean awaitsRepair = store.origin() == Origin.QUARANTINED && known != null;
    RaftCore raft =
        new RaftCore(
            config,
            log,
            committed(content, log.last()),
            awaitsRepair && known != null ? known : store.meta().membership(),
            awaitsRepair ? content.prevIndex() : store.meta().index(),
            random);
    if (awaitsRepair) {
      raft.awaitRepair();
    }
    return raft;
  }

  /** Whether the log holds only the bootstrap entry. */
  public static boolean hasOnlyBootstrapEntry(RaftCore raft) {
    return raft.log().last() == RaftRecovery.BOOTSTRAP_INDEX;
  }

  /**
   * Whether this member, which has just recovered, may have lost its disk: its log looks as if it
   * had never taken part in consensus. If it knows a later term than that of the bootstrap entry,
   * it was found not to be wiped before. The log of a member that joins is empty.
   */
  public static boolean mayBeWiped(RaftCore raft) {
    boolean joins = raft.log().last() == 0;
    return raft.term() == raft.log().lastTerm()
        && (joins || (hasOnlyBootstrapEntry(raft) && raft.membership().voters().size() > 1));
  }

  /**
   * The hard state, with the highest index that is known to be committed. A membership is recorded
   * only once it is applied, so the entry that set it is committed. Without this rule, a member
   * that the last entry of its log made the sole voter would wait for the votes of removed members.
   */
  private static HardState committed(LogContent content, long last) {
    HardState hard = content.hardState();
    long noted = Math.min(content.membersIndex(), last);
    return new HardState(hard.term(), hard.vote(), Math.max(hard.commit(), noted));
  }

  /**
   * The log of a member that continues its cluster alone: with one more entry, which is {@code
   * change}, in a new term. All entries count as committed. One that the leader has committed may
   * be among those that this member does not know to be committed, so none is dropped.
   *
   * @param change makes this member the sole one
   * @throws IllegalStateException if the store is damaged: no other member could repair it
   */
  public static LogContent forceNewCluster(LogContent log, StoreState store, ConfChange change) {
    if (store.origin() == Origin.QUARANTINED) {
      throw new IllegalStateException("--force-new-cluster needs a store that is not damaged");
    }
    long term = log.hardState().term() + 1;
    long index = log.lastIndex() + 1;
    List<LogEntry> entries = new ArrayList<>(log.entries());
    entries.add(new LogEntry(term, index, LogEntry.Kind.CONF_CHANGE, change.encode()));
    return new LogContent(
        new HardState(term, HardState.NOBODY, index),
        log.before(),
        entries,
        log.members(),
        log.membersIndex());
  }

  /**
   * The log that must replace the recovered one before the member starts, or null if that one fits.
   * A new group needs it, and so does a member that crashed after it had installed a snapshot and
   * before it reset its log.
   *
   * @throws LogMismatchException if the journal ends before the store or begins after it, or has
   *     another entry at the store's applied index: one of the two belongs to another member
   */
  public static @Nullable LogContent resetIfNeeded(LogContent log, StoreState store) {
    long last = log.lastIndex();
    long applied = store.meta().index();
    long logged = log.termAt(applied);
    if (store.origin() != Origin.QUARANTINED && applied < log.before().prevIndex()) {
      throw new LogMismatchException(
          "journal begins at %d, but the store ends at entry %d"
              .formatted(log.before().prevIndex() + 1, applied));
    }
    boolean other = store.origin() == Origin.INSTALLED && logged != store.meta().term();
    if (store.origin() == Origin.APPLIED && logged != 0 && logged != store.meta().term()) {
      throw new LogMismatchException(
          "journal holds entry %d of term %d, but the store has term %d"
              .formatted(applied, logged, store.meta().term()));
    }
    if (last >= applied && !other) {
      return null;
    }
    boolean bootstrapped = last == 0 && applied == BOOTSTRAP_INDEX;
    if (!bootstrapped && store.origin() != Origin.INSTALLED) {
      throw new LogMismatchException(
          "journal ends at " + last + ", but the store holds entry " + applied);
    }
    HardState known = log.hardState();
    long appliedTerm = store.meta().term();
    HardState hard =
        known.term() >= appliedTerm
            ? new HardState(known.term(), known.vote(), applied)
            : new HardState(appliedTerm, HardState.NOBODY, applied);
    return new LogContent(
        hard, LogOutline.of(applied, appliedTerm), List.of(), store.meta().membership(), applied);
  }
}
