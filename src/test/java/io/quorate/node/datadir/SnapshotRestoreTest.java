package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.Volume;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigResolverTest;
import io.quorate.server.config.ServerConfig;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SnapshotRestoreTest {
  private static final long MAP_BYTES = 1L << 30;
  private static final String CLUSTER = "a=http://h:1,b=http://h:2,c=http://h:3";

  @TempDir Path temp;
  private Path file;

  @BeforeEach
  void save() throws IOException {
    file = SnapshotFixtures.save(temp.resolve("store"), temp.resolve("s.db"));
  }

  private SnapshotRestore.Request request(Path snapshot, String name, long bump) {
    String port = name.equals("a") ? "1" : name.equals("b") ? "2" : "3";
    return new SnapshotRestore.Request(
        new SnapshotSource(snapshot, false),
        temp.resolve(name + ".quorate"),
        new SnapshotRestore.ClusterFlags(name, CLUSTER, "t", "http://h:" + port),
        bump);
  }

  private static SnapshotRestore.Request skipping(SnapshotRestore.Request request) {
    return new SnapshotRestore.Request(
        new SnapshotSource(request.source().path(), true),
        request.dataDir(),
        request.cluster(),
        request.timeline());
  }

  private static MemberIdentity restore(SnapshotRestore.Request request) throws DataDirException {
    return SnapshotRestore.restore(request, (bytes, total) -> {}).identity();
  }

  private static ServerConfig config(String name) throws ConfigException {
    return ConfigResolverTest.resolve(
        "--name=" + name,
        "--initial-cluster=" + CLUSTER,
        "--initial-cluster-token=t",
        "--initial-advertise-peer-urls=http://h:" + (name.equals("a") ? 1 : 2));
  }

  private SnapshotRestore.Request withFlags(String name, String cluster, String peerUrl) {
    return new SnapshotRestore.Request(
        new SnapshotSource(file, false),
        temp.resolve("x"),
        new SnapshotRestore.ClusterFlags(name, cluster, "t", peerUrl),
        0);
  }

  private void refused(SnapshotRestore.Request request, String why) throws IOException {
    assertThatThrownBy(() -> restore(request))
        .isInstanceOf(DataDirException.class)
        .hasMessageMatching(why);
    assertThat(Files.exists(request.dataDir())).isFalse();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a sparse file")
  void refusesASnapshotThatExceedsTheDiskBeforeItReadsIt() throws IOException {
    long mebibytes = 2 * (Volume.of(temp).freeBytes() >> 20);
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(mebibytes << 20);
    }
    refused(request(file, "a", 0), ".*too small: " + mebibytes + " MiB needed and \\d+ MiB free");
  }

  private static List<String> table(DiskView view, SystemTable table) {
    List<String> rows = new ArrayList<>();
    view.scan(table, Bytes.EMPTY, (key, value) -> rows.add(key + "=" + value));
    return rows;
  }

  /** Scripts for etcd delete its WAL, and copy the restored files over the old ones. */
  @Test
  void restoredStoreTakesNoLogThatWasThereBefore() throws Exception {
    SnapshotRestore.Request request = request(file, "a", 0);
    restore(request);
    Path old = Files.createDirectory(request.dataDir().resolve("member/journal")).resolve("1.log");
    Files.createFile(old);
    try (DataDir dir = DataDir.open(request.dataDir())) {
      assertThatThrownBy(dir::checkRestore)
          .hasMessageContaining("was restored over the log of another member");
      Files.delete(old);
      dir.checkRestore();
      Files.createFile(old.resolveSibling("own.log"));
      dir.checkRestore();
    }
  }

  @Test
  void createsTheDataDirectoryOfAnInitialMember() throws Exception {
    MemberIdentity identity = restore(request(file, "a", 0));
    Path dir = temp.resolve("a.quorate");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)))
        .isEqualTo("rwx------");
    MemberIdentity flags = config("a").identity();
    assertThat(identity.memberId()).isEqualTo(flags.memberId());
    assertThat(identity.clusterId()).isNotEqualTo(flags.clusterId());
    try (DataDir dataDir = DataDir.open(dir)) {
      // A start with these flags accepts the directory.
      StartMode begin = StartMode.of(config("a"), dataDir);
      assertThat(begin)
          .isEqualTo(
              new StartMode.Restart(
                  new DataDir.Owner(identity, config("a").initialMembers()), false));
    }
  }

  @Test
  void keepsKeysAndLeasesAndReplacesMembers() throws Exception {
    List<RevisionRow> before;
    try (LmdbStore old = new LmdbStore(temp.resolve("store"), MAP_BYTES);
        DiskView view = old.openView()) {
      before = DiskRows.of(view);
    }
    MemberIdentity identity = restore(request(file, "b", 0));
    List<MemberIdentity.InitialMember> initial = config("b").initialMembers();
    try (LmdbStore store = new LmdbStore(temp.resolve("b.quorate/member/store"), MAP_BYTES);
        DiskView view = store.openView()) {
      assertThat(DiskRows.of(view)).isEqualTo(before).isNotEmpty();
      // With its TTL, and without the checkpoint of 30 s.
      assertThat(table(view, SystemTable.LEASE))
          .containsExactly(
              Bytes.ofLong(SnapshotFixtures.LEASE) + "=" + Bytes.wrap(new byte[] {60, 0}));
      assertThat(table(view, SystemTable.MEMBER))
          .containsExactlyElementsOf(
              initial.stream()
                  .map(f ->
                      Bytes.ofLong(f.id())
                          + "="
                          + new ClusterMember(f.id(), f.name(), f.peerUrls(), List.of(), false)
                              .encode())
                  .toList());
      TreeSet<Long> voters = new TreeSet<>();
      initial.forEach(member -> voters.add(member.id()));
      assertThat(voters).contains(identity.memberId());
      // At the first entry, whose term differs from that of a cluster without a restored snapshot.
      assertThat(store.meta())
          .isEqualTo(
              new StoreMeta(
                  1,
                  2,
                  SnapshotFixtures.REVISION,
                  KvStore.NEVER_COMPACTED,
                  0,
                  Membership.of(voters)));
      assertThat(table(view, SystemTable.META)).noneMatch(row -> row.startsWith("installed"));
    }
    assertThat(Files.exists(temp.resolve("b.quorate/member/journal"))).isFalse();
  }

  @Test
  void clusterIdDependsOnSnapshotAndBump() throws Exception {
    long cluster = restore(request(file, "a", 0)).clusterId();
    assertThat(restore(request(file, "b", 0)).clusterId()).isEqualTo(cluster);
    // Another bump, or another file, gives another cluster.
    assertThat(restore(request(file, "c", 5)).clusterId()).isNotEqualTo(cluster);
    byte[] store = Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 32 + 4096);
    Path other = SnapshotFixtures.withDigest(temp.resolve("o.db"), store);
    FileTrees.delete(temp.resolve("c.quorate"));
    assertThat(restore(request(other, "c", 0)).clusterId()).isNotEqualTo(cluster);
  }

  @Test
  void bumpCompactsSkippedRevisions() throws Exception {
    restore(request(file, "a", 1_000_000));
    try (LmdbStore store = new LmdbStore(temp.resolve("a.quorate/member/store"), MAP_BYTES);
        DiskView view = store.openView()) {
      assertThat(store.meta().revision()).isEqualTo(SnapshotFixtures.REVISION + 1_000_000);
      assertThat(store.meta().compacted()).isEqualTo(SnapshotFixtures.REVISION + 1_000_000);
      assertThat(DiskRows.of(view)).hasSize((int) SnapshotFixtures.KEYS);
    }
    refused(request(file, "b", Long.MAX_VALUE), "--bump-revision is .*, beyond the last revision");
  }

  @Test
  void failureLeavesNoDirectory() throws Exception {
    byte[] good = Files.readAllBytes(file);
    refused(request(temp.resolve("none"), "a", 0), "open .*/none: no such file or directory");
    Path bare = Files.write(temp.resolve("bare.db"), Arrays.copyOf(good, good.length - 32));
    refused(request(bare, "a", 0), "snapshot missing hash but --skip-hash-check=false");
    Path cut = Files.write(temp.resolve("cut.db"), Arrays.copyOf(good, good.length - 512));
    refused(request(cut, "a", 0), "snapshot .* is truncated or damaged: .*");
    byte[] altered = good.clone();
    altered[good.length / 2] ^= 1;
    Path wrong = Files.write(temp.resolve("wrong.db"), altered);
    refused(request(wrong, "a", 0), "expected sha256 \\[.*], got \\[.*]");
  }

  @Test
  void skipHashCheckStillChecksRows() throws Exception {
    byte[] good = Files.readAllBytes(file);
    Path bare = Files.write(temp.resolve("bare.db"), Arrays.copyOf(good, good.length - 32));
    restore(skipping(request(bare, "a", 0)));
    Path altered = Files.write(temp.resolve("altered.db"), SnapshotFixtures.withAlteredValue(good));
    refused(
        skipping(request(altered, "b", 0)), "snapshot file integrity check failed. 1 errors .*");
  }

  @Test
  void refusesAUsedDirectoryUntouched() throws Exception {
    restore(request(file, "a", 0));
    Path identity = temp.resolve("a.quorate/member/identity");
    String before = Files.readString(identity);
    assertThatThrownBy(() -> restore(request(file, "a", 7)))
        .hasMessage("data-dir \"%s\" not empty or could not be read", temp.resolve("a.quorate"));
    assertThat(Files.readString(identity)).isEqualTo(before);
    Path some = Files.createDirectory(temp.resolve("b.quorate"));
    Files.writeString(some.resolve("mine"), "x");
    assertThatThrownBy(() -> restore(request(file, "b", 0)))
        .hasMessageContaining("not empty or could not be read");
    assertThat(some.resolve("mine")).hasContent("x");
  }

  @Test
  void acceptsAFreshVolumeAndKeepsItOnFailure() throws Exception {
    Path volume = Files.createDirectories(temp.resolve("a.quorate/lost+found")).getParent();
    Path none = temp.resolve("none");
    assertThatThrownBy(() -> restore(request(none, "a", 0))).hasMessageContaining("no such file");
    byte[] altered = Files.readAllBytes(file);
    altered[altered.length / 2] ^= 1;
    Path wrong = Files.write(temp.resolve("wrong.db"), altered);
    assertThatThrownBy(() -> restore(request(wrong, "a", 0))).hasMessageContaining("sha256");
    assertThat(Folders.list(volume)).containsExactly(volume.resolve("lost+found"));
    restore(request(file, "a", 0));
    assertThat(volume.resolve("member/identity")).exists();
  }

  @Test
  void refusesContradictoryFlagsInTheWordsOfEtcd() throws Exception {
    refused(
        withFlags("x", CLUSTER, "http://h:1"),
        "couldn't find local name \"x\" in the initial cluster configuration");
    refused(
        withFlags("a", CLUSTER, "http://127.0.0.1:9"),
        "--initial-cluster has a=http://h:1 but missing from --initial-advertise-peer-urls=.*");
    refused(
        withFlags("a", "a=bogus", "http://h:1"),
        "URL scheme must be http, https, unix, or unixs: bogus");
  }

  @Test
  void reportsProgress() throws Exception {
    List<String> progress = new ArrayList<>();
    SnapshotRestore.restore(
        request(file, "a", 0), (bytes, total) -> progress.add(bytes + " of " + total));
    long store = Files.size(file) - 32;
    // The file is read three times: to verify its hash and its rows, and to copy it.
    assertThat(progress).last().isEqualTo(3 * store + " of " + 3 * store);
  }

  @Test
  void failureKeepsAMemberThatHasStartedMeanwhile() {
    SnapshotRestore.Request request = request(file, "a", 0);
    Path part = request.dataDir().resolve("member.part");
    Path log = request.dataDir().resolve("member/journal");
    StoreSource.Progress startsMember =
        (bytes, total) -> {
          if (Files.exists(part) && Files.notExists(log)) {
            assertThat(log.toFile().mkdirs()).isTrue();
          }
        };
    assertThatThrownBy(() -> SnapshotRestore.restore(request, startsMember))
        .isInstanceOf(DataDirException.class);
    assertThat(log).exists();
    assertThat(part).doesNotExist();
  }
}
