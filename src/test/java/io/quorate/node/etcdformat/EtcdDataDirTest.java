package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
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
import io.quorate.core.statemachine.AttachedKeys;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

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

  private StoreSource.Opened open(Path root) throws IOException {
    return new EtcdDataDir(root, Optional.empty()).open(IGNORED);
  }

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
    Path into = Files.createTempDirectory(dir, "store");
    try (StoreSource.Opened source = open(root)) {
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
      AttachedKeys.forEach(
          new StoreView(machine.memtables(), disk), machine.leases().get(0).id(), keys::add);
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
    refused(root, "there is no etcd WAL in " + wal.getParent() + ": pass the --wal-dir .*");
    refused(dir, dir + " is not an etcd data directory: it has no .*/member/snap/db");
  }

  /** Ends with 0 if it can lock the file as etcd does at its start, and with 3 if not. */
  static final class Locker {
    public static void main(String[] args) throws IOException {
      try (FileChannel file = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
        System.exit(file.tryLock() == null ? 3 : 0);
      }
    }
  }

  private static int lockInAnotherProcess(Path file) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    return new ProcessBuilder(java, "-cp", classes, Locker.class.getName(), file.toString())
        .start()
        .waitFor();
  }

  @Test
  void holdsTheLockOfTheLogUntilItIsClosed() throws Exception {
    Path root = unpack("3.7-killed");
    Path wal = wal(root.resolve("member/wal"));
    try (StoreSource.Opened source = open(root)) {
      source.writeTo(Files.createDirectory(dir.resolve("store")), IGNORED);
      assertThat(lockInAnotherProcess(wal)).isEqualTo(3);
    }
    assertThat(lockInAnotherProcess(wal)).isZero();
  }

  @Test
  void refusesAStoreThatIsWrittenMeanwhile() throws Exception {
    Path root = unpack("3.7-killed");
    Path db = root.resolve("member/snap/db");
    try (StoreSource.Opened source = open(root)) {
      // The other meta page becomes the newest one, as by a commit.
      ByteBuffer pages = ByteBuffer.wrap(Files.readAllBytes(db)).order(ByteOrder.LITTLE_ENDIAN);
      int newest = pages.getLong(64) > pages.getLong(4096 + 64) ? 0 : 4096;
      Files.write(db, pages.putLong(newest + 64, 0).array());
      assertThatThrownBy(() -> source.writeTo(Files.createDirectory(dir.resolve("s")), IGNORED))
          .hasMessageEndingWith(db + " was modified while it was being read: stop etcd first");
    }
  }

  private static Bytes put() {
    return EtcdDirs.field(4, PUT.toByteArray());
  }

  @Test
  void keepsEntriesThatMayBeCommitted() throws Exception {
    Path root = new EtcdDirs(1, 1, 2, 3).entry(2, put()).commit(2).entry(3, put()).write(dir);
    try (LmdbStore store = imported(root)) {
      assertThat(store.meta().revision()).isEqualTo(3);
    }
  }

  @Test
  void omitsEntriesThatTheSnapshotOfALaterLeaderHasReplaced() throws Exception {
    EtcdDirs etcd =
        new EtcdDirs(1, 1, 2, 3)
            .entry(2, put())
            .entry(3, put())
            .snapshot(2)
            .row("meta", Bytes.utf8("consistent_index"), Bytes.ofLong(2))
            .row("meta", Bytes.utf8("term"), Bytes.ofLong(2));
    try (LmdbStore store = imported(etcd.write(dir))) {
      assertThat(store.meta().revision()).isEqualTo(1);
    }
  }

  @Test
  void refusesALogThatDoesNotBelongToTheStore() throws Exception {
    refused(
        new EtcdDirs(0xa, 1, 2).write(dir), "the log .* of member a, but .* has the members 1, 2");
    String behind = "the etcd store ends at entry 1, and its log does not continue there: .*";
    refused(new EtcdDirs(1, 1, 2).snapshot(9).commit(9).write(dir), behind);
    refused(new EtcdDirs(1, 1, 2).entry(2, put()).snapshot(2).commit(2).write(dir), behind);
    refused(new EtcdDirs(1, 1, 2).entry(5, put()).commit(5).write(dir), behind);
    refused(new EtcdDirs(1, 1, 2).commit(5).write(dir), behind);
    imported(new EtcdDirs(1, 1, 2).commit(1).snapshot(9).write(dir)).close();
  }

  @Test
  void refusesALogWithAnotherTermThanTheStore() throws Exception {
    Bytes term = Bytes.utf8("term");
    refused(
        new EtcdDirs(1, 1).row("meta", term, Bytes.ofLong(2)).entry(2, put()).write(dir),
        "the log in .* has entry 1 of term 1, but the store in .* has term 2");
    imported(new EtcdDirs(1, 1).row("meta", term, Bytes.ofLong(1)).write(dir)).close();
  }

  /** A log that grants the ranges from "a" to each of {@code ends}. */
  private Path grants(String... ends) throws IOException {
    Bytes role = EtcdDirs.field(1, new byte[] {'r'});
    EtcdDirs etcd = new EtcdDirs(1, 1).entry(2, EtcdDirs.field(1200, role.unsafeArray()));
    for (int i = 0; i < ends.length; i++) {
      Bytes range =
          EtcdDirs.field(2, new byte[] {'a'})
              .concat(EtcdDirs.field(3, Bytes.utf8(ends[i]).unsafeArray()));
      Bytes grant = role.concat(EtcdDirs.field(2, range.unsafeArray()));
      etcd.entry(3 + i, EtcdDirs.field(1203, grant.unsafeArray()));
    }
    return etcd.write(dir);
  }

  @Test
  void refusesARepeatedGrantThatEtcdKeepsBesideTheFirst() throws Exception {
    imported(grants("c", "c", "d")).close();
    refused(grants("c", "d", "d"), ".* a repeated grant to role r .* or import a snapshot");
  }

  private void refusedEntry(int field, Message request, String why) throws IOException {
    refused(
        new EtcdDirs(1, 1).entry(2, EtcdDirs.field(field, request.toByteArray())).write(dir),
        "cannot import .*: its log has " + why + ".* or import a snapshot");
  }

  @Test
  void refusesPasswordsOfEtcd34() throws Exception {
    String why = "a password that is not hashed";
    refusedEntry(1100, AuthUserAddRequest.newBuilder().setName("a").setPassword("p").build(), why);
    refusedEntry(
        1103,
        AuthUserChangePasswordRequest.newBuilder().setName("a").setPassword("p").build(),
        why);
  }

  @Test
  void refusesTransactionsThatWouldHaveAnotherEffect() throws Exception {
    TxnRequest put =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build();
    Compare.Builder unknown = Compare.newBuilder().setKey(PUT.getKey()).setTargetValue(9);
    refusedEntry(6, put.toBuilder().addCompare(unknown).build(), "a request that only etcd");
    RangeRequest.Builder past = RangeRequest.newBuilder().setKey(PUT.getKey()).setRevision(-2);
    refusedEntry(
        6,
        put.toBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(past)).build(),
        "a transaction that reads at a negative revision");
  }

  @Test
  void refusesOtherFilesOfBboltAndNamesThatAreNotUtf8() throws Exception {
    refused(new EtcdDirs(1, 1).without("key").write(dir), ".* lacks the buckets of etcd");
    byte[] latin1 = {'j', (byte) 0xf6};
    refused(
        new EtcdDirs(1, 1)
            .row("authUsers", Bytes.wrap(latin1), EtcdDirs.field(1, latin1))
            .write(dir),
        ".* the name of user or role .* is not UTF-8: .*");
  }

  @Test
  void keepsUsersOfAStoreWithoutAnAuthRevision() throws Exception {
    Bytes root = Bytes.utf8("root");
    EtcdDirs etcd =
        new EtcdDirs(1, 1)
            .row("authUsers", root, EtcdDirs.field(1, root.unsafeArray()))
            .row("auth", Bytes.utf8("authEnabled"), Bytes.wrap(new byte[] {1}));
    try (LmdbStore store = imported(etcd.write(dir));
        DiskView disk = store.openView()) {
      AuthState auth = new StateMachine(store.meta(), disk, 0, 1, WriteLimits.DEFAULT).auth();
      assertThat(auth.isEnabled()).isTrue();
      assertThat(auth.users()).extracting(User::name).containsExactly("root");
    }
  }

  private void refused(Path root, String why) {
    assertThatThrownBy(() -> imported(root).close())
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageMatching(why);
  }
}
