package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Ancestry;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.client.Client;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.net.peer.LogCapture;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.files.FileTrees;
import io.quorate.server.ReleasedData;
import io.quorate.server.TestMember;
import io.quorate.storage.journal.FileJournal;
import io.quorate.storage.journal.LogTails;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands for stopped members. Texts of hashkv and defrag were recorded from etcdutl 3.7.3.
 * Each {@code verify} and {@code repair} starts a JVM, so most of their tests are tagged {@code
 * clusters}.
 */
@Tag("slow")
class OfflineToolsTest extends UtlFixture {
  private void prints(String text, String... args) {
    assertThat(run(args)).as(err.toString()).isZero();
    assertThat(out.toString()).isEqualTo(text);
  }

  private void refused(String why, String... args) {
    assertThat(run(args)).isEqualTo(1);
    assertThat(err.toString()).isEqualTo("Error: " + why + "\n");
  }

  private String unzipped(String archive) throws IOException {
    ReleasedData.F7FD05D.unzip(archive, dir);
    return dir.toString();
  }

  private TestMember start(String name) throws Exception {
    return TestMember.start(dir, "--name=" + name, "--data-dir=" + dir);
  }

  private static Optional<String> get(TestMember member, String key) {
    try (Client client = member.client().open()) {
      return client.get(key).toCompletableFuture().join().map(kv -> kv.valueText());
    }
  }

  private static void put(TestMember member, String key) {
    try (Client client = member.client().open()) {
      client.put(key, "value").toCompletableFuture().join();
    }
  }

  private Path segment() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("member/journal"))) {
      return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
  }

  /** The end of the last record; zeros follow. */
  private static int end(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static void overwrite(Path file, long offset, int bytes) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(offset);
      open.write("x".repeat(bytes).getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Test
  void hashesASnapshotLikeTheMemberThatSavedIt() throws Exception {
    String file = unzipped("backup.zip") + "/backup.db";
    Properties said = ReleasedData.F7FD05D.said("stopped.txt");
    String newest = said.getProperty("hash.14");
    prints(newest + ", 14, 11\n", "hashkv", file);
    assertThat(run("hashkv", file, "--rev", "11")).isZero();
    assertThat(out.toString()).matches("[0-9]+, 11, 11\n");
    prints(
        "{\"hash\":" + newest + ",\"hashRevision\":14,\"compactRevision\":11}\n",
        "hashkv",
        file,
        "-w",
        "json");
    prints(
        "\"Hash\" : " + newest + "\n\"Hash revision\" : 14\n\"Compact revision\" : 11\n",
        "hashkv",
        file,
        "-w=fields");
    refused("mvcc: required revision has been compacted", "hashkv", file, "--rev=10");
    refused("mvcc: required revision is a future revision", "hashkv", file, "--rev=15");
    refused("accepts 1 arg(s), received 0", "hashkv");
    refused("stat /nope: no such file or directory", "hashkv", "/nope");
    refused(
        "invalid argument \"x\" for \"--rev\" flag: strconv.ParseInt: parsing \"x\": invalid"
            + " syntax",
        "hashkv",
        file,
        "--rev",
        "x");
  }

  @Test
  void reportsAMemberThatRuns() throws Exception {
    String data = unzipped("stopped.zip");
    String running =
        "data directory " + data + " is in use by process " + ProcessHandle.current().pid();
    DataDir held = DataDir.open(dir);
    for (List<String> command :
        List.of(
            List.of("hashkv", data),
            List.of("verify", data),
            List.of("repair", data),
            List.of("dump", "log", data))) {
      refused(running, command.toArray(String[]::new));
    }
    refused(
        "Failed to defragment etcd data[" + data + "] (" + running + ")",
        "defrag",
        "--data-dir",
        data);
    held.close();
  }

  @Test
  void defragmentsTheStore() throws Exception {
    String data = unzipped("stopped.zip");
    refused("required flag(s) \"data-dir\" not set", "defrag");
    prints("", "defrag", "--data-dir", data);
    assertThat(err.toString()).matches("defragmented .*: [0-9.]+ MB before, [0-9.]+ [kM]B after\n");
    assertThat(dir.resolve("member/store/gen-2/data.mdb")).exists();
    assertThat(run("verify", data)).as(err.toString()).isZero();
    refused(
        "Failed to defragment etcd data[/nope] (stat /nope/member/identity: no such file or"
            + " directory)",
        "defrag",
        "--data-dir=/nope");
  }

  @Test
  void showsLogAndStore() throws Exception {
    String data = unzipped("stopped.zip");
    assertThat(run("dump", "log", data)).as(err.toString()).isZero();
    assertThat(out.toString())
        .startsWith("segment file=" + data)
        .containsPattern("\nentry index=\\d+ term=\\d+ proposalId=\\w+ command=\\{write=\\{");
    assertThat(run("dump", "log", data, "-w=json")).isZero();
    assertThat(out.toString().lines()).allMatch(line -> line.startsWith("{\"type\":\""));
    assertThat(run("dump", "store", data)).as(err.toString()).isZero();
    String lease = ReleasedData.F7FD05D.said("stopped.txt").getProperty("lease");
    assertThat(out.toString())
        .contains("key=\"leased/kkkkk\" value=\"value\"", "lease=" + lease)
        .contains("\nlease id=" + lease + " ttl=1000000000\n", "\nmember id=");
    assertThat(run("dump", "store", data, "-w=json")).isZero();
    assertThat(out.toString())
        .contains("{\"type\":\"lease\",\"id\":" + Long.parseUnsignedLong(lease, 16) + ",");
  }

  @Test
  void decodesTheValuesOfLogAndStoreOnRequest() throws Exception {
    String data = unzipped("stopped.zip");
    for (String what : List.of("log", "store")) {
      assertThat(run("dump", what, data)).as(err.toString()).isZero();
      List<String> plain = out.toString().lines().toList();
      assertThat(run("dump", what, data, "--decode")).as(err.toString()).isZero();
      assertThat(out.toString()).containsPattern("value=\"value\".*\n  # text\n  value\n");
      assertThat(out.toString().lines().filter(line -> !line.startsWith("  "))).isEqualTo(plain);
      assertThat(run("dump", what, data, "--decode", "-w=json")).isZero();
      assertThat(out.toString())
          .contains(
              ",\"decoded\":[{\"format\":\"text\",\"description\":\"text\","
                  + "\"text\":\"value\"}]}\n");
    }
  }

  @Test
  void keepsALogUpToItsDamage() throws Exception {
    try (TestMember member = start("default")) {
      put(member, "a");
      put(member, "b");
    }
    overwrite(segment(), end(segment()) - 20, 1);
    assertThat(run("repair", dir.toString())).as(err.toString()).isZero();
    assertThat(out.toString())
        .matches(
            "skip revisions .*\ntruncate the log at offset \\d+ of .*: all writes after entry \\d+"
                + " are lost\ndone\n");
    try (TestMember member = start("default");
        Client client = member.client().open()) {
      assertThat(get(member, "a")).contains("value");
      assertThat(get(member, "b")).isEmpty();
      assertThat(Ancestry.decode(Stages.get(client.maintenance().ancestry())).forks())
          .singleElement()
          .matches(fork -> fork.cause() == Ancestry.Cause.REPAIR && fork.revision() == 2)
          .matches(fork -> fork.firstRevision() == Ancestry.firstRevisionAt(fork.time()));
    }
  }

  private static void truncate(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }

  @Test
  @Tag("tools")
  void verifyAndTheNextStartTellOfATruncatedLog() throws Exception {
    try (TestMember member = start("default")) {
      put(member, "a");
      put(member, "b");
    }
    truncate(segment(), end(segment()) - 1);
    assertThat(run("verify", dir.toString())).as(err.toString()).isZero();
    assertThat(out.toString()).containsPattern("torn record at offset [0-9]+ of " + segment());
    try (LogCapture log = LogCapture.of(FileJournal.class.getName())) {
      start("default").close();
      assertThat(log.lines())
          .anyMatch(line -> line.startsWith("truncated the log at an incomplete"));
    }
  }

  @Test
  @Tag("tools")
  void saysWhyAStoreThatWasCutInHalfIsCorrupt() throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
    Path data = dir.resolve("data");
    assertThat(run("snapshot", "restore", snapshot.toString(), "--data-dir=" + data)).isZero();
    Path store = LmdbStore.file(data.resolve("member/store"));
    truncate(store, Files.size(store) / 2);
    assertThat(run("verify", data.toString())).isEqualTo(1);
    assertThat(err.toString()).matches("Error: store is corrupt: \\S+: .*page.*\n");
  }

  @Test
  @Tag("tools")
  void beginsANewLogAfterTheStore() throws Exception {
    String data = unzipped("killed.zip");
    assertThat(run("verify", data)).as(err.toString()).isZero();
    assertThat(out.toString()).containsPattern("log: entries .*\nstore: revision ");
    overwrite(segment(), 20_000, 10);
    assertThat(run("verify", data)).isEqualTo(1);
    assertThat(err.toString()).contains("journal is corrupt: " + segment() + " at offset ");
    assertThat(run("repair", "--dry-run", data)).as(err.toString()).isZero();
    String steps = out.toString();
    assertThat(steps).contains("\nstart a new log after entry ").endsWith(" are lost\n");
    assertThat(run("verify", data)).as("nothing has changed").isEqualTo(1);
    prints(steps + "done\n", "repair", data);
    prints("nothing is damaged\n", "repair", data);
    try (TestMember member = start("m1")) {
      assertThat(get(member, "small/100")).isNotEmpty();
    }
    assertThat(dir.resolve("member/repaired/journal")).isNotEmptyDirectory();
  }

  @Test
  @Tag("tools")
  void beginsANewLogIfNoSegmentIsLeft() throws Exception {
    try (TestMember member = start("m1")) {
      assertThat(get(member, "none")).isEmpty();
    }
    Files.delete(segment());
    assertThat(run("repair", dir.toString())).as(err.toString()).isZero();
    assertThat(out.toString()).contains("\nstart a new log after entry ");
    prints("nothing is damaged\n", "repair", dir.toString());
  }

  @Test
  @Tag("tools")
  void rebuildsADamagedStoreFromTheLog() throws Exception {
    try (TestMember member = start("default")) {
      put(member, "a");
    }
    // Only the two meta pages stay whole.
    Path store = dir.resolve("member/store/gen-1/data.mdb");
    overwrite(store, 8192, (int) Files.size(store) - 8192);
    assertThat(run("verify", dir.toString())).isEqualTo(1);
    assertThat(err.toString()).startsWith("Error: store is corrupt: " + dir);
    assertThat(run("repair", dir.toString())).as(err.toString()).isZero();
    assertThat(out.toString()).contains("rebuilds it from the log\ndone\n");
    try (TestMember member = start("default")) {
      assertThat(get(member, "a")).contains("value");
    }
  }

  @Test
  @Tag("tools")
  void restoresKeysThatACompactionHasDropped() throws Exception {
    ReleasedData.BEFF47E1.unzip("dropped.zip", dir);
    assertThat(run("verify", dir.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("app/short", "lacks its row at revision");
    prints(
        "rebuild the keys from their revisions: nothing is lost\ndone\n", "repair", dir.toString());
    assertThat(run("verify", dir.toString())).as(err.toString()).isZero();
  }

  @Test
  @Tag("tools")
  void endsAQuarantineWhoseStoreAnEarlierReleaseHasDiscarded() throws Exception {
    ReleasedData.BEFF47E1.unzip("quarantined.zip", dir);
    prints(
        "lift the quarantine: the next start rebuilds the store from the log\ndone\n",
        "repair",
        dir.toString());
    try (TestMember member =
        TestMember.start(dir, "--name=m1", "--data-dir=" + dir, "--force-new-cluster")) {
      assertThat(get(member, "app/short")).contains("new");
    }
  }

  @Test
  @Tag("tools")
  void takesAnIntactStoreBackFromQuarantine(@TempDir Path other) throws Exception {
    String data = unzipped("stopped.zip");
    ReleasedData.BEFF47E1.unzip("quarantined.zip", other);
    Files.copy(other.resolve("member/store/quarantine"), dir.resolve("member/store/quarantine"));
    prints(
        "lift the quarantine: the revisions of the quarantined store are intact\ndone\n",
        "repair",
        data);
    try (TestMember member = start("m1")) {
      assertThat(get(member, "small/100")).isNotEmpty();
    }
  }

  @Test
  @Tag("tools")
  void forcesAMemberWhoseQuarantinedStoreHasADamagedRow(@TempDir Path other) throws Exception {
    Path snapshot = SnapshotFixtures.save(other.resolve("store"), other.resolve("s.db"));
    assertThat(run("snapshot", "restore", snapshot.toString(), "--data-dir=" + dir)).isZero();
    long damaged;
    try (TestMember member = start("default");
        Client client = member.client().open()) {
      damaged = Stages.get(client.put("damaged", "value")).revision();
      put(member, "a");
      Stages.get(client.maintenance().defragment());
    }
    Tampering.damageRevision(dir.resolve("member/store"), Revision.firstOf(damaged));
    ReleasedData.BEFF47E1.unzip("quarantined.zip", other);
    Files.copy(other.resolve("member/store/quarantine"), dir.resolve("member/store/quarantine"));
    assertThat(run("repair", dir.toString())).isOne();
    assertThat(err.toString()).contains("to read the intact rows");
    assertThat(run("force-new-cluster", dir.toString())).as(err.toString()).isZero();
    try (TestMember member = start("default");
        Client client = member.client().open()) {
      assertThat(get(member, "a")).contains("value");
      assertThat(Ancestry.decode(Stages.get(client.maintenance().ancestry())).forks().getLast())
          .matches(fork -> fork.revision() == damaged + 1 && fork.skips());
    }
  }

  @Test
  @Tag("tools")
  void reportsAnEntryThatCannotBeApplied() throws Exception {
    try (TestMember member = start("default");
        Client client = member.client().open()) {
      client.cluster().add(List.of("http://127.0.0.1:1"), true).toCompletableFuture().join();
    }
    // No membership change may begin in a joint membership.
    try (LmdbStore store = new LmdbStore(dir.resolve("member/store"), 1 << 30)) {
      SortedSet<Long> voters = store.meta().membership().voters();
      Membership joint = new Membership(voters, voters, new TreeSet<>(), new TreeSet<>(), false);
      store.writeCheckpoint(
          StateMachine.bootstrapMemtable(List.of()), new StoreMeta(1, 1, 1, -1, 0, joint));
    }
    assertThat(run("verify", dir.toString())).isEqualTo(1);
    assertThat(err.toString()).containsPattern("applying entry \\d+ fails: .*joint already");
    assertThat(dir.resolve("member/store/trial")).doesNotExist();
  }

  private LogEntry leaveAnUncommittedEntry() throws Exception {
    try (TestMember member = start("default")) {
      put(member, "a");
    }
    KvOp put = new KvOp.Put(Bytes.utf8("last"), Bytes.utf8("v"), 0, false, false, false);
    return LogTails.appendUncommitted(
        dir.resolve("member/journal"), CommandCodec.encode(1, new StateMachineCommand.Write(put)));
  }

  @Test
  @Tag("tools")
  void verifyPrintsTheTermOfTheLastEntryAndNotThatOfTheMember() throws Exception {
    LogEntry last = leaveAnUncommittedEntry();
    assertThat(run("verify", dir.toString())).as(err.toString()).isZero();
    assertThat(out.toString())
        .contains(" to %d, term %d at the last entry\n".formatted(last.index(), last.term()));
  }

  @Test
  void exportKeepsAnEntryThatMayBeCommittedButNotInTheStoreOfTheMember(@TempDir Path other)
      throws Exception {
    long last = leaveAnUncommittedEntry().index();
    assertThat(run("export", dir.toString(), other + "/e.db")).as(err.toString()).isZero();
    assertThat(other.toFile().list()).containsExactly("e.db");
    assertThat(run("snapshot", "status", other + "/e.db", "-w", "json")).isZero();
    assertThat(out.toString()).contains("\"revision\":3,\"totalKey\":2,");
    String behind =
        "Warning: the store ends at entry %d, and the log at %d".formatted(last - 1, last);
    assertThat(run("hashkv", dir.toString())).isZero();
    assertThat(err.toString()).startsWith(behind);
    assertThat(run("dump", "store", dir.toString())).isZero();
    assertThat(err.toString()).startsWith(behind);
  }

  @Test
  void restoreRefusesAStoreThatIsBehindItsLogButNotACopy(@TempDir Path other) throws Exception {
    leaveAnUncommittedEntry();
    Path file = dir.resolve("member/snap/db");
    String target = "--data-dir=" + other.resolve("restored");
    assertThat(run("snapshot", "restore", file.toString(), "--skip-hash-check", target)).isOne();
    assertThat(err.toString()).contains("later writes are omitted", "quorate utl export");
    assertThat(run("backup", "restore", "--target=" + file, "--skip-hash-check", target)).isOne();
    assertThat(err.toString()).contains("later writes are omitted", "quorate utl export");

    String copy = Files.copy(file, other.resolve("db")).toString();
    assertThat(run("snapshot", "restore", copy, "--skip-hash-check", target)).isZero();
  }

  @Test
  void exportRefusesAStoreWithoutItsLog(@TempDir Path other) throws Exception {
    String data = unzipped("killed.zip");
    assertThat(run("export", data, other + "/whole.db")).as(err.toString()).isZero();
    assertThat(run("hashkv", data)).isZero();
    assertThat(err.toString()).isEmpty();
    FileTrees.delete(dir.resolve("member/journal"));
    assertThat(run("export", data, other + "/e.db")).isEqualTo(1);
    assertThat(err.toString()).contains("journal ends at 0, but the store holds entry ");
    assertThat(other.resolve("e.db")).doesNotExist();
  }

  @Test
  void forceNewClusterRefusesAStoreWithoutItsLog() throws Exception {
    String data = unzipped("killed.zip");
    assertThat(run("export", data, dir + "/caught-up.db")).isZero();
    FileTrees.delete(dir.resolve("member/journal"));
    assertThat(run("force-new-cluster", data)).isOne();
    assertThat(err.toString()).contains("journal ends at 0, but the store holds entry ");
  }

  @Test
  void importNamesTheSourceThatHasAllWrites(@TempDir Path etcd) throws Exception {
    String target = "--data-dir=" + etcd.resolve("imported");
    assertThat(run("import", unzipped("killed.zip"), target)).isOne();
    assertThat(err.toString()).contains("quorate utl export");

    Files.createDirectories(etcd.resolve("member/wal"));
    Path db = Files.createDirectories(etcd.resolve("member/snap")).resolve("db");
    assertThat(run("import", Files.createFile(db).toString(), "--skip-hash-check", target)).isOne();
    assertThat(err.toString()).contains("import the directory " + etcd);
  }
}
