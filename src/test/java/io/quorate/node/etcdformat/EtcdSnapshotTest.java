package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.AttachedKeys;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports a snapshot of etcd 3.7.3; {@code src/test/resources/etcd/README.md} says what it has. */
class EtcdSnapshotTest {
  private static final long MAP_BYTES = 1L << 30;
  private static final StoreSource.Progress IGNORED = (bytes, total) -> {};
  private static final Bytes LONG_KEY = Bytes.utf8("l".repeat(600));

  /** What {@code etcdutl hashkv --rev} prints for the snapshot. */
  private static final Map<Long, Long> HASHES =
      new TreeMap<>(
          Map.of(
              12L, 1425565400L,
              13L, 2678133597L,
              14L, 2956500308L,
              17L, 3134897338L,
              19L, 743263827L,
              20L, 2334776682L,
              21L, 1254847674L));

  @TempDir Path dir;

  private LmdbStore imported(Path snapshot) throws IOException {
    Path into = Files.createDirectory(dir.resolve("store"));
    try (StoreSource.Opened source = new EtcdSnapshot(snapshot, false).open(IGNORED)) {
      source.writeTo(into, IGNORED);
    }
    return new LmdbStore(into, MAP_BYTES);
  }

  @Test
  void hashesOfAllRevisionsAreThoseOfEtcd() throws Exception {
    try (LmdbStore store = imported(EtcdFiles.unpack(dir, "3.7.db"));
        DiskView disk = store.openView()) {
      StoreMeta meta = store.meta();
      assertThat(meta.revision()).isEqualTo(21);
      assertThat(meta.compacted()).isEqualTo(12);
      StoreView view =
          new StoreView(new KvStore(meta.revision(), meta.compacted(), 0).memtables(), disk);
      HASHES.forEach((revision, hash) ->
          assertThat(KeyValueHash.of(view, meta.compacted(), revision).hash())
              .as("hash at revision %d", revision)
              .isEqualTo(hash.intValue()));
    }
  }

  @Test
  void sparesTheFirstStartItsSearchForDroppedKeys() throws Exception {
    imported(EtcdFiles.unpack(dir, "3.7.db")).close();
    assertThat(dir.resolve("store/keys-complete")).exists();
  }

  @Test
  void readsTheRowsBeforehandOnlyIfSpaceIsShortAndSaysWhatIsNeeded() throws Exception {
    Path snapshot = EtcdFiles.unpack(dir, "3.7.db");
    List<Long> read = new ArrayList<>();
    try (BoltFile file = BoltFile.open(snapshot, Files.size(snapshot))) {
      BackendImport.checkSpace(file, 0, dir, new Volume(1L << 40, 1L << 30), read::add);
      assertThat(read).isEmpty();
      assertThatThrownBy(
              () -> BackendImport.checkSpace(file, 0, dir, new Volume(1L << 40, 100), read::add))
          .hasMessage("the disk is too small: 1 MiB needed and 0 MiB free");
      assertThat(read).isNotEmpty();
    }
  }

  @Test
  void keepsLeasesAlarmsAndUsers() throws Exception {
    try (LmdbStore store = imported(EtcdFiles.unpack(dir, "3.7.db"));
        DiskView disk = store.openView()) {
      StateMachine machine =
          new StateMachine(store.meta(), disk, store.diskBytes(), 1, WriteLimits.DEFAULT);
      machine.beginBatch(disk);
      assertThat(machine.leases()).extracting(ReplicatedLease::ttl).contains(3600L, 100_000L);
      long attached =
          machine.leases().stream().filter(lease -> lease.ttl() == 3600).findFirst().get().id();
      SortedSet<Bytes> keysOfLease = new TreeSet<>();
      AttachedKeys.forEach(new StoreView(machine.memtables(), disk), attached, keysOfLease::add);
      assertThat(keysOfLease).containsExactly(Bytes.utf8("k3"), Bytes.utf8("leased"));
      assertThat(machine.alarms()).extracting(Alarm::type).containsExactly(Alarm.Type.NOSPACE);
      assertThat(machine.alarmsByQuota()).isEmpty();

      AuthState auth = machine.auth();
      assertThat(auth.isEnabled()).isTrue();
      assertThat(auth.users()).extracting(User::name).containsExactly("ann", "cert", "root");
      assertThat(auth.user("ann").get().roles()).containsExactly("reader");
      assertThat(auth.user("ann").get().password().hash().utf8()).startsWith("$2a$");
      assertThat(auth.user("cert").get().password().disabled()).isTrue();
      assertThat(auth.roles())
          .contains(
              new Role(
                  "reader",
                  List.of(
                      new Permission(Permission.Type.READ, Bytes.utf8("k"), Bytes.utf8("l")),
                      new Permission(Permission.Type.READWRITE, Bytes.utf8("t1"), Bytes.EMPTY))));
    }
  }

  @Test
  void linksEachRevisionToTheOneThatItSupersedes() throws Exception {
    try (LmdbStore store = imported(EtcdFiles.unpack(dir, "3.7.db"));
        DiskView disk = store.openView()) {
      assertThat(disk.newest(LONG_KEY).kv().value().bytes()).isEqualTo(Bytes.utf8("long"));
      List<Long> history = new ArrayList<>();
      for (var row = disk.newest(Bytes.utf8("k6"));
          row != null;
          row = row.previous() == null ? null : disk.at(row.previous())) {
        history.add(row.main());
      }
      assertThat(history).containsExactly(20L, 19L, 17L, 7L);
    }
  }

  @Test
  void refusesADamagedSnapshot() throws Exception {
    byte[] good = Files.readAllBytes(EtcdFiles.unpack(dir, "3.7.db"));
    byte[] altered = good.clone();
    altered[good.length / 2] ^= 1;
    refused(altered, "expected sha256 \\[.*], got \\[.*]");
    refused(Arrays.copyOf(good, good.length - 512), ".* is truncated: it has .*");
    refused(
        Arrays.copyOf(good, good.length - EtcdFiles.DIGEST_BYTES),
        "snapshot missing hash but --skip-hash-check=false");
    refused(new byte[4096 + EtcdFiles.DIGEST_BYTES], ".* is not an etcd \\(bbolt\\) store");
  }

  private void refused(byte[] content, String why) throws IOException {
    Path file = Files.write(dir.resolve("bad.db"), content);
    assertThatThrownBy(() -> imported(file).close())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageMatching(why);
    Files.deleteIfExists(dir.resolve("store"));
  }

  @Test
  void hashesTheSnapshotInPlaceAsEtcdutlDoes() throws Exception {
    Path snapshot = EtcdFiles.unpack(dir, "3.7.db");
    for (Map.Entry<Long, Long> known : HASHES.entrySet()) {
      int hash = BackendHash.of(snapshot, known.getKey()).orElseThrow().hash();
      assertThat(Integer.toUnsignedLong(hash))
          .as("at %d", known.getKey())
          .isEqualTo(known.getValue());
    }
    assertThatThrownBy(() -> BackendHash.of(snapshot, 2)).hasMessageContaining("compacted");
    assertThatThrownBy(() -> BackendHash.of(snapshot, 1000)).hasMessageContaining("future");
  }
}
