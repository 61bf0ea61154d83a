package io.quorate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.apply.ReplicatedLease;
import io.quorate.apply.StateMachine;
import io.quorate.apply.StoreMeta;
import io.quorate.auth.Permission;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.base.Bytes;
import io.quorate.bbolt.EtcdFiles;
import io.quorate.lmdb.BadSnapshotException;
import io.quorate.lmdb.LmdbStore;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.KeyValueHash;
import io.quorate.mvcc.KvStore;
import io.quorate.mvcc.StoreView;
import io.quorate.mvcc.WriteLimits;
import io.quorate.server.datadir.StoreSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Imports data directories of members that were killed. Their stores end long before their logs;
 * see {@code src/test/resources/etcd/README.md}.
 */
class EtcdDataDirTest {
  private static final long MAP_BYTES = 1L << 30;
  private static final StoreSource.Progress IGNORED = (bytes, total) -> {};

  /**
   * What etcd returned for the revisions from 5 on, after another start. The ids of leases are
   * random.
   */
  private static Stream<Arguments> killed() {
    return Stream.of(
        Arguments.of(
            "3.7-killed",
            List.of(
                197716790L,
                1240277506L,
                3930089712L,
                1343260818L,
                1194117075L,
                2010130115L,
                1834870743L,
                1688869433L)),
        Arguments.of(
            "3.6-killed",
            List.of(
                3184071396L,
                3273792704L,
                967741136L,
                691958516L,
                3747521055L,
                2349947608L,
                2541708352L,
                4109335074L)),
        Arguments.of(
            "3.5-killed",
            List.of(
                1987697653L,
                709431823L,
                1810728960L,
                3562410054L,
                2238394598L,
                1202869997L,
                556405792L,
                3936491577L)));
  }

  @TempDir Path dir;

  private Path unpack(String name) throws IOException {
    Path root = dir.resolve("etcd");
    Path snap = Files.createDirectories(root.resolve("member/snap"));
    Path wal = Files.createDirectories(root.resolve("member/wal"));
    Files.move(EtcdFiles.unpack(dir, name + ".db"), snap.resolve("db"));
    Files.move(EtcdFiles.unpack(dir, name + ".wal"), wal(wal));
    return root;
  }

  private static Path wal(Path folder) {
    return folder.resolve("0000000000000000-0000000000000000.wal");
  }

  private LmdbStore imported(Path root) throws IOException {
    Path into = Files.createDirectory(dir.resolve("store"));
    try (StoreSource.Opened source = new EtcdDataDir(root).open(IGNORED)) {
      source.writeTo(into, IGNORED);
    }
    return new LmdbStore(into, MAP_BYTES);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("killed")
  void appliesTheLogAsEtcdDoes(String name, List<Long> hashes) throws Exception {
    try (LmdbStore store = imported(unpack(name));
        DiskView disk = store.openView()) {
      StoreMeta meta = store.meta();
      assertThat(meta.revision()).isEqualTo(12);
      assertThat(meta.compacted()).isEqualTo(5);
      StoreView view =
          new StoreView(new KvStore(meta.revision(), meta.compacted(), 0).memtables(), disk);
      for (int i = 0; i < hashes.size(); i++) {
        long revision = meta.compacted() + i;
        assertThat(Integer.toUnsignedLong(KeyValueHash.of(view, 5, revision).hash()))
            .as("hash at revision %d", revision)
            .isEqualTo(hashes.get(i));
      }
      StateMachine machine =
          new StateMachine(meta, disk, store.diskBytes(), 1, WriteLimits.DEFAULT);
      machine.beginBatch(disk);
      assertThat(machine.leases()).extracting(ReplicatedLease::ttl).containsExactly(3600L);
      List<Bytes> keys = new ArrayList<>();
      machine.forEachKeyOfLease(machine.leases().get(0).id(), keys::add);
      assertThat(keys).containsExactly(Bytes.utf8("l1"), Bytes.utf8("l2"));
      assertThat(machine.auth().isEnabled()).isTrue();
      assertThat(machine.auth().users()).extracting(User::name).containsExactly("ann", "root");
      assertThat(machine.auth().roles()).containsExactly(new Role("reader", List.<Permission>of()));
    }
  }

  @Test
  void aTornRecordWasNeverWritten() throws Exception {
    Path root = unpack("3.7-killed");
    Path wal = wal(root.resolve("member/wal"));
    byte[] log = Files.readAllBytes(wal);
    // Within the entry that puts the key "last".
    int end = new String(log, StandardCharsets.ISO_8859_1).lastIndexOf("last");
    Files.write(wal, Arrays.copyOf(log, end));
    try (LmdbStore store = imported(root)) {
      assertThat(store.meta().revision()).isEqualTo(11);
    }
  }

  @Test
  void refusesADamagedLogAndOtherDirectories() throws Exception {
    Path root = unpack("3.7-killed");
    Path wal = wal(root.resolve("member/wal"));
    byte[] log = Files.readAllBytes(wal);
    log[log.length / 3] ^= 1;
    Files.write(wal, log);
    refused(root, wal + " is damaged at offset [0-9]+: the checksum of a record is wrong");
    Files.delete(wal);
    refused(root, "there is no log of etcd in " + wal.getParent());
    refused(dir, dir + " is not a data directory of etcd: it has no .*/member/snap/db");
  }

  private void refused(Path root, String why) {
    assertThatThrownBy(() -> imported(root).close())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageMatching(why);
    assertThat(dir.resolve("store").toFile().delete()).isTrue();
  }
}
