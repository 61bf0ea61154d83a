package io.quorate.core.statemachine;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.storage.lmdb.LmdbDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a state machine on a real disk, with one command per batch. */
final class StateMachineHarness implements AutoCloseable {
  static final long TTL_MIN_SECONDS = 5;

  private final LmdbDisk disk;
  private final WriteLimits limits;
  private final List<StateChange> changes = new ArrayList<>();
  private StateMachine machine;

  StateMachineHarness(Path dir) {
    this(dir, WriteLimits.DEFAULT);
  }

  StateMachineHarness(Path dir, WriteLimits limits) {
    this.limits = limits;
    disk = new LmdbDisk(dir);
    machine = restored(firstMeta());
  }

  private static StoreMeta firstMeta() {
    Membership one =
        new Membership(
            new TreeSet<>(List.of(1L)), new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), false);
    return new StoreMeta(0, 0, KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0, one);
  }

  private StateMachine restored(StoreMeta meta) {
    try (DiskView view = disk.openView()) {
      return new StateMachine(meta, view, disk.bytes(), TTL_MIN_SECONDS, limits);
    }
  }

  /** Applies {@code command} in its own batch, after encoding and decoding it. */
  StateMachine.Applied apply(StateMachineCommand command) {
    return apply(null, command);
  }

  /** Applies {@code command} of {@code client}. */
  StateMachine.Applied apply(@Nullable AuthInfo client, StateMachineCommand command) {
    return applyEntry(CommandCodec.encode(machine.appliedIndex() + 1, client, command));
  }

  /** Applies an entry with {@code data}, with a checkpoint in each of its pauses. */
  StateMachine.Applied applyEntry(Bytes data) {
    StateMachine.Applied applied = begin(data, PairMeter.UNLIMITED);
    while (applied == null) {
      checkpoint();
      applied = proceed();
    }
    return applied;
  }

  /** Applies the first step of an entry; null if it has paused. */
  StateMachine.@Nullable Applied begin(Bytes data, @Nullable PairMeter meter) {
    long index = machine.appliedIndex() + 1;
    return step(() -> machine.apply(index, 1, CommandCodec.decode(data), meter));
  }

  /** Applies the next step of an entry; null if it pauses again. */
  StateMachine.@Nullable Applied proceed() {
    return step(machine::proceed);
  }

  private StateMachine.@Nullable Applied step(Supplier<StateMachine.@Nullable Applied> step) {
    try (DiskView view = disk.openView()) {
      machine.beginBatch(view);
      StateMachine.Applied applied = step.get();
      machine.endBatch();
      if (applied != null) {
        changes.addAll(applied.changes());
      }
      return applied;
    }
  }

  /** Applies a change of the members that leads to membership {@code next}. */
  StateMachine.Applied change(MemberChange change, Membership next) {
    try (DiskView view = disk.openView()) {
      machine.beginBatch(view);
      StateMachine.Applied applied =
          machine.changeMembers(machine.appliedIndex() + 1, 1, change, next);
      machine.endBatch();
      changes.addAll(applied.changes());
      return applied;
    }
  }

  StateMachine.Applied write(KvOp op) {
    return apply(new StateMachineCommand.Write(op));
  }

  StateMachine.Applied put(String key, String value, long lease) {
    return write(putOf(key, value, lease));
  }

  StateMachine.Applied delete(String key) {
    return write(deleteOf(key));
  }

  StateMachine.Applied grant(long id, long ttl) {
    return apply(new StateMachineCommand.LeaseGrant(id, ttl));
  }

  List<String> keysOf(long lease) {
    try (DiskView view = disk.openView()) {
      List<Bytes> keys = new ArrayList<>();
      AttachedKeys.forEach(new StoreView(machine.memtables(), view), lease, keys::add);
      return keys.stream().sorted().map(Bytes::utf8).toList();
    }
  }

  KvOpResult.Range range(KvOp.Range range) {
    return read(view -> RangeReader.execute(view, range));
  }

  <T> T read(Function<StoreView, T> reader) {
    try (DiskView view = disk.openView()) {
      return reader.apply(new StoreView(machine.memtables(), view));
    }
  }

  KvOpResult.Range all() {
    return range(KvOp.Range.of(new KeyRange(Bytes.EMPTY, null)));
  }

  KeyValueHash hash() {
    try (DiskView view = disk.openView()) {
      StoreMeta meta = machine.meta();
      StoreView keys = new StoreView(machine.memtables(), view);
      return KeyValueHash.of(keys, meta.compacted(), meta.revision());
    }
  }

  /** Writes a checkpoint and continues with the same state machine. */
  void checkpoint() {
    StoreMeta meta = machine.meta();
    Memtable memtable = machine.switchMemtable();
    machine.dropImmutableMemtable(disk.store().writeCheckpoint(memtable, meta));
  }

  /** Writes a checkpoint and removes all obsolete rows. */
  void removeRows() {
    checkpoint();
    disk.compact(machine.meta().compacted(), Integer.MAX_VALUE);
    machine.setDiskBytes(disk.bytes());
  }

  /** Restores the state machine from the last checkpoint. */
  void restore() {
    disk.reopen();
    machine = restored(disk.store().meta());
  }

  LmdbDisk disk() {
    return disk;
  }

  StateMachine state() {
    return machine;
  }

  /** What has changed besides keys, members and alarms since the last call. */
  List<StateChange> takeChanges() {
    List<StateChange> taken = List.copyOf(changes);
    changes.clear();
    return taken;
  }

  @Override
  public void close() {
    disk.close();
  }
}
