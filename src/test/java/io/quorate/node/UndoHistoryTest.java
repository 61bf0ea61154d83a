package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.value.Value;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.undo.PastListing;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoView;
import io.quorate.net.peer.LogCapture;
import io.quorate.node.config.UndoSettings;
import io.quorate.node.undo.UndoHistory;
import io.quorate.platform.files.Volume;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.testkit.StoredValues;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What members keep of compacted revisions, and when they give it up. */
class UndoHistoryTest extends SimulatedCluster {
  private static final PageLimits PAGE = new PageLimits(1_000, 1 << 20, 1 << 20);

  private void delete(String prefix) {
    KvOp deletion = new KvOp.DeleteRange(KeyRange.prefix(Bytes.utf8(prefix)), false);
    propose(leader(), new StateMachineCommand.Write(deletion));
  }

  private void compact() {
    propose(leader(), new StateMachineCommand.Compact(leader().revision()));
    pass(Duration.ofSeconds(1));
  }

  /** Writes, deletes and compacts {@code key}; returns the revision at which it existed. */
  private long retire(String key) {
    put(leader(), key, "v");
    long then = leader().revision();
    delete(key);
    compact();
    return then;
  }

  /** The pairs and the gaps, or that the revision is out of reach. */
  private List<String> past(long id, String prefix, long revision) {
    Node node = nodes.get(id);
    readIndex(node);
    PastRange range =
        new PastRange(KeyRange.prefix(Bytes.utf8(prefix)), Bytes.EMPTY, revision, true, PAGE);
    PastRange.Page stored = node.store().read(range::begin);
    return join(
        node.undo()
            .read(
                node.store().compacted(),
                view -> {
                  if (revision < view.firstRevision()) {
                    return List.of("compacted");
                  }
                  List<String> lines = new ArrayList<>();
                  for (SizedPair pair : range.complete(stored, view).pairs()) {
                    lines.add(
                        pair.kv().key().utf8()
                            + (pair.valueBytes() == Retired.LOST
                                ? " lost"
                                : "=" + pair.kv().value().bytes().utf8()));
                  }
                  view.gapsAfter(revision)
                      .forEach(gap -> lines.add("gap " + gap.first() + "-" + gap.last()));
                  view.excludedAfter(revision, range.keys())
                      .forEach(it -> lines.add("excluded " + it.utf8()));
                  return lines;
                }));
  }

  private List<File> files() {
    return Stream.of(store(1).resolve("undo").toFile().listFiles()).sorted().toList();
  }

  @Test
  void survivesACrashAtAnyPointOfACompaction() {
    bootstrap(1);
    for (int millis = 0; millis < 40; millis += 2) {
      put(leader(), "a", "v" + millis);
      long then = leader().revision();
      delete("a");
      propose(leader(), new StateMachineCommand.Compact(then + 1));
      pass(Duration.ofMillis(millis));
      kill(1);
      start(1);
      assertThat(past(1, "", then)).containsExactly("a=v" + millis);
    }
    assertThat(past(1, "", 2)).containsExactly("a=v0");
  }

  @Test
  void deletedKeysOutlastTenBudgetsOfRewrites() {
    undo = new UndoSettings(Duration.ofDays(1), 64 << 10, List.of());
    bootstrap(1);
    put(leader(), "hot0", "first");
    put(leader(), "ns/config", "rarely changed");
    put(leader(), "ns/object", "active");
    long then = leader().revision();
    put(leader(), "ns/config", "changed");
    put(leader(), "ns/object", "terminating");
    compact();
    delete("ns/object");
    Random random = new Random(1);
    for (int i = 1; i <= 1_000; i++) {
      put(leader(), "hot" + i % 20, new BigInteger(5_600, random).toString(36));
      if (i % 50 == 0) {
        compact();
        assertThat(files().stream().mapToLong(File::length).sum()).isLessThanOrEqualTo(64 << 10);
      }
    }
    assertThat(past(1, "", then))
        .containsExactly("hot0 lost", "ns/config=rarely changed", "ns/object=active");
  }

  @Test
  void largeCompactionSkipsOnlyIntermediateVersionsOfTheKeyThatFillsIt() {
    bootstrap(1);
    String hot = "/app/locks/alice/hot";
    put(leader(), hot, "before");
    compact();
    put(leader(), "/app/locks/alice/rare", "active");
    long then = leader().revision();
    put(leader(), "/app/locks/alice/rare", "terminating");
    for (int i = 0; i < 36; i++) {
      put(leader(), hot, "x".repeat(1 << 20));
    }
    put(leader(), hot, "last");
    delete("/app/");
    compact();
    long last = leader().revision();

    assertThat(past(1, "", then)).containsExactly(hot + "=before", "/app/locks/alice/rare=active");
    assertThat(past(1, hot, then + 2)).containsExactly(hot + " lost");
    assertThat(past(1, hot, last - 1)).containsExactly(hot + "=last");
    UndoView view = leader().undo().outline(last);
    assertThat(view.evictedAfter(then, KeyRange.prefix(Bytes.EMPTY)))
        .containsOnlyKeys(Bytes.utf8(hot));
    assertThat(
            PastListing.history(
                    Bytes.utf8(hot), then + 3, false, PAGE, new KeyHistory(List.of(), 0), view)
                .changes())
        .extracting(SizedPair::valueBytes)
        .containsExactly(Retired.LOST, "before".length());
    assertThat(metrics()).contains("eviction_age_seconds{prefix=\"#").doesNotContain("locks");
  }

  private String metrics() {
    MetricsText page = new MetricsText();
    leader().undo().writeTo(page);
    return page.toString();
  }

  @Test
  void deletionAboveTheBudgetIsCutOnlyByAHardLimit() {
    assertThat(UndoSettings.DEFAULT.isHardLimit()).isFalse();
    undo = new UndoSettings(Duration.ofDays(1), 32 << 10, List.of(), false);
    bootstrap(1);
    long earlier = retire("other");
    Random random = new Random(1);
    for (int i = 0; i < 40; i++) {
      put(leader(), "big/" + i, new BigInteger(12_000, random).toString(36));
    }
    long then = leader().revision();
    pass(Duration.ofSeconds(20));
    delete("big/");
    compact();
    assertThat(past(1, "", then)).hasSize(40);
    assertThat(metrics()).containsPattern("complete_seconds 2\\d\n");

    undo = new UndoSettings(Duration.ofDays(1), 32 << 10, List.of());
    restart(1);
    assertThat(past(1, "", then)).hasSizeBetween(8, 21).allMatch(it -> it.contains("="));
    assertThat(past(1, "", earlier)).containsExactly("other=v");
    assertThat(metrics()).contains("{prefix=").containsPattern("complete_seconds [1-9]\n");
  }

  @Test
  void manyCompactionsLeaveFewFiles() {
    bootstrap(1);
    for (int i = 0; i < 110; i++) {
      retire("k" + i);
    }
    assertThat(files()).hasSizeLessThan(97);
    for (int i = 0; i < 110; i++) {
      assertThat(past(1, "", 2 + 2 * i)).containsExactly("k" + i + "=v");
    }
  }

  @Test
  void damagedOrMissingFileIsAGap() throws IOException {
    bootstrap(1);
    Stream.of("a", "b", "c", "d").forEach(this::retire);
    Files.delete(files().get(2).toPath());
    try (RandomAccessFile file = new RandomAccessFile(files().get(1), "rw")) {
      file.seek(12);
      file.write('w');
    }
    assertThat(past(1, "", 4)).containsExactly("gap 4-7");
    assertThat(past(1, "", 2)).containsExactly("a=v", "gap 4-7");
    assertThat(past(1, "", 8)).containsExactly("d=v");
  }

  @Test
  void compactionFinishesIfNoFileCanBeWritten() throws IOException {
    bootstrap(1);
    Files.createFile(store(1).resolve("undo"));
    assertThat(past(1, "", retire("a"))).containsExactly("compacted");
    assertThat(NodeProbe.isCompacting(leader())).isFalse();
  }

  @Test
  void yieldsItsSpaceBeforeTheReserveIsTouched() {
    bootstrap(1);
    retire("a");
    volumes.put(1L, new Volume(ROOMY.totalBytes(), ROOMY.reserveBytes() + (1 << 20)));
    pass(Duration.ofSeconds(1));
    assertThat(files()).isEmpty();
    assertThat(leader().readiness().lacksSpace()).isFalse();
  }

  @Test
  void expiresAfterTheRetentionButNotByAClockThatJumps() {
    undo = new UndoSettings(Duration.ofSeconds(60), 1 << 20, List.of());
    bootstrap(1);
    pass(Duration.ofSeconds(40));
    long then = retire("a");
    skews.put(1L, Duration.ofDays(365));
    pass(Duration.ofSeconds(10));
    skews.clear();
    pass(Duration.ofSeconds(40));
    assertThat(past(1, "", then)).containsExactly("a=v");
    pass(Duration.ofSeconds(20));
    assertThat(files()).isEmpty();
  }

  @Test
  void excludedPrefixStaysMarkedAndTurningItOffDeletesAll() {
    undo = new UndoSettings(Duration.ofDays(1), 1 << 20, List.of(Bytes.utf8("secret/")));
    bootstrap(1);
    long then = retire("secret/a");
    undo = UndoSettings.DEFAULT;
    restart(1);
    assertThat(past(1, "", then)).containsExactly("excluded secret/");
    assertThat(past(1, "other", then)).isEmpty();
    undo = new UndoSettings(Duration.ZERO, 1 << 20, List.of());
    restart(1);
    retire("b");
    assertThat(files()).isEmpty();
  }

  @Test
  void dropsFilesThatAreNewerThanARestoredStore() throws IOException {
    bootstrap(1);
    retire("former");
    Path file = files().get(0).toPath();
    byte[] content = Files.readAllBytes(file);
    stop(1);
    machines.get(1L).wipe();
    Files.write(
        Files.createDirectories(store(1).resolve("undo")).resolve(file.getFileName()), content);
    start(1);
    assertThat(past(1, "", retire("new"))).containsExactly("new=v");
  }

  private static final String KEY_1 = "k8s:enc:aescbc:v1:key1:";
  private static final String KEY_2 = "k8s:enc:aescbc:v1:key2:";

  @Test
  void anotherEncryptionErasesAllEarlierVersions() {
    bootstrap(1);
    put(leader(), "a", "oldest");
    put(leader(), "b", KEY_1 + "x");
    put(leader(), "c", KEY_2 + "x");
    long first = leader().revision();
    put(leader(), "a", "plain");
    compact();
    put(leader(), "a", "latest");
    put(leader(), "b", KEY_1 + "y");
    long second = leader().revision();
    List.of("a", "b", "c").forEach(key -> put(leader(), key, KEY_2 + "z"));
    long third = leader().revision();
    List.of("a", "b", "c").forEach(this::delete);
    compact();

    assertThat(past(1, "", first)).containsExactly("a lost", "b lost", "c=" + KEY_2 + "x");
    assertThat(past(1, "", first + 1)).containsExactly("a lost", "b lost", "c=" + KEY_2 + "x");
    assertThat(past(1, "", second)).containsExactly("a lost", "b lost", "c=" + KEY_2 + "x");
    assertThat(past(1, "", third)).hasSize(3).allMatch(line -> line.endsWith(KEY_2 + "z"));
  }

  @Test
  void rotatedKeyOfKmsV2OrK3sIsAnotherEncryption() {
    bootstrap(1);
    String ciphertext = "x".repeat(2_000);
    for (int key : List.of(1, 1, 2)) {
      put(leader(), "k3s", StoredValues.k3s(key, ciphertext));
      put(leader(), "kms", StoredValues.kmsV2("kek-" + key, ciphertext));
      compact();
      assertThat(past(1, "", 3)).hasSize(2).allMatch(line -> line.endsWith("lost") == (key == 2));
    }
  }

  @Test
  void rotationRewritesTheHistoryOnce() {
    undo = new UndoSettings(Duration.ofDays(1), 1 << 20, List.of());
    bootstrap(1);
    Set<Object> oldest = new HashSet<>();
    for (String encryption : List.of(KEY_1, KEY_1, KEY_2)) {
      for (int i = 0; i < 1_000; i++) {
        put(leader(), "k" + (encryption.equals(KEY_2) ? i : i * 7 % 1_000), encryption + i);
      }
      propose(leader(), new StateMachineCommand.Compact(leader().revision()));
      assertHolds(
          Duration.ofSeconds(5),
          () -> {
            if (encryption.equals(KEY_2)) {
              oldest.add(files().getFirst().length());
            }
            return true;
          });
    }
    assertThat(files()).as("the steps").hasSizeGreaterThan(4);
    assertThat(oldest).as("the sizes of the oldest file").hasSize(2);
    assertThat(past(1, "", 1_001)).hasSize(1_000).allMatch(line -> line.endsWith("lost"));
  }

  private void put(Node node, String key, Bytes value) {
    KvOp put = new KvOp.Put(Bytes.utf8(key), Value.of(value).compressed(), 0, false, false, false);
    propose(node, new StateMachineCommand.Write(put));
  }

  @Test
  void defragmentationKeepsOnlyValuesThatAreKnownToBeNoSecret() {
    bootstrap(1);
    put(leader(), "/app/api-key", "plain");
    put(leader(), "/app/empty", "");
    put(leader(), "/app/kubeconfig", "{\"apiVersion\":\"v1\",\"kind\":\"Config\"}");
    put(leader(), "/app/object", StoredValues.json("Secret", "x"));
    put(leader(), "/app/release", StoredValues.protobuf("Secret", "x"));
    put(leader(), "/app/secrets/a", KEY_1 + "x");
    put(leader(), "/app/secrets/store", StoredValues.json("SecretStore", "x"));
    put(leader(), "/app/tokenizer", StoredValues.protobuf("Deployment", "x"));
    long then = leader().revision();
    delete("/app/");
    compact();
    List<String> before = past(1, "", then);
    assertThat(before).hasSize(8).noneMatch(line -> line.endsWith("lost"));
    try (LogCapture log = LogCapture.of(UndoHistory.class.getName())) {
      join(leader().maintenance().defragment());
      assertThat(log.withValues())
          .containsExactly(
              "erased values that may be secrets from the undo history: 4: " + (then + 1));
    }
    kill(1);
    start(1);
    assertThat(past(1, "", then))
        .containsExactly(
            "/app/api-key lost",
            "/app/empty=",
            "/app/kubeconfig lost",
            "/app/object lost",
            "/app/release lost",
            before.get(5),
            before.get(6),
            before.get(7));
  }

  @Test
  void defragmentationOfAMemberThatIsBehindFreesTheSpaceAndFails() {
    bootstrap(3);
    put(leader(), "a", "secret");
    long then = leader().revision();
    Node behind = follower();
    readIndex(behind);
    world.network().isolate(Set.of(behind.memberId()), nodes.keySet());
    delete("a");
    compact();
    assertThatThrownBy(() -> join(behind.maintenance().defragment()))
        .hasMessageContaining("is defragmented, but this member may still have deleted values");
    assertThat(store(behind.memberId()).resolve("gen-2")).exists();
    join(leader().maintenance().defragment());

    world.network().endFaults();
    await(() -> behind.revision() > then);
    join(behind.maintenance().defragment());
    assertThat(past(behind.memberId(), "", then)).doesNotContain("a=secret");
  }

  @Test
  void defragmentationErasesWhatWasEncryptedAnewDuringAGap() throws IOException {
    bootstrap(1);
    put(leader(), "a", KEY_1 + "x");
    long then = leader().revision();
    put(leader(), "a", KEY_1 + "y");
    compact();
    File before = files().getFirst();
    byte[] unerased = Files.readAllBytes(before.toPath());
    put(leader(), "a", KEY_2 + "z");
    compact();
    kill(1);
    files().forEach(file -> assertThat(file.delete()).isTrue());
    Files.write(before.toPath(), unerased);
    start(1);
    assertThat(past(1, "", then)).contains("a=" + KEY_1 + "x");
    join(leader().maintenance().defragment());
    assertThat(past(1, "", then)).contains("a lost");
  }
}
