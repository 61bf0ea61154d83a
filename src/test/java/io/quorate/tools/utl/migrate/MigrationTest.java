package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.MigrationLease;
import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.Interval;
import io.quorate.client.Lease;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateMember;
import io.quorate.embedded.QuorateOptions;
import io.quorate.platform.log.ProgressBar;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.tools.backup.ChangeSpool;
import io.quorate.tools.utl.UtlRun;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates between two new clusters; the copy has the larger minimum TTL. */
@Tag("slow")
class MigrationTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path dir;
  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> waits = new ArrayList<>();
  private final Map<String, String> endpoints = new TreeMap<>();
  private final Map<String, TestMember> members = new TreeMap<>();
  private Duration comparisonMax = HOUR;
  private Duration refusalMax = Duration.ZERO;
  private Duration silenceMax = HOUR;
  private Client source;
  private Client copy;

  @BeforeEach
  void start() throws Exception {
    source = start("source", "--bcrypt-cost=4");
    copy = start("copy", "--bcrypt-cost=4", "--election-timeout=2000");
  }

  private Client start(String name, String... flags) throws Exception {
    TestMember member = TestMember.start(dir.resolve(name), flags);
    open.add(0, member);
    members.put(name, member);
    endpoints.put(name, "127.0.0.1:" + member.clients());
    Client client = connect(name);
    open.add(0, client);
    return client;
  }

  private Client connect(String name) {
    return builder(List.of(name)).open();
  }

  private ClientBuilder builder(List<String> names) {
    return Client.at(names.stream().map(endpoints::get).toList())
        .withoutMemberSync()
        .callTimeout(WaitLimit.MAX);
  }

  private Migration migration(
      MigrationSide from, MigrationSide to, Duration interval, Consumer<String> report) {
    Migration migration =
        new Migration(
            from,
            to,
            dir,
            new Migration.Times(interval, comparisonMax, refusalMax, silenceMax),
            report);
    open.add(0, migration);
    return migration;
  }

  private MigrationSide from(String... names) {
    return new MigrationSide("--from", source, List.of(names), this::builder);
  }

  private MigrationSide to(String... names) {
    return new MigrationSide("--to", copy, List.of(names), this::builder);
  }

  private void refused(MigrationSide from, MigrationSide to, String why) {
    assertThatThrownBy(() -> migration(from, to, HOUR, lines::add).run(() -> true))
        .hasMessageMatching(why);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private long migrate(Consumer<String> onLine, BooleanSupplier isLast) throws Exception {
    lines.clear();
    long last = migration(onLine).run(isLast).revision();
    new Fence(source.maintenance()).lift();
    return last;
  }

  /** Its results go to {@link #lines}, without what it waits for. */
  private Migration migration(Consumer<String> onLine) {
    Consumer<String> report =
        line -> {
          // These appear only on a slow machine.
          if (!line.matches("comparing the keys.*|waiting for the copy, .*")) {
            (line.startsWith("waiting for ") ? waits : lines).add(line);
          }
        };
    return migration(from("source"), to("copy"), Duration.ZERO, report.andThen(onLine));
  }

  private long migrate() throws Exception {
    return migrate(line -> {}, () -> true);
  }

  private void differs(String how) {
    assertThatThrownBy(this::migrate).hasMessageStartingWith("the clusters differ: " + how);
    assertThat(new Fence(source.maintenance()).isRaised()).isFalse();
  }

  @Test
  void refusesACopyThatIsWrittenAfterTheLastRevisionAndTheSourceItself() {
    result(source.put("a", "1"));
    refused(from("source"), from("source"), "--from and --to name the same cluster");
    assertThat(result(source.leases().list())).isEmpty();
    BooleanSupplier enterAfterADeletion = () -> result(copy.delete("a")) != null;
    assertThatThrownBy(() -> migrate(line -> {}, enterAfterADeletion))
        .hasMessageStartingWith(
            "the copy is at revision 3 instead of 2: another client is writing");
  }

  @Test
  void tellsTheRealLagAndIsNotEqualWhileTheSourceIsAhead() throws Exception {
    result(source.put("a", "1"));
    Consumer<String> writer =
        line -> {
          if (line.startsWith("copying")) {
            // A large revision is copied alone.
            result(source.put("b", "1".repeat(300_000)));
            result(source.put("c", "1"));
          }
        };
    assertThat(migrate(writer, () -> true)).isEqualTo(4);
    assertThat(lines)
        .containsSubsequence(
            "copying from revision 1, 1 behind",
            "copied up to revision 2, 2 behind",
            "copied up to revision 3, 1 behind",
            "copied up to revision 4, 0 behind");

    BooleanSupplier enterBeforeAWrite =
        () -> lines.size() > 1 || result(source.put("d", "1")) == null;
    assertThat(migrate(line -> {}, enterBeforeAWrite)).isEqualTo(5);
    assertThat(lines.get(1)).matches("keys verified up to revision 4, hash \\w+, 1 behind");
  }

  @Test
  void isEqualOnlyWithEqualUsersRolesAndPasswordChanges() throws Exception {
    result(source.auth().addUser("new", "secret"));
    result(copy.auth().addUser("old", "secret"));
    differs("user \"new\" is only in the source, user \"old\" is only in the copy: make the same");
    result(source.auth().addUser("old", "secret"));
    result(copy.auth().addUser("new", "secret"));
    both(auth -> result(auth.addRole("r")));
    result(source.auth().grantRole("new", "r"));
    Auth.Permission read = new Auth.Permission(Auth.Permission.Access.READ, Interval.prefix("a"));
    result(copy.auth().permit("r", read));
    differs("user \"new\" has different roles in the copy, role \"r\" has different permissions");
    result(copy.auth().grantRole("new", "r"));
    result(source.auth().permit("r", read));
    result(source.auth().changePassword("old", "changed"));
    differs("the auth revision is 7 in the source and 6 in the copy, so passwords may differ");
    assertThatThrownBy(() -> migrate(line -> {}, () -> lines.size() > 1));
    assertThat(lines.get(2)).startsWith("Warning: the auth revision is 7");
    result(copy.auth().changePassword("old", "changed"));
    assertThat(migrate(line -> {}, () -> lines.size() > 1)).isEqualTo(1);
    assertThat(lines.get(1)).matches("keys verified up to revision 1, hash \\w+, 0 behind");
  }

  private void both(Consumer<Auth> change) {
    change.accept(source.auth());
    change.accept(copy.auth());
  }

  @Test
  void makesLeasesEqualOrSaysWhichDiffers() throws Exception {
    result(source.leases().grant(-5, HOUR));
    result(source.leases().grant(1, HOUR));
    result(copy.leases().grant(1, HOUR.multipliedBy(2)));
    result(copy.leases().grant(2, HOUR));
    result(source.leases().grant(3, Duration.ofSeconds(2)));
    result(source.leases().keep(3));
    migrate();
    assertThat(result(copy.leases().list())).contains(-5L, 1L).doesNotContain(2L);
    assertThat(result(copy.leases().timeToLive(1, false)).granted()).isEqualTo(HOUR);

    result(source.leases().grant(4, HOUR));
    result(copy.leases().grant(4, HOUR.multipliedBy(2)));
    result(source.put(Put.of("k", "v").withLease(4)));
    differs("lease 0000000000000004 has a TTL of 3600 s in the source and has a TTL of 7200 s");
  }

  @Test
  void refusesEndpointsOfSeveralClusters() throws Exception {
    String why = " names two clusters, \\w+ and \\w+: their cluster ids are \\w+ and \\w+";
    refused(from("source"), to("copy", "source"), "--to" + why);
    refused(from("source", "copy"), to("copy"), "--from" + why);
    migration(from("source", "source"), to("copy", "copy"), HOUR, lines::add).run(() -> true);
    assertThat(result(copy.leases().list())).isEmpty();
  }

  @Test
  void tellsClustersWithEqualIdsApart() throws Exception {
    Path snapshot = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
    for (String name : List.of("a", "b")) {
      String data = "--data-dir=" + dir.resolve(name);
      UtlRun.ok("snapshot", "restore", snapshot.toString(), data);
      start(name, data);
    }
    refused(from("source"), to("a", "b"), "--to names two clusters, a and b: they do not share .*");
    refused(from("a", "b"), to("b"), "--from and --to name the same cluster");
  }

  private boolean raiseAlarm() {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + endpoints.get("copy") + "/v3/maintenance/alarm"))
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"action\":\"ACTIVATE\",\"memberID\":1,\"alarm\":\"NOSPACE\"}"))
            .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    return result(http.sendAsync(request, HttpResponse.BodyHandlers.discarding())).statusCode()
        == 200;
  }

  @Test
  void refusesACopyWithAnAlarmAtTheEndAndAtTheStart() {
    String why = "the copy has the alarm NOSPACE";
    assertThatThrownBy(() -> migrate(line -> {}, this::raiseAlarm)).hasMessageStartingWith(why);
    assertThatThrownBy(this::migrate).hasMessageStartingWith(why);
    assertThat(lines).isEmpty();
  }

  /** The hash covers the order of the writes within each revision. */
  @Test
  void copiesEveryKindOfRevisionThatTheSourceAccepts() throws Exception {
    UnusualRevisions.write(source, 1);
    long revision = migrate();
    assertThat(result(copy.maintenance().hashKv(revision)))
        .isEqualTo(result(source.maintenance().hashKv(revision)));
  }

  private void restartCopy(String... flags) {
    try {
      members.put("copy", members.get("copy").startAgain(dir.resolve("copy"), flags));
      open.add(0, members.get("copy"));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void keepsFollowingTheSourceUntilTheCopyAcceptsARevision() throws Exception {
    source = start("generous", "--max-request-bytes=4000000");
    endpoints.put("source", endpoints.get("generous"));
    result(source.put("k", "v".repeat(3_000_000)));
    String hint = "at least --max-txn-ops=128 --max-request-bytes=3001065";
    assertThatThrownBy(this::migrate).hasMessageEndingWith(hint);

    refusalMax = HOUR;
    AtomicReference<Migration> migration = new AtomicReference<>();
    migration.set(
        migration(line -> {
          if (line.startsWith("waiting for the copy to accept")
              && migration.get().followed() == 2) {
            writeAndCompact(migration.get());
            members.get("copy").close();
            restartCopy("--max-request-bytes=3001065");
          }
        }));
    assertThat(migration.get().run(() -> true).revision()).isEqualTo(5);
  }

  @Test
  void comparesPairsWhereHashesProveNothing() throws Exception {
    for (Client cluster : List.of(source, copy)) {
      result(cluster.put("a", "1"));
      result(cluster.put("a", "2"));
      result(cluster.put("b", "1"));
    }
    result(copy.compact(3, true));
    assertThat(migrate(line -> {}, () -> lines.size() > 1)).isEqualTo(4);
    assertThat(lines)
        .contains("keys verified up to revision 4, compared without history, 0 behind");
    result(source.compact(4, true));
    result(source.put("c", "1"));
    assertThat(migrate()).isEqualTo(5);

    result(source.put("d", "1"));
    result(copy.put("d", "2"));
    assertThatThrownBy(this::migrate)
        .hasMessage("the clusters differ at revision 6: they have different keys or values");
    result(source.put("e", "1"));
    result(source.compact(7, true));
    assertThatThrownBy(this::migrate).hasMessageStartingWith("the source has compacted revision 6");
  }

  /** Writes two revisions, and compacts the first once the migration has seen both. */
  private void writeAndCompact(Migration migration) {
    result(source.put("a", "1"));
    long revision = result(source.put("a", "2")).revision();
    await().until(() -> migration.followed() == revision);
    result(source.compact(revision, true));
    result(source.put("b", "1"));
  }

  @Test
  void outlastsACompactionBetweenTheSnapshotAndTheStartOfTheCopy() throws Exception {
    AtomicReference<Migration> migration = new AtomicReference<>();
    migration.set(
        migration(line -> {
          if (line.startsWith("waiting for the copy at")) {
            List.of(source, copy).forEach(cluster -> result(cluster.put("snapshot", "1")));
            writeAndCompact(migration.get());
          }
        }));
    assertThat(migration.get().run(() -> true).toString()).matches("revision 5, hash \\w+");
  }

  @Test
  void writesNothingToAnotherClusterWhoseRevisionTheSourceHasCompacted() {
    AtomicReference<Migration> migration = new AtomicReference<>();
    migration.set(
        migration(line -> {
          if (line.startsWith("waiting for the copy at")) {
            result(copy.put("a", "other"));
            writeAndCompact(migration.get());
          }
        }));
    assertThatThrownBy(() -> migration.get().run(() -> true))
        .hasMessageStartingWith("the copy has another revision 2 than the source");
    assertThat(ClusterCopy.revision(copy)).isEqualTo(2);
  }

  @Test
  void doesNotRepeatALongComparisonWhileWritersAreStopped() throws Exception {
    comparisonMax = Duration.ZERO;
    BooleanSupplier enterAfterAWrite = () -> result(source.put("a", "1")) != null;
    assertThat(migration(line -> {}).run(enterAfterAWrite).toString())
        .matches("revision 2, hash \\w+ at revision 1 and the same changes since");
  }

  @Test
  void comparesTheRemainingPairsAtALaterRevisionAfterACompaction() throws Exception {
    for (Client cluster : List.of(source, copy)) {
      result(cluster.put("a", "1"));
      result(cluster.put("b", "1"));
    }
    result(source.compact(3, true));
    try (ProgressBar bar = ProgressBar.inLines(line -> {}, "")) {
      assertThat(new KeyComparison(from("source"), to("copy"), bar).run(2, () -> 3))
          .hasToString("revision 3, compared without history");
      assertThatThrownBy(() -> new KeyComparison(from("source"), to("copy"), bar).run(2, () -> 2))
          .hasMessageStartingWith("the keys cannot be compared");
    }
  }

  @Test
  void compactsTheCopyAsFarAsTheSourceAndTheCopiedRevisionsAllow() {
    for (int i = 0; i < 10; i++) {
      List.of(source, copy).forEach(cluster -> result(cluster.put("a", "1")));
    }
    result(source.compact(8, true));
    try (ClusterCopy keys = new ClusterCopy(source, to("copy"), new LeaseCopy(source, copy))) {
      keys.followCompaction(5);
      assertThat(result(copy.maintenance().hashKv(0)).compactRevision()).isEqualTo(5);
      keys.followCompaction(11);
      assertThat(result(copy.maintenance().hashKv(0)).compactRevision()).isEqualTo(8);
    }
  }

  /** Puts and deletions of few keys, as the source has written them. */
  private List<List<MvccKeyValue>> history(Random random, int count) {
    List<List<MvccKeyValue>> revisions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "k" + random.nextInt(3);
      if (random.nextBoolean() && result(source.get(key)).isPresent()) {
        long revision = result(source.delete(key)).revision();
        revisions.add(List.of(MvccKeyValue.tombstone(Bytes.utf8(key), revision)));
      } else {
        result(source.put(key, "v" + i));
        revisions.add(List.of(ChangeSpool.pair(result(source.get(key)).orElseThrow())));
      }
    }
    return revisions;
  }

  @Test
  void aBatchInAnyOrderAppliesOnlyTheNextRevisions() {
    Random random = new Random(1);
    List<List<MvccKeyValue>> revisions = history(random, 100);
    for (int done = 0; done < revisions.size(); ) {
      List<Txn> batch = ClusterCopy.batch(revisions.subList(done, Math.min(done + 6, 100)));
      List<Txn> shuffled = new ArrayList<>(batch);
      Collections.shuffle(shuffled, random);
      int first = done;
      for (Txn txn : shuffled) {
        if (result(copy.txn(txn)).succeeded()) {
          assertThat(txn).isSameAs(batch.get(done++ - first));
          assertThat(result(copy.txn(txn)).succeeded()).as("a repetition").isFalse();
        }
      }
    }
    assertThat(result(copy.maintenance().hashKv(0)))
        .isEqualTo(result(source.maintenance().hashKv(0)));
  }

  @Test
  void goesOnAfterRevisionsThatWereAppliedWithoutAResponse() throws Exception {
    List<List<MvccKeyValue>> revisions = history(new Random(2), 40);
    result(copy.txn(ClusterCopy.batch(revisions).get(0)));
    try (ClusterCopy keys = new ClusterCopy(source, to("copy"), new LeaseCopy(source, copy))) {
      while (!revisions.isEmpty()) {
        revisions.subList(0, keys.apply(revisions)).clear();
      }
    }
    assertThat(result(copy.maintenance().hashKv(0)))
        .isEqualTo(result(source.maintenance().hashKv(0)));
  }

  @Test
  void saysWhatItWaitsFor() throws Exception {
    result(source.put("first", "1"));
    assertThat(migrate(line -> {}, () -> waits.size() > 2)).isEqualTo(2);
    assertThat(waits)
        .containsExactly(
            "waiting for the copy at copy",
            "waiting for all members of both clusters, and comparing their keys",
            "waiting for you: press Enter to fence the source against writes",
            "waiting for the last revisions of the source, and comparing both clusters");
    assertThat(lines).noneMatch(line -> line.contains("equal"));
  }

  /** A migration after its cutover, with a lock that {@code lease} holds in the source. */
  private Migration cutOverWithLock(long lease) throws Exception {
    result(source.put(Put.of("lock", "holder").withLease(lease)));
    Migration migration = migration(line -> {});
    migration.run(() -> true);
    return migration;
  }

  @Test
  void keepsALockInTheCopyForAsLongAsItsHolderRenewsItInTheSource() throws Exception {
    Lease held = result(source.lease(Duration.ofSeconds(6)));
    Migration migration = cutOverWithLock(held.id());
    // This one expires later than the lock would.
    long witness = result(copy.leases().grant(Duration.ofSeconds(7)));
    migration.keepLeases(
        () -> {
          if (held.isHeld() && !result(copy.leases().list()).contains(witness)) {
            assertThat(result(copy.get("lock"))).isPresent();
            held.abandon();
          }
          return false;
        },
        line -> {});
    assertThat(held.isHeld()).as("the lock when migrate ends").isFalse();
    await().until(() -> result(copy.get("lock")).isEmpty());
  }

  @Test
  void renewsALeaseAgainAfterTheCopyWasDownForLongerThanItsTtl() throws Exception {
    result(copy.leases().grant(7, Duration.ofSeconds(6)));
    LeaseCopy leases = new LeaseCopy(source, copy);
    leases.keepPresent();
    Lease sameLease = result(copy.leases().keep(7));
    members.get("copy").close();
    await().until(() -> !sameLease.isHeld());
    restartCopy();
    long witness = result(copy.leases().grant(Duration.ofSeconds(9)));
    await()
        .until(() -> {
          leases.resume();
          return !result(copy.leases().list()).contains(witness);
        });
    assertThat(result(copy.leases().list())).containsExactly(7L);
  }

  @Test
  void takesOnlyTheOperatorsWordThatASilentSourceHasStopped() throws Exception {
    Migration migration = cutOverWithLock(result(source.leases().grant(HOUR)));
    List<String> told = new ArrayList<>();
    migration.keepLeases(
        () -> told.size() != 1,
        line -> {
          told.add(line);
          members.get("source").close();
        });
    assertThat(told.getFirst()).contains("the source still has them");
    assertThat(told.getLast()).contains("the source may still have them");
  }

  @Test
  void keepsRenewingWhileOtherMembersOfTheSourceServe() throws Exception {
    Quorate three = Quorate.start(QuorateOptions.defaults().withMembers(3));
    open.add(0, three);
    QuorateMember named =
        three.members().stream().filter(m -> !m.isLeader()).findAny().orElseThrow();
    three.endpoints().forEach(url -> endpoints.put(url.toString(), url.toString()));
    endpoints.put("source", named.endpoint().toString());
    source = connect("source");
    open.add(0, source);
    Migration migration = cutOverWithLock(result(source.leases().grant(HOUR)));
    List<String> told = new ArrayList<>();
    migration.keepLeases(
        () -> true,
        line -> {
          told.add(line);
          (told.size() == 1 ? List.of(named) : three.members()).forEach(QuorateMember::kill);
        });
    assertThat(told).hasSize(2).allMatch(line -> line.contains("the source still has them"));
  }

  @Test
  void givesTimesOnlyToRevisionsAfterTheCutover() throws Exception {
    result(source.put("a", "1"));
    result(source.put("a", "2"));
    migrate();
    assertThat(result(copy.leases().list())).isEmpty();
    Instant later = Instant.now().plusSeconds(60);
    assertThat(result(copy.maintenance().revisionAt(later))).isZero();
    result(copy.put("a", "3"));
    assertThat(result(copy.maintenance().revisionAt(later))).isEqualTo(4);
  }

  @Test
  void letsOnlyRootTurnOffTheTimes() {
    for (String name : List.of("root", "tenant")) {
      result(copy.auth().addUser(name, "pw"));
    }
    result(copy.auth().grantRole("root", "root"));
    result(copy.auth().enable());
    try (Client tenant = builder(List.of("copy")).user("tenant", "pw").open();
        Client root = builder(List.of("copy")).user("root", "pw").open()) {
      assertThatThrownBy(() -> result(tenant.leases().grant(MigrationLease.ID, HOUR)))
          .hasMessageEndingWith("permission denied");
      result(root.leases().grant(MigrationLease.ID, HOUR));
      assertThatThrownBy(() -> result(tenant.leases().revoke(MigrationLease.ID)))
          .hasMessageEndingWith("permission denied");
    }
  }

  @Test
  void failsIfTheSourceStaysSilentWithoutTheOperatorsWord() throws Exception {
    silenceMax = Duration.ZERO;
    Migration migration = cutOverWithLock(result(source.leases().grant(HOUR)));
    members.get("source").close();
    assertThatThrownBy(() -> migration.keepLeases(() -> false, line -> {}))
        .hasMessageEndingWith("make sure that all its members are stopped");
  }

  @Test
  void failsIfTheFenceIsLiftedAfterTheCutover() throws Exception {
    Migration migration = cutOverWithLock(result(source.leases().grant(HOUR)));
    Fence fence = new Fence(source.maintenance());
    fence.lift();
    result(source.put("late", "1"));
    fence.raise();
    assertThatThrownBy(() -> migration.keepLeases(() -> false, line -> {}))
        .hasMessageContaining("its changes after revision 2 are missing in the copy");
  }

  private void assertFenced() {
    for (var write : List.of(source.put("k", "v"), source.delete("a"), source.leases().revoke(1))) {
      assertThatThrownBy(() -> result(write)).hasMessageEndingWith("corrupt cluster");
    }
  }

  @Test
  void fenceStopsAllWritesUntilItIsLifted() throws Exception {
    result(source.leases().grant(1, HOUR));
    BooleanSupplier enterAfterAWrite = () -> result(source.put("a", "1")) != null;
    assertThat(migration(line -> {}).run(enterAfterAWrite).revision()).isEqualTo(2);
    assertFenced();
    assertThat(result(copy.maintenance().alarms())).isEmpty();

    String from = "--from=" + endpoints.get("source");
    assertThat(UtlRun.ok("migrate", from, "--lift-fence")).contains("the fence is lifted");
    assertThat(UtlRun.ok("migrate", from, "--lift-fence")).contains("has no fence");
    result(source.put("k", "v"));
  }

  @Test
  void failureLiftsOnlyAFenceOfTheSameRun() {
    result(source.auth().addRole("r"));
    assertThatThrownBy(() -> migration(line -> {}).run(() -> true))
        .hasMessageStartingWith("the clusters differ");
    result(source.leases().grant(1, HOUR));

    new Fence(source.maintenance()).raise();
    assertThatThrownBy(() -> migration(line -> {}).run(() -> true))
        .hasMessageStartingWith("the clusters differ");
    assertFenced();
  }

  @Test
  void isNotEqualIfTheFenceWasLiftedMeanwhile() {
    Consumer<String> operator =
        line -> {
          if (line.startsWith("waiting for the last")) {
            new Fence(source.maintenance()).lift();
          }
        };
    assertThatThrownBy(() -> migration(operator).run(() -> true))
        .hasMessageStartingWith("somebody has lifted the fence");
  }

  @Test
  void namesALeaseThatHasExpiredInTheCopy() {
    for (Client cluster : List.of(source, copy)) {
      result(cluster.leases().grant(7, HOUR));
      result(cluster.put(Put.of("leader", "1").withLease(7)));
    }
    result(copy.leases().revoke(7));
    String cause = "lease 0000000000000007 expired in the copy at revision 3: start over.*";
    refused(from("source"), to("copy"), cause);
    result(source.put("a", "1"));
    refused(from("source"), to("copy"), cause);
  }
}
