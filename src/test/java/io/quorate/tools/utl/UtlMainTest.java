package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.tools.utl.flags.RowCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and exit codes were recorded from etcdutl and etcdctl 3.7.3 with the same arguments. */
class UtlMainTest extends UtlFixture {
  private void refused(int exit, String why, String... args) {
    assertThat(run(args)).isEqualTo(exit);
    assertThat(err.toString()).isEqualTo("Error: " + why + "\n");
    assertThat(out.toString()).isEmpty();
  }

  private void restoreRefused(int exit, String why, String file, String flag) {
    refused(exit, why, "snapshot", "restore", file, flag);
  }

  private Path snapshot() throws IOException {
    return SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
  }

  @Test
  void showsStatusAndRestores() throws Exception {
    Path file = snapshot();
    assertThat(run("snapshot", "status", file.toString(), "-w", "json")).isZero();
    assertThat(out.toString())
        .matches(
            "\\{\"hash\":[0-9]+,\"revision\":7,\"totalKey\":3,\"totalSize\":[0-9]+,"
                + "\"version\":\"3.7.0\"}\n");
    Path data = dir.resolve("data");
    String[] restore = {"snapshot", "restore", file.toString(), "--data-dir=" + data};
    assertThat(run(restore)).isZero();
    assertThat(err.toString()).matches("restored member [0-9a-f]+ of cluster [0-9a-f]+ in .*\n");
    assertThat(data.resolve("member/identity")).exists();
    refused(1, "data-dir \"" + data + "\" not empty or could not be read", restore);
  }

  @Test
  void restoreRefusesAPathThroughAMissingDirectory() throws Exception {
    Path mine = Files.writeString(Files.createDirectory(dir.resolve("old")).resolve("mine"), "x");
    Path data = dir.resolve("new/../old");
    String[] restore = {"snapshot", "restore", snapshot().toString(), "--data-dir=" + data};
    refused(1, "data-dir \"" + data + "\" not empty or could not be read", restore);
    assertThat(mine.resolveSibling("member")).doesNotExist();
  }

  @Test
  void savesAndRestoresDamagedRowsOnlyOnRequest() throws Exception {
    byte[] good = Files.readAllBytes(snapshot());
    byte[] store = SnapshotFixtures.withAlteredValue(Arrays.copyOf(good, good.length - 32));
    String damaged = SnapshotFixtures.withDigest(dir.resolve("damaged.db"), store).toString();
    String data = "--data-dir=" + dir.resolve("data");
    assertThat(run("snapshot", "restore", damaged, data)).isEqualTo(1);
    assertThat(err.toString()).startsWith("Error: snapshot file integrity check failed");
    String skip = "--skip-row-check";
    assertThat(run("backup", "restore", "--target=" + damaged, data, skip)).isEqualTo(128);
    assertThat(err.toString()).contains("--skip-row-check needs --bump-revision 0");
    assertThat(
            run(
                "snapshot",
                "restore",
                damaged,
                data,
                skip,
                "--bump-revision=9",
                "--mark-compacted"))
        .isEqualTo(128);
    assertThat(dir.resolve("data")).doesNotExist();
    assertThat(run("snapshot", "restore", damaged, data, skip)).isZero();

    Path file = Files.writeString(dir.resolve("saved.db"), "earlier");
    try (TestMember member = TestMember.start(dir, data)) {
      String from = "--endpoints=127.0.0.1:" + member.clients();
      assertThat(run("snapshot", "save", file.toString(), from)).isEqualTo(1);
      assertThat(err.toString()).contains("integrity check failed", "--skip-row-check");
      assertThat(file).hasContent("earlier");
      assertThat(run("snapshot", "save", file.toString(), from, "--skip-row-check")).isZero();
    }
    new RowCheck().verify(EtcdFiles.unpack(dir, "3.7.db"));
  }

  @Test
  void takesFlagsInAnyPosition() throws Exception {
    String file = snapshot().toString();
    assertThat(run("--write-out=table", "snapshot", "--timeout", "500ms", "status", file)).isZero();
    assertThat(out.toString()).contains("TOTAL KEYS");
    assertThat(run("-w", "table", "snapshot", "status", "-wjson", file)).isZero();
    assertThat(out.toString()).startsWith("{\"hash\":");
    Path data = dir.resolve("data");
    String[] restore = {
      "--data-dir",
      data.toString(),
      "--mark-compacted",
      "snapshot",
      "--bump-revision",
      "1_000",
      "--skip-hash-check=0",
      "-w",
      "json",
      "restore",
      "--initial-cluster-token",
      "status",
      file
    };
    assertThat(run(restore)).as(err.toString()).isZero();
    assertThat(data.resolve("member/identity")).exists();
    refused(1, "unknown command \"bogus\" for \"quorate utl\"", "--data-dir", "d", "bogus");
    refused(1, "unknown flag: --bogus", "--bogus", "snapshot", "status", file);
  }

  @Test
  void takesAnArgumentWithAnAtSignAsItIs() throws Exception {
    String name = "@" + Files.writeString(dir.resolve("words"), "one two");
    refused(1, "stat " + name + ": no such file or directory", "snapshot", "status", name);
  }

  @Test
  void printsTheVersionAsEtcdutl() {
    assertThat(run("version")).isZero();
    assertThat(out.toString()).isEqualTo("etcdutl version: 3.7.5\nAPI version: 3.7\n");
  }

  @Test
  void bumpsTheRevision() throws Exception {
    assertThat(
            run(
                "snapshot",
                "restore",
                snapshot().toString(),
                "--data-dir=" + dir.resolve("data"),
                "--bump-revision=1000",
                "--mark-compacted"))
        .isZero();
    Path store = LmdbStore.file(dir.resolve("data/member/store"));
    Path bare = Files.copy(store, dir.resolve("bare.db"));
    assertThat(run("snapshot", "status", bare.toString())).isZero();
    assertThat(out.toString()).matches("[0-9a-f]+, 1007, 3, [0-9]+ kB, 3.7.0\n");
  }

  @Test
  void restoreRefusesAsEtcdutl() throws Exception {
    refused(128, "snapshot restore requires exactly one argument", "snapshot", "restore");
    String file = snapshot().toString();
    restoreRefused(
        128, "--mark-compacted required if --revision-bump > 0", file, "--bump-revision=5");
    restoreRefused(
        128, "--mark-compacted required if --revision-bump > 0", file, "--mark-compacted=true");
    restoreRefused(
        1,
        "invalid argument \"x\" for \"--bump-revision\" flag: strconv.ParseUint: parsing \"x\":"
            + " invalid syntax",
        file,
        "--bump-revision=x");
    restoreRefused(
        1, "couldn't find local name \"x\" in the initial cluster configuration", file, "--name=x");
    Path none = dir.resolve("none");
    refused(
        1,
        "open " + none + ": no such file or directory",
        "snapshot",
        "restore",
        none.toString(),
        "--data-dir=" + dir.resolve("d"));
    assertThat(dir.resolve("d")).doesNotExist();
  }

  @Test
  void statusRefusesAsEtcdutl() throws Exception {
    refused(128, "snapshot status requires exactly one argument", "snapshot", "status");
    Path none = dir.resolve("none");
    refused(
        1, "stat " + none + ": no such file or directory", "snapshot", "status", none.toString());
    String file = snapshot().toString();
    refused(4, "unsupported output format", "snapshot", "status", file, "-w", "xx");
    refused(1, "unknown flag: --bogus", "snapshot", "status", file, "--bogus");
    refused(1, "unknown command \"bogus\" for \"quorate utl\"", "bogus");
  }

  @Test
  void saveRefusesAsEtcdctl() {
    refused(128, "snapshot save expects one argument <filename>", "snapshot", "save");
    refused(
        5,
        "snapshot must be requested to one selected node, not multiple [a:1 b:2]",
        "snapshot",
        "save",
        "f",
        "--endpoints=a:1,b:2");
    refused(
        1,
        "invalid argument \"soon\" for \"--command-timeout\" flag: time: invalid duration \"soon\"",
        "snapshot",
        "save",
        "f",
        "--command-timeout=soon");
  }

  @Test
  void reportsAnUnreachableMemberWithinTheTimeout() throws Exception {
    int port = FreePorts.find(1).get(0);
    Path file = dir.resolve("s.db");
    assertThat(
            run(
                "snapshot",
                "save",
                file.toString(),
                "--endpoints=127.0.0.1:" + port,
                "--command-timeout=0.5s"))
        .isEqualTo(5);
    assertThat(err.toString()).startsWith("Error: ").contains(":" + port);
    assertThat(file).doesNotExist();
  }

  @Test
  void secureTransportMeansTlsForAnEndpointWithoutAScheme() throws Exception {
    String endpoint = "127.0.0.1:" + FreePorts.find(1).get(0);
    String file = dir.resolve("s.db").toString();
    String[] save = {
      "snapshot",
      "save",
      "--insecure-transport=false",
      file,
      "--endpoints=" + endpoint,
      "--command-timeout=0.5s"
    };
    assertThat(run(save)).isEqualTo(5);
    assertThat(err.toString()).contains("https://" + endpoint);
  }

  @Test
  void listsSubcommandsWithoutAny() {
    assertThat(run("snapshot")).isZero();
    assertThat(out.toString()).contains("save | status | restore");
    assertThat(run()).isZero();
    assertThat(run("snapshot", "restore", "--help")).isZero();
    assertThat(out.toString()).contains("--initial-cluster-token").contains("--bump-revision");
  }

  /** The list has only the first line of each description. */
  @ParameterizedTest
  @ValueSource(strings = {"--help", "snapshot --help", "backup --help"})
  void describesEachSubcommandInWholeSentences(String line) {
    assertThat(run(line.split(" "))).isZero();
    String list = out.toString().split("\nCommands:\n", 2)[1];
    assertThat(list.split("\n(?=  \\S)")).allMatch(command -> command.strip().endsWith("."));
  }
}
