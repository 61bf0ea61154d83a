package io.quorate.node.store;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.NodeSettings.CompactionPace;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.Progress;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.StoreImport;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointerTest {
  private final List<String> heard = new ArrayList<>();
  private long archived;
  private final HashCache hashes = new HashCache();
  // Each reading of the clock ends a slice, and finds a new request.
  private long nanos;
  private final Clock clock = () -> nanos += CompactionPacer.SLICE.toNanos();
  private final CompactionPacer pacer =
      new CompactionPacer(clock, clock::nanoTime, () -> 0, -1, hashes::isAwaited);

  private Checkpointer.Dependencies dependencies(LmdbDisk disk, Path dir) {
    return new Checkpointer.Dependencies(
        new CompactionHold(() -> 0, CompactionHold.HOLD_MAX),
        new ReaderBudget(disk.store(), DiskSpace.withoutWaiting(dir)),
        at -> Math.min(at, archived),
        hashes,
        pacer,
        index -> heard.add("checkpoint"),
        (bytes, step) -> heard.add("removed " + step.result().removed()),
        bytes -> heard.add("memtable"),
        new Checkpointer.InstallListener() {
          @Override
          public void begins() {
            heard.add("installing");
          }

          @Override
          public void done() {
            heard.add("installed");
          }
        },
        damage -> heard.add("damage"),
        () -> 0,
        new MemberThreads(null, Runnable::run, clock, new Progress()));
  }

  @Test
  void reportsTheLastStepOfACompactionBeforeItsClientIsAnswered(@TempDir Path dir) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      CompactionPace pace = new CompactionPace(100, Duration.ofMillis(10));
      BehaviorTestKit<Checkpointer.Command> checkpointer =
          BehaviorTestKit.create(
              Checkpointer.create(
                  disk.store(), DiskSpace.withoutWaiting(dir), pace, dependencies(disk, dir)));
      KvStoreHarness harness = new KvStoreHarness(disk);
      KvOp.Put put = putOf("k", "v");
      harness.write(put);
      harness.write(put);
      harness.compact(3);
      hashes.compactionStarted(3);
      hashes.whenCompacted().thenRun(() -> heard.add("answered"));

      checkpointer.run(new Checkpointer.Compact(KvStore.NEVER_COMPACTED, 3));
      assertThat(heard).as("before the archive has the rows").isEmpty();
      archived = 3;
      checkpointer.run(new Checkpointer.Compact(KvStore.NEVER_COMPACTED, 3));

      assertThat(heard).containsExactly("removed 1", "answered");
    }
  }

  /** Fires the timer of the next step; returns whether there was one. */
  private static boolean step(BehaviorTestKit<Checkpointer.Command> checkpointer) {
    Effect.TimerScheduled<?> last = null;
    for (Effect effect : checkpointer.getAllEffects()) {
      last = effect instanceof Effect.TimerScheduled<?> timer ? timer : last;
    }
    if (last != null) {
      checkpointer.run((Checkpointer.Command) last.msg());
    }
    return last != null;
  }

  @Test
  void pacedCompactionsHashInStepsBesideCheckpointsAndThenRemoveFewRowsAtATime(@TempDir Path dir) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      BehaviorTestKit<Checkpointer.Command> checkpointer =
          BehaviorTestKit.create(
              Checkpointer.create(
                  disk.store(),
                  DiskSpace.withoutWaiting(dir),
                  CompactionPace.DEFAULT,
                  dependencies(disk, dir)));
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int i = 0; i < 140; i++) {
        harness.write(putOf("k" + i % 10, "v" + i));
      }
      archived = Long.MAX_VALUE;
      harness.compact(120);
      pacer.begin();

      checkpointer.run(new Checkpointer.Compact(KvStore.NEVER_COMPACTED, 120));
      assertThat(step(checkpointer)).isTrue();
      assertThat(hashes.find(120)).isNull();
      harness.write(putOf("k1", "later"));
      harness.compact(141);
      checkpointer.run(new Checkpointer.Compact(120, 141));
      while (step(checkpointer)) {
        assertThat(heard.isEmpty() || hashes.find(141) != null).isTrue();
      }

      assertThat(hashes.find(120)).isEqualTo(harness.hashKv(120));
      assertThat(hashes.find(141)).isEqualTo(harness.hashKv(141));
      assertThat(heard).containsExactly("removed 0", "removed 100", "removed 30");
    }
  }

  private BehaviorTestKit<Checkpointer.Command> start(LmdbDisk disk, Path dir) {
    archived = Long.MAX_VALUE;
    return BehaviorTestKit.create(
        Checkpointer.create(
            disk.store(),
            DiskSpace.withoutWaiting(dir),
            CompactionPace.DEFAULT,
            dependencies(disk, dir)));
  }

  /** Writes a key at the revisions 2 to {@code last}, and compacts it without removing a row. */
  private static void overwrite(Path dir, String value, int last) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (int revision = 2; revision <= last; revision++) {
        harness.write(putOf("k", value));
      }
      harness.compact(last);
    }
  }

  @Test
  void aResumedCompactionIsPaced(@TempDir Path dir) {
    overwrite(dir, "v", 132);
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      BehaviorTestKit<Checkpointer.Command> checkpointer = start(disk, dir);
      assertThat(step(checkpointer)).isTrue();
      assertThat(heard).containsExactly("removed 100");
    }
  }

  @Test
  void aDamagedRowSuspendsTheCompactionUntilItIsGone(@TempDir Path dir) {
    overwrite(dir, "v", 3);
    Tampering.damageRevision(dir, Revision.firstOf(2));
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      BehaviorTestKit<Checkpointer.Command> checkpointer = start(disk, dir);
      var waiting = hashes.whenCompacted();
      assertThat(step(checkpointer)).isTrue();
      assertThat(heard).containsExactly("damage");
      for (var call : List.of(waiting, hashes.whenCompacted())) {
        assertThat(call.toCompletableFuture().exceptionNow())
            .hasMessage("etcdserver: corrupt cluster");
      }

      disk.store().removeSuperseded(List.of(Revision.firstOf(2)), 0);
      assertThat(step(checkpointer)).isTrue();
      assertThat(hashes.whenCompacted()).isCompletedWithValue(3L);
      hashes.compactionStarted(4);
      assertThat(hashes.whenCompacted()).isNotDone();
    }
  }

  @Test
  void aDamagedValueThatOnlyTheHashReadsIsRemoved(@TempDir Path dir) {
    overwrite(dir, "v".repeat(100_000), 3);
    Tampering.damageRevision(dir, Revision.firstOf(2));
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      BehaviorTestKit<Checkpointer.Command> checkpointer = start(disk, dir);
      checkpointer.run(new Checkpointer.Compact(KvStore.NEVER_COMPACTED, 3));
      assertThat(heard).containsExactly("damage", "removed 1");
      assertThat(hashes.find(3)).isNull();
    }
  }

  @Test
  void countsTheKeysOfASnapshotThatLacksTheirNumber(@TempDir Path dir) throws IOException {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      BehaviorTestKit<Checkpointer.Command> checkpointer =
          BehaviorTestKit.create(
              Checkpointer.create(
                  disk.store(),
                  DiskSpace.withoutWaiting(dir),
                  CompactionPace.DEFAULT,
                  dependencies(disk, dir)));
      checkpointer.runOne();
      StoreImport content = disk.store().imports().begin();
      StoreMeta meta = new StoreMeta(9, 2, 2, -1, 0, Membership.of(Set.of(1L)));
      content.add(
          SystemTable.META,
          List.of(new StoreImport.TableRow(Bytes.utf8("state"), meta.encode(false, false))));
      content.add(
          new RevisionRow(new MvccKeyValue(Bytes.utf8("k"), 2, 2, 1, Bytes.EMPTY, 0), 0, null));
      content.finish();
      MemtableView none = new KvStore(2, KvStore.NEVER_COMPACTED, 0).memtables();

      checkpointer.run(new Checkpointer.Install(content));
      assertThat(disk.keyCount(none)).isEmpty();
      checkpointer.runOne();

      assertThat(disk.keyCount(none)).hasValue(1);
    }
  }
}
