package io.quorate.node.raft;

import io.quorate.core.raft.ConfChange;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.RaftRecovery;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log with which the core of a starting member begins. The recovered log may have to be reset
 * first, so that it fits the store. A member that continues its cluster alone then adds an entry.
 * Each of these writes must be durable before the next step. Used by the RaftActor's thread.
 */
final class InitialLog {
  private static final Logger LOG = LoggerFactory.getLogger(InitialLog.class);

  private final RaftRecovery.StoreState store;
  private final Optional<ConfChange> forced;
  private final LogWriter journal;
  private @Nullable LogContent writing;
  private long forcedIndex;

  /**
   * @param forced makes this member the sole one, if its cluster is lost
   */
  InitialLog(RaftRecovery.StoreState store, Optional<ConfChange> forced, LogWriter journal) {
    this.store = store;
    this.forced = forced;
    this.journal = journal;
  }

  /**
   * Takes the recovered log. Returns the one to begin with, or null while a write is under way.
   *
   * @throws IllegalStateException if the log does not fit the store
   */
  @Nullable LogContent recovered(LogContent log) {
    LogContent reset = RaftRecovery.resetIfNeeded(log, store);
    if (reset == null) {
      return force(log);
    }
    writing = reset;
    journal.reset(reset.hardState(), store.meta());
    return null;
  }

  /** A write is durable. Returns the log to begin with, or null if there is more to write. */
  @Nullable LogContent persisted() {
    LogContent log = writing;
    writing = null;
    return log == null ? null : force(log);
  }

  /** The index of the entry that makes this member the sole one; 0 if there is none. */
  long forcedIndex() {
    return forcedIndex;
  }

  private @Nullable LogContent force(LogContent log) {
    if (forced.isEmpty() || forcedIndex != 0) {
      return log;
    }
    LogContent alone = RaftRecovery.forceNewCluster(log, store, forced.get());
    LOG.atWarn()
        .addKeyValue("commit-index", alone.lastIndex())
        .log("forcing a new cluster with this member alone");
    forcedIndex = alone.lastIndex();
    writing = alone;
    journal.appendLast(alone);
    return null;
  }
}
