package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ImportedState;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.StoreBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackendExportTest {
  private static final StoreSource.Progress SILENT = (bytes, total) -> {};

  /** More rows than one step takes. */
  private static final int ROWS = 1300;

  private static final int LARGEST_BYTES = 300_000;

  @TempDir Path dir;
  private final List<MvccKeyValue> history = new ArrayList<>();
  private final ImportedState state = new ImportedState();
  private final Map<Bytes, MvccKeyValue> live = new TreeMap<>();
  private long reserved;

  /** A negative lease and no predecessor make a row as large in protobuf as it can be. */
  private void writeHistory() {
    Random random = new Random(77);
    for (int main = 2; main < ROWS; main++) {
      int id = random.nextInt(200);
      Bytes key = Bytes.utf8(id + "k".repeat(id % 50 == 0 ? 5000 : 0));
      MvccKeyValue old = live.remove(key);
      if (old == null || random.nextInt(3) > 0) {
        int size = main == 2 ? LARGEST_BYTES : random.nextInt(1 << random.nextInt(14));
        live.put(
            key,
            new MvccKeyValue(
                key,
                old == null ? main : old.createRevision(),
                main,
                old == null ? 1 : old.version() + 1,
                Bytes.utf8("v".repeat(size)),
                random.nextInt(3) - 1));
      }
      history.add(live.getOrDefault(key, MvccKeyValue.tombstone(key, main)));
    }
  }

  /** Exports a store whose compaction at {@code compacted} has removed nothing yet. */
  private Path export(long compacted) throws IOException {
    Path store = Files.createDirectory(dir.resolve("store"));
    try (StoreBuilder builder = new StoreBuilder(store, 1L << 30)) {
      builder.addAll(
          sink -> {
            for (MvccKeyValue kv : history) {
              sink.add(kv, 0);
            }
          },
          true,
          bytes -> {});
      builder.add(state.toMemtable());
      builder.finish(
          new StoreMeta(1, 1, history.size() + 1, compacted, 0, Membership.of(Set.of(1L))), -1);
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (DiskView disk = view(store);
        BackendExport export =
            new BackendExport(disk, OptionalLong.empty(), bytes -> reserved += bytes)) {
      int steps = 0;
      while (!export.prepare()) {
        steps++;
      }
      assertThat(steps).isPositive();
      while (export.remaining() > 0) {
        byte[] part = new byte[(int) Math.min(999, export.remaining())];
        export.read(part);
        file.write(part);
      }
    }
    return SnapshotFixtures.withDigest(dir.resolve("db"), file.toByteArray());
  }

  private static DiskView view(Path store) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(LmdbStore.file(store))) {
      return file.openView();
    }
  }

  private DiskView restore(Path file) throws IOException {
    Path store = Files.createDirectory(dir.resolve("restored"));
    try (StoreSource.Opened source = new AnySnapshot(file, false).open(SILENT)) {
      source.writeTo(store, SILENT);
    }
    return view(store);
  }

  @Test
  void rowsOfAllShapesLeasesAndAlarmsComeBack() throws IOException {
    writeHistory();
    for (long id = -ROWS; id < ROWS; id += 2) {
      state.add(new ReplicatedLease(id + 1, 60, 7));
    }
    Map<Alarm, Boolean> alarms =
        Map.of(new Alarm(1, Alarm.Type.NOSPACE), true, new Alarm(2, Alarm.Type.NOSPACE), false);
    alarms.forEach(state::add);
    Path file = export(-1);
    assertThat(reserved).isBetween(2L * LARGEST_BYTES, 3L * LARGEST_BYTES);
    assertThat(EtcdFiles.bucket(file, "lease")).hasSize(ROWS);
    try (DiskView disk = restore(file);
        DiskView.RevisionCursor rows = disk.revisions(0)) {
      for (MvccKeyValue kv : history) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.row().kv()).isEqualTo(kv);
      }
      assertThat(rows.next()).isFalse();
      Map<Alarm, Boolean> found = new TreeMap<>();
      StateMachine.alarmsOn(disk, found::put);
      assertThat(found).isEqualTo(alarms);
    }
  }

  @Test
  void omitsTheCheckpointsOfLeases() throws IOException {
    state.add(new ReplicatedLease(1, 320, 0));
    state.add(new ReplicatedLease(2, 320, 20));
    assertThat(EtcdFiles.bucket(export(-1), "lease").values())
        .extracting(BackendCodec::lease)
        .containsExactly(new ReplicatedLease(1, 320, 0), new ReplicatedLease(2, 320, 0));
  }

  @Test
  void statusCountsKeysDuringACompaction() throws IOException {
    writeHistory();
    assertThat(new AnySnapshot(export(ROWS / 2), false).status(SILENT).keys())
        .isEqualTo(live.size());
  }

  @Test
  void timesSurviveButDoNotCoverWhatEtcdAdds() throws IOException {
    writeHistory();
    for (long main = 2; main < ROWS; main++) {
      state.addTime(
          Bytes.ofLong(main == ROWS - 1 ? Long.MAX_VALUE : main),
          new ByteWriter(24).putVarLong(main).putVarLong(1000 + main).putVarLong(2).toBytes());
    }
    try (DiskView disk = restore(export(-1))) {
      RevisionTimes times =
          new RevisionTimes(new StoreView(new KvStore(ROWS, -1, 0).memtables(), disk));
      for (long main = 2; main < ROWS; main++) {
        assertThat(times.secondsOf(main)).isEqualTo(1000 + main);
      }
      assertThat(times.secondsOf(ROWS)).isEqualTo(RevisionTimes.UNKNOWN);
    }
  }
}
