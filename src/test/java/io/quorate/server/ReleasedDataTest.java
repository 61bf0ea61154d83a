package io.quorate.server;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Leases;
import io.quorate.client.Range;
import io.quorate.node.datadir.SnapshotRestore;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.tools.ctl.CtlRun;
import io.quorate.tools.utl.UtlRun;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens data that earlier releases have written; {@code release/freeze} made it. */
@Tag("slow")
class ReleasedDataTest {
  @TempDir Path dir;

  private TestMember start() throws Exception {
    return TestMember.start(dir, "--name=m1", "--data-dir=" + dir);
  }

  private static Client client(TestMember member) {
    return member.client().open();
  }

  private static void checkHash(Client client, Properties said, long revision) {
    assertThat(get(client.maintenance().hashKv(revision)).hash())
        .as("hash at revision %d", revision)
        .isEqualTo(Long.parseLong(said.getProperty("hash." + revision)));
  }

  /** These stores lack the number of their keys, so the member has to count them. */
  private static void awaitKeyCount(TestMember member, Client client) {
    URI metrics = URI.create("http://127.0.0.1:" + member.clients() + "/metrics");
    await()
        .untilAsserted(() -> {
          long keys = get(client.count(Interval.all()));
          try (InputStream page = metrics.toURL().openStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                .contains("\netcd_debugging_mvcc_keys_total " + keys + "\n");
          }
        });
  }

  private static long number(Properties said, String name) {
    return Long.parseLong(said.getProperty(name));
  }

  private String identity() throws IOException {
    return Files.readString(dir.resolve("member/identity"));
  }

  @ParameterizedTest
  @EnumSource
  void opensTheDataOfAStoppedMember(ReleasedData release) throws Exception {
    release.unzip("stopped.zip", dir);
    Properties said = release.said("stopped.txt");
    try (TestMember member = start();
        Client client = client(member)) {
      assertThat(get(client.maintenance().status()).revision()).isEqualTo(number(said, "revision"));
      assertThat(get(client.count(Interval.all()))).isEqualTo(number(said, "keys"));
      for (String name : said.stringPropertyNames()) {
        if (name.startsWith("hash.")) {
          checkHash(client, said, Long.parseLong(name.substring(5)));
        }
      }
      long id = Long.parseUnsignedLong(said.getProperty("lease"), 16);
      Leases.Info lease = get(client.leases().timeToLive(id, true));
      assertThat(lease.keys()).extracting(Bytes::size).containsExactly(12, 457, 607);
      awaitKeyCount(member, client);
      assertThat(dir.resolve("member/snap/db")).isNotEmptyFile();
      assertThat(dir.resolve("member/wal")).isNotEmptyDirectory();
    }
  }

  /** Each writer puts the numbers from 1 on, and has heard of all up to the one that is noted. */
  @ParameterizedTest
  @EnumSource
  void findsAllThatAKilledMemberHadAcknowledged(ReleasedData release) throws Exception {
    release.unzip("killed.zip", dir);
    Properties said = release.said("killed.txt");
    assertThat(said).isNotEmpty();
    try (TestMember member = start();
        Client client = client(member)) {
      for (String key : said.stringPropertyNames()) {
        long acknowledged = number(said, key);
        long found = Long.parseLong(get(client.get(key)).orElseThrow().valueText());
        assertThat(found).as(key).isBetween(acknowledged, acknowledged + 1);
      }
      awaitKeyCount(member, client);
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoresASnapshot(ReleasedData release) throws Exception {
    release.unzip("backup.zip", dir);
    Properties said = release.said("stopped.txt");
    Path restored = dir.resolve("restored");
    SnapshotRestore.restore(
        new SnapshotRestore.Request(
            new AnySnapshot(dir.resolve("backup.db"), false),
            restored,
            new SnapshotRestore.ClusterFlags("m1", "m1=http://h:1", "t", "http://h:1"),
            0),
        (bytes, total) -> {});
    try (TestMember member = TestMember.start(dir, "--name=m1", "--data-dir=" + restored);
        Client client = client(member)) {
      // One more write followed the snapshot.
      checkHash(client, said, number(said, "revision") - 1);
      long id = Long.parseUnsignedLong(said.getProperty("lease"), 16);
      assertThat(get(client.leases().timeToLive(id, true)).keys()).hasSize(3);
      awaitKeyCount(member, client);
    }
  }

  /** The compaction has removed the first value of the key from the store. */
  @ParameterizedTest
  @EnumSource(from = "AT_7B41ABA8")
  void readsTheUndoHistory(ReleasedData release) throws Exception {
    assertThat(history(release, "small/3"))
        .containsSubsequence("fourth", "third", "second", "frozen first");
  }

  @ParameterizedTest
  @EnumSource(from = "AT_05F8D7BE")
  void findsADeletedKeyWithALeaseInTheUndoHistory(ReleasedData release) throws Exception {
    assertThat(history(release, "released")).containsSubsequence("(deleted)", "(not kept)");
  }

  private String history(ReleasedData release, String key) throws Exception {
    release.unzip("stopped.zip", dir);
    try (TestMember member =
        TestMember.start(dir, "--name=m1", "--data-dir=" + dir, "--undo-retention=876000h")) {
      String endpoint = "127.0.0.1:" + member.clients();
      return CtlRun.of(endpoint, "history", key, "--command-timeout=2m").out();
    }
  }

  /** Each version of the key has the numbers from 1 on, one on each line. */
  @ParameterizedTest
  @EnumSource(from = "AT_77C7ABEF")
  void joinsValuesThatAreStoredInPieces(ReleasedData release) throws Exception {
    release.unzip("pieces.zip", dir);
    Properties said = release.said("pieces.txt");
    try (TestMember member = start();
        Client client = client(member)) {
      assertThat(Tampering.hasPieces(dir.resolve("member/store"))).isTrue();
      checkHash(client, said, number(said, "revision"));
      checkNumbers(client, "pieces", 16_000);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "AT_05F8D7BE")
  void readsACompressedValue(ReleasedData release) throws Exception {
    release.unzip("pieces.zip", dir);
    assertThat(identity()).startsWith("format=6\n");
    try (TestMember member = start();
        Client client = client(member)) {
      checkNumbers(client, "compressed", 200_000);
    }
  }

  private static void checkNumbers(Client client, String key, int last) {
    assertThat(get(client.get(key)).orElseThrow().valueText().lines())
        .isEqualTo(IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList());
  }

  @Test
  void raisesTheDirectoryToTheMinimumFormat() throws Exception {
    ReleasedData.F7FD05D.unzip("stopped.zip", dir);
    String before = identity();
    try (TestMember member = start();
        Client client = client(member)) {
      get(client.get("a"));
      String raised = before.replace("format=1\n", "format=6\nreader=0.7.0\n");
      await().untilAsserted(() -> assertThat(identity()).isEqualTo(raised));
    }
  }

  @Test
  void revisionsFromBeforeTheUpgradeHaveNoTime() throws Exception {
    ReleasedData.AT_30EF7B04.unzip("stopped.zip", dir);
    try (TestMember member = start();
        Client client = client(member)) {
      get(client.put("a", "b"));
      String endpoint = "127.0.0.1:" + member.clients();
      CtlRun run = CtlRun.of(endpoint, "ls", "--command-timeout=2m", "--time=2020-01-01 12:00");
      assertThat(run.err()).contains("is unknown: times begin at");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "BEFF47E1, 2",
    "AT_30EF7B04, 3",
    "AT_014E9C08, 4",
    "AT_7B41ABA8, 4",
    "AT_6BCEE727, 4",
    "AT_861DB583, 4",
    "AT_77C7ABEF, 4",
    "AT_05F8D7BE, 6"
  })
  void opensUsersAndTheWritesOfAUser(ReleasedData release, int format) throws Exception {
    release.unzip("users.zip", dir);
    assertThat(identity()).startsWith("format=" + format + "\n");
    try (TestMember member = start();
        Client nobody = client(member);
        Client app = member.client().user("app", "secret").open()) {
      assertThat(get(app.get("app/stored"))).isPresent();
      assertThat(get(app.get("app/logged"))).isPresent();
      assertThatThrownBy(() -> get(app.get("other"))).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> get(nobody.get("app/stored"))).hasMessageContaining("user name");
    }
  }

  @ParameterizedTest
  @EnumSource(names = "F7FD05D", mode = EnumSource.Mode.EXCLUDE)
  void restoresABackup(ReleasedData release) throws Exception {
    release.unzip("chain.zip", dir);
    Properties said = release.said("stopped.txt");
    Path restored = dir.resolve("restored");
    UtlRun.ok(
        "backup",
        "restore",
        "--target=" + dir.resolve("chain"),
        "--work-dir=" + dir,
        "--bump-revision=0",
        // The first format has only the users of its base.
        release == ReleasedData.BEFF47E1 ? "--users=earlier" : "--skip-row-check=false",
        "--data-dir=" + restored);
    try (TestMember member = TestMember.start(dir, "--data-dir=" + restored);
        Client client = client(member)) {
      checkHash(client, said, number(said, "revision"));
      awaitKeyCount(member, client);
    }
    assertThat(UtlRun.ok("backup", "verify", "--target=" + dir.resolve("chain")))
        .endsWith(
            release == ReleasedData.BEFF47E1
                ? "are readable, but have no fingerprints to compare with\n"
                : "are good\n");
  }

  /** Nothing records that the second cluster was restored from the first. */
  @Test
  void continuesListsAndRestoresATargetWithARestoreInItsPast() throws Exception {
    ReleasedData.AT_05F8D7BE.unzip("restored.zip", dir);
    Properties said = ReleasedData.AT_05F8D7BE.said("restored.txt");
    String target = "--target=" + dir.resolve("chain");
    String former = "--time=" + said.getProperty("former");
    try (TestMember member = TestMember.start(dir, "--name=m1", "--data-dir=" + dir);
        Client client = client(member)) {
      String endpoint = "127.0.0.1:" + member.clients();
      String[] backUp = {"backup", target, "--endpoints=" + endpoint, "--base-every=876000h"};
      get(client.put("config", "continued"));
      assertThat(UtlRun.ok(backUp)).contains(".changes").doesNotContain(".base");

      CtlRun refusal =
          CtlRun.of(endpoint, "revert", "order", former, "--backup=" + dir.resolve("chain"));
      assertThat(refusal.exit()).isOne();
      String choice =
          (refusal.out() + refusal.err()).replaceFirst("(?s).*\\nquorate ctl ([^\\n]*).*", "$1");
      assertThat(CtlRun.of(endpoint, (choice + " --yes").split(" ")).exit()).isZero();
      assertThat(get(client.get("order")).orElseThrow().valueText()).isEqualTo("42");
    }
    assertThat(UtlRun.ok("backup", "list", target).lines())
        .filteredOn(line -> line.endsWith(".changes"))
        .hasSize(2);
    assertThat(UtlRun.ok("backup", "verify", target).lines())
        .filteredOn(line -> line.endsWith("are good"))
        .hasSize(2);
    assertThat(UtlRun.of("backup", "restore", target, "--dry-run").text())
        .contains("several timelines");
    assertThat(restoredValues(target, former)).containsExactly("former", "42");
    assertThat(restoredValues(target, "--time=" + said.getProperty("present")))
        .containsExactly("present");
  }

  private List<String> restoredValues(String target, String time) throws Exception {
    String restored = "--data-dir=" + Files.createTempDirectory(dir, "restored");
    UtlRun.ok("backup", "restore", target, time, restored);
    try (TestMember member = TestMember.start(dir, restored);
        Client client = client(member)) {
      return get(client.range(Range.of(Interval.all()))).kvs().stream()
          .map(KeyValue::valueText)
          .toList();
    }
  }

  @Test
  void replaysTheLogBeforeItRestoresADroppedKey() throws Exception {
    ReleasedData.BEFF47E1.unzip("created-again.zip", dir);
    try (TestMember member = start();
        Client client = client(member)) {
      assertThat(get(client.get("app/short")).orElseThrow().valueText()).isEqualTo("again");
    }
  }

  /** One transaction has deleted and put them; {@code release/freeze-faults} made the data. */
  @Test
  void restoresTheKeysThatACompactionHasDropped() throws Exception {
    ReleasedData.BEFF47E1.unzip("dropped.zip", dir);
    try (TestMember member = start();
        Client client = client(member)) {
      for (String key : new String[] {"app/short", "app/leased", "app/" + "k".repeat(600)}) {
        assertThat(get(client.get(key)).orElseThrow().valueText()).isEqualTo("new");
      }
      assertThat(get(client.get("app/deleted"))).isEmpty();
      get(client.leases().revoke(get(client.get("app/leased")).orElseThrow().lease()));
      assertThat(get(client.get("app/leased"))).isEmpty();
      awaitKeyCount(member, client);
    }
  }

  @Test
  void continuesAloneWithAMemberThatHasDiscardedItsStore() throws Exception {
    ReleasedData.BEFF47E1.unzip("quarantined.zip", dir);
    try (TestMember member =
            TestMember.start(dir, "--name=m1", "--data-dir=" + dir, "--force-new-cluster");
        Client client = client(member)) {
      assertThat(get(client.get("aaa")).orElseThrow().valueText()).isEqualTo("kept");
      assertThat(get(client.get("app/short")).orElseThrow().valueText()).isEqualTo("new");
    }
  }
}
