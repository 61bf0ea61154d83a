package io.quorate.node.store;

import io.quorate.core.auth.AuthState;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachine.Applied;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.NodeLimits;
import io.quorate.storage.journal.StoppedLog;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The store of a member that is stopped, for tools. One thread; blocks.
 *
 * <p>A member writes its store from time to time, and applies the rest of its log at its next
 * start. {@link #catchUp} does the same. It does not know the member's time-outs, so it raises a
 * short TTL to the minimum of the default ones. No lease gets less than its client asked for.
 */
public final class StoppedStore implements AutoCloseable {

  /** How much of the log is read at once, in bytes. */
  private static final long READ_BYTES = 4L << 20;

  /** The shortest TTL of members with default flags, in seconds. */
  private static final long TTL_SECONDS_MIN = LeaseLimits.of(10, 100).minTtlSeconds();

  private final LmdbStore disk;
  private final StateMachine machine;
  private long applyingIndex;

  private StoppedStore(LmdbStore disk, StoreMeta meta) {
    this.disk = disk;
    try (DiskView view = disk.openView()) {
      this.machine =
          new StateMachine(meta, view, disk.diskBytes(), TTL_SECONDS_MIN, WriteLimits.DEFAULT);
    }
  }

  /**
   * Opens the store in {@code dir}.
   *
   * @throws IOException if it cannot be read, or is none
   */
  public static StoppedStore open(Path dir) throws IOException {
    LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES);
    StoreMeta meta = disk.meta();
    if (meta == null) {
      disk.close();
      throw new IOException("store " + dir + " is empty");
    }
    return new StoppedStore(disk, meta);
  }

  /**
   * Applies the committed entries of the log in {@code journal} that the store does not contain.
   *
   * @throws IOException if the log is damaged, or another process uses it
   */
  public void catchUp(Path journal) throws IOException {
    applyLog(journal, log -> log.committedIndex(machine.membership()));
  }

  /**
   * Like {@link #catchUp(Path)}, but also applies the entries that may not be committed. Only for a
   * copy of the store, with which the member never returns to its cluster.
   */
  public void applyWholeLog(Path journal) throws IOException {
    applyLog(journal, StoppedLog::lastIndex);
  }

  private void applyLog(Path journal, ToLongFunction<StoppedLog> end) throws IOException {
    try (StoppedLog log = StoppedLog.open(journal)) {
      long last = end.applyAsLong(log);
      while (machine.appliedIndex() < last) {
        for (LogEntry entry : log.read(machine.appliedIndex() + 1, last, READ_BYTES)) {
          applyingIndex = entry.index();
          apply(state -> EntryApplier.apply(state, entry, proposal -> null));
        }
      }
    }
    checkpoint();
  }

  /** {@link #catchUp(Path)} for {@code disk}, which has a checkpoint and stays open. */
  public static void catchUp(LmdbStore disk, Path journal) throws IOException {
    new StoppedStore(disk, Objects.requireNonNull(disk.meta())).catchUp(journal);
  }

  /** The entry that {@link #catchUp(Path)} began to apply last; 0 before the first one. */
  public long applyingIndex() {
    return applyingIndex;
  }

  /** The last applied entry. */
  public long appliedIndex() {
    return machine.appliedIndex();
  }

  /** The members of the cluster. */
  public List<ClusterMember> members() {
    return machine.members();
  }

  /** The users and roles. */
  public AuthState auth() {
    return machine.auth();
  }

  /** The incarnation of the cluster. */
  public long incarnation() {
    return machine.incarnation();
  }

  /** Applies one entry, which {@code begin} passes to the state machine, with all its steps. */
  public Applied apply(Function<StateMachine, @Nullable Applied> begin) {
    Applied applied = step(begin);
    while (applied == null) {
      applied = step(StateMachine::proceed);
    }
    return applied;
  }

  private @Nullable Applied step(Function<StateMachine, @Nullable Applied> batch) {
    Applied applied;
    try (DiskView view = disk.openView()) {
      machine.beginBatch(view);
      applied = batch.apply(machine);
      machine.endBatch();
    }
    if (machine.activeMemtable().heapBytes() >= NodeLimits.DEFAULT.memtableBytes()) {
      checkpoint();
    }
    return applied;
  }

  /** Writes to disk what was applied. */
  public void checkpoint() {
    StoreMeta meta = machine.meta();
    Memtable memtable = machine.switchMemtable();
    machine.dropImmutableMemtable(disk.writeCheckpoint(memtable, meta));
  }

  /** Opens a view of the last checkpoint. */
  public DiskView openView() {
    return disk.openView();
  }

  @Override
  public void close() {
    disk.close();
  }
}
