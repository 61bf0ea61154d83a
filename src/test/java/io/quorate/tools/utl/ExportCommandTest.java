package io.quorate.tools.utl;

import static io.quorate.node.etcdformat.bbolt.EtcdFiles.bucket;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ImportedState;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.StoreBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

/** Tests {@code quorate utl import} and {@code quorate utl export}. */
class ExportCommandTest extends UtlFixture {
  private int run(Object... args) {
    return run(Arrays.stream(args).map(Object::toString).toArray(String[]::new));
  }

  private void refused(int exit, String why, Object... args) {
    assertThat(run(args)).isEqualTo(exit);
    assertThat(err.toString()).matches("Error: " + why + "\n");
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void exportsWhatEtcdHadWritten() throws Exception {
    Path snapshot = EtcdFiles.unpack(dir, "3.7.db");
    Path data = dir.resolve("data");
    assertThat(run("import", snapshot, "--data-dir", data)).isZero();
    assertThat(err.toString()).matches("restored member [0-9a-f]+ of cluster [0-9a-f]+ in .*\n");
    Path exported = dir.resolve("exported.db");
    assertThat(run("export", data, exported)).isZero();
    assertThat(out.toString()).isEqualTo("Snapshot saved at " + exported + "\n");
    for (String name : new String[] {"key", "lease", "alarm", "auth", "authUsers", "authRoles"}) {
      assertThat(bucket(exported, name)).as(name).isEqualTo(bucket(snapshot, name));
    }
    Bytes finished = Bytes.utf8("finishedCompactRev");
    assertThat(bucket(exported, "meta").get(finished))
        .isEqualTo(bucket(snapshot, "meta").get(finished));
  }

  @Test
  void exportsASnapshotFile() throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
    Path exported = dir.resolve("exported.db");
    assertThat(run("export", snapshot, exported)).isZero();
    assertThat(bucket(exported, "key")).hasSize((int) SnapshotFixtures.REVISION - 1);
    assertThat(run("import", exported, "--data-dir", dir.resolve("data"))).isZero();
  }

  @Test
  void refusesInOneLineAndLeavesNothing() throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
    Path file = dir.resolve("new.db");
    refused(128, "export requires exactly two arguments", "export", snapshot);
    refused(128, "import requires exactly one argument", "import");
    refused(128, "--data-dir is required; .*", "import", "s.db");
    Path target = Files.createFile(dir.resolve("any.db"));
    refused(128, "--data-dir is required; .*", "backup", "restore", "--target", target);
    refused(1, snapshot + " already exists", "export", snapshot, snapshot);
    refused(1, "open .*/none: no such file or directory", "export", dir.resolve("none"), file);
    refused(1, "stat " + dir + "/member/identity: no such file or directory", "export", dir, file);
    assertThat(file).doesNotExist();
    assertThat(dir.resolve("data")).doesNotExist();
    assertThat(dir.resolve("new.db.part")).doesNotExist();
  }

  @Test
  void keepsASourceThatHasTheNameOfThePartialFile() throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("a.db.part"));
    refused(1, ".* which is its source: rename one", "export", snapshot, dir.resolve("a.db"));
    assertThat(snapshot).isNotEmptyFile();
  }

  @Test
  void exportsAlarmsLeasesAndNamesInTheOrderOfBytes() throws Exception {
    List<String> names = List.of("\uff46", "\ud83d\ude00");
    ImportedState state = new ImportedState();
    for (String id : List.of("10276657743932975437", "10501334649042878790")) {
      state.add(new Alarm(Long.parseUnsignedLong(id), Alarm.Type.NOSPACE), false);
    }
    state.add(new ReplicatedLease(-5, 60, 0));
    state.add(new ReplicatedLease(5, 60, 0));
    List<String> sorted = names.stream().sorted().toList();
    state.set(
        AuthState.restore(
            false,
            9,
            names.stream().map(name -> new User(name, User.Password.DISABLED, sorted)).toList(),
            names.stream().map(name -> new Role(name, List.of())).toList()));
    Path store = Files.createDirectory(dir.resolve("store"));
    try (StoreBuilder builder = new StoreBuilder(store, 1L << 30)) {
      builder.add(state.toMemtable());
      builder.finish(new StoreMeta(1, 1, 1, -1, 0, Membership.of(Set.of(1L))), -1);
    }
    Path exported = dir.resolve("exported.db");
    int exit = run("export", store.resolve("gen-1/data.mdb"), exported, "--skip-hash-check");
    assertThat(exit).as(err.toString()).isZero();
    for (String name : List.of("alarm", "lease", "authUsers", "authRoles")) {
      assertThat(bucket(exported, name)).as(name).hasSize(2);
    }
    String user = bucket(exported, "authUsers").firstEntry().getValue().utf8();
    assertThat(user.lastIndexOf(names.get(0))).isLessThan(user.lastIndexOf(names.get(1)));
  }

  private Path gzip(Path file) throws IOException {
    Path packed = dir.resolve("s.gz");
    try (OutputStream to = new GZIPOutputStream(Files.newOutputStream(packed))) {
      Files.copy(file, to);
    }
    return packed;
  }

  private Path zip(Path file, int copies) throws IOException {
    Path packed = dir.resolve("s.zip");
    try (ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(packed))) {
      for (int i = 0; i < copies; i++) {
        to.putNextEntry(new ZipEntry("snapshot-" + i));
        Files.copy(file, to);
      }
    }
    return packed;
  }

  @Test
  void importsACompressedSnapshotAsThePlainOne() throws Exception {
    Path snapshot = EtcdFiles.unpack(dir, "3.7.db");
    Set<String> clusters = new TreeSet<>();
    for (Path file : List.of(snapshot, gzip(snapshot), zip(snapshot, 1))) {
      Path data = Files.createTempDirectory(dir, "data");
      assertThat(run("import", file, "--data-dir", data)).as(err.toString()).isZero();
      clusters.add(err.toString().replace(data.toString(), ""));
      assertThat(data.resolve("member/store")).isDirectoryNotContaining("glob:**.db");
    }
    assertThat(clusters).hasSize(1);
  }

  @Test
  void refusesArchivesWithoutOneWholeSnapshot() throws Exception {
    Path snapshot = EtcdFiles.unpack(dir, "3.7.db");
    String data = "--data-dir=" + dir.resolve("data");
    refused(1, "cannot unpack .*: it holds 2 files, .*", "import", zip(snapshot, 2), data);
    Path gzip = gzip(snapshot);
    Files.write(gzip, Arrays.copyOf(Files.readAllBytes(gzip), 500));
    refused(1, "cannot unpack " + gzip + ": .*", "import", gzip, data);
    Path other = Files.write(dir.resolve("other"), new byte[4096 + EtcdFiles.DIGEST_BYTES]);
    refused(1, "the content of " + gzip + " is not a .*", "import", gzip(other), data);
    Files.write(other, HexFormat.of().parseHex("28b52ffd0000"));
    refused(1, ".* is compressed with zstd: unpack it first.*", "import", other, data);
    assertThat(dir.resolve("data")).doesNotExist();
  }

  private Path etcdDir(String walDir) throws IOException {
    Path root = dir.resolve("etcd");
    Path snap = Files.createDirectories(root.resolve("member/snap"));
    Path wal = Files.createDirectories(dir.resolve(walDir));
    Files.move(EtcdFiles.unpack(dir, "3.7-killed.db"), snap.resolve("db"));
    Files.move(
        EtcdFiles.unpack(dir, "3.7-killed.wal"),
        wal.resolve("0000000000000000-0000000000000000.wal"));
    return root;
  }

  @Test
  void importsADirectoryWhoseLogIsElsewhere() throws Exception {
    Path etcd = etcdDir("wal");
    Path data = dir.resolve("data");
    refused(
        1, "there is no etcd WAL .*: pass the --wal-dir .*", "import", etcd, "--data-dir", data);
    assertThat(run("import", etcd, "--data-dir", data, "--wal-dir", dir.resolve("wal"))).isZero();
    assertThat(run("hashkv", data, "-w", "json")).isZero();
    assertThat(out.toString()).contains("1688869433");
  }

  @Test
  void everyReaderTakesBothFormats() throws Exception {
    Path own = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
    Path etcd = dir.resolve("etcd.db");
    assertThat(run("export", own, etcd)).isZero();
    String hash = output("hashkv", own);
    for (Path file : List.of(own, etcd)) {
      assertThat(output("hashkv", file)).isEqualTo(hash);
      assertThat(output("snapshot", "status", file)).contains(", 7, 3, ");
      assertThat(output("verify", file)).contains("revision 7, 3 keys");
      assertThat(output("dump", "store", file)).contains("soon");
      output("export", file, file + ".again");
      assertThat(Path.of(file + ".again")).hasSameBinaryContentAs(etcd);
      output("snapshot", "restore", file, "--data-dir", file + "0");
      output("snapshot", "restore", gzip(file), "--data-dir", file + "1");
      output("import", file, "--data-dir", file + "2");
      for (int i = 0; i < 3; i++) {
        assertThat(output("hashkv", file + "" + i)).isEqualTo(hash);
      }
    }
    byte[] altered = Files.readAllBytes(etcd);
    altered[altered.length / 2] ^= 1;
    Files.write(etcd, altered);
    refused(1, "expected sha256 .*", "snapshot", "status", etcd);
    refused(1, "expected sha256 .*", "hashkv", etcd);
    refused(1, "expected sha256 .*", "export", etcd, dir.resolve("new.db"));
  }

  private String output(Object... args) {
    assertThat(run(args)).as(err.toString()).isZero();
    return out.toString();
  }

  @Test
  void everyRefusalOfADirectoryOfEtcdNamesImport() throws Exception {
    Path etcd = etcdDir("etcd/member/wal");
    String named = ".*\"quorate utl import\".*";
    refused(1, named, "verify", etcd);
    refused(1, named, "hashkv", etcd);
    refused(1, named, "dump", "store", etcd);
    refused(1, named, "export", etcd, dir.resolve("new.db"));
    refused(1, named, "repair", etcd);
    refused(1, named, "dump", "log", etcd);
    refused(1, named, "defrag", "--data-dir", etcd);
  }
}
