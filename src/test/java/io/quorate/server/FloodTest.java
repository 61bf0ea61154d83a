package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.testkit.Stages;
import io.quorate.tools.ctl.CtlRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose quota is filled with keys like those of Kubernetes. */
@Tag("slow")
class FloodTest {
  private static final int QUOTA_BYTES = 2_000_000;
  private static final String OBJECT = "o".repeat(20_000);
  private static final String EVENTS = "/registry/events/default/";
  private static final String PODS = "/registry/pods/default/";

  @TempDir Path dir;
  private TestMember member;
  private Client client;
  private BlockingClient store;

  private void start(String root, String... flags) throws Exception {
    Stream<String> quota = Stream.of("--quota-backend-bytes=" + QUOTA_BYTES);
    member = TestMember.start(dir, Stream.concat(quota, Stream.of(flags)).toArray(String[]::new));
    client = Client.at(endpoint()).withoutMemberSync().open();
    store = client.blocking();
    store.put(root + "namespaces/kube-system", "k8s");
  }

  @AfterEach
  void stop() {
    client.close();
    member.close();
  }

  private String endpoint() {
    return "127.0.0.1:" + member.clients();
  }

  private static Txn creation(String key) {
    return Txn.when(Compare.unchanged(key, 0)).then(Put.of(key, OBJECT));
  }

  private static ClientException.Refused refusalOf(IntConsumer write) {
    return catchThrowableOfType(
        ClientException.Refused.class, () -> IntStream.range(0, 200).forEach(write));
  }

  /** Lets the scans keep up, however slow the machine is. */
  private void fill(String prefix) {
    IntStream.range(0, 85).forEach(i -> store.txn(creation(prefix + "first-" + i)));
    await().until(() -> usage().contains("\"flood\""));
  }

  private ClientException.Refused flood(String prefix) {
    return refusalOf(i -> store.txn(creation(prefix + i)));
  }

  private String usage() {
    return CtlRun.of(endpoint(), "usage", "-w", "json").out();
  }

  private String doctor() {
    return CtlRun.of(endpoint(), "doctor", "--window=100ms").out();
  }

  private long inUseBytes() {
    return Stages.get(client.maintenance().status()).db().inUseBytes();
  }

  private void assertAlarm(ClientException.Refused refusal) {
    assertThat(refusal).hasMessage(EtcdError.NO_SPACE.text());
    assertThat(Stages.get(client.maintenance().alarms())).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/, events/default/, events",
    "/a/b/, example.com/reports/, reports.example.com",
    "/, services/specs/default/, services"
  })
  void onlyNewObjectsOfTheFloodAreRefused(String root, String directory, String resource)
      throws Exception {
    start(root);
    String prefix = root + directory;
    fill(prefix);
    ClientException.Refused refusal = flood(prefix);
    assertThat(refusal.error()).contains(EtcdError.NO_SPACE);
    assertThat(refusal)
        .hasMessageMatching(
            ".* space exceeded by " + resource + ", which take [12].. MB of the quota of 2.0 MB.*");
    assertThat(inUseBytes()).isBetween(QUOTA_BYTES - 2L * OBJECT.length(), (long) QUOTA_BYTES);

    long revision = store.put(prefix + "0", OBJECT).revision();
    Txn update = Txn.when(Compare.unchanged(prefix + "0", revision));
    assertThat(store.txn(update.then(Put.of(prefix + "0", OBJECT))).succeeded()).isTrue();
    assertThat(store.txn(creation(root + "configmaps/default/a")).succeeded()).isTrue();
    assertThat(store.lease(Duration.ofMinutes(1)).id()).isNotZero();
    assertThat(inUseBytes()).isGreaterThan(QUOTA_BYTES);
    assertThat(refusalOf(i -> store.put(prefix + "plain", "v"))).hasMessageContaining(resource);
    assertThat(Stages.get(client.maintenance().alarms())).isEmpty();

    store.compact(store.delete(Delete.of(Interval.prefix(prefix + "first-"))).revision(), true);
    await().ignoreExceptions().until(() -> store.txn(creation(prefix + "again")).succeeded());
  }

  @Test
  void doctorNamesTheResourceBeforeAndAfterItIsClosed() throws Exception {
    start("/registry/");
    fill(EVENTS);
    IntStream.range(0, 8).forEach(i -> store.txn(creation(EVENTS + "second-" + i)));
    await().untilAsserted(() -> assertThat(doctor()).contains("will refuse new events in about"));
    flood(EVENTS);
    assertThat(doctor()).contains("QuorateResourceClosed", "refuses new events, which take");
  }

  @Test
  void aResourceStaysClosedUntilATenthOfTheQuotaIsFree() throws Exception {
    start("/registry/");
    fill(EVENTS);
    flood(EVENTS);
    IntStream.range(0, 4).forEach(i -> store.delete(EVENTS + "first-" + i));
    store.compact(store.put("compact_rev_key", "1").revision(), true);
    await().until(() -> inUseBytes() < QUOTA_BYTES - 3 * OBJECT.length());
    assertThat(refusalOf(i -> store.put(EVENTS + "small", "v"))).hasMessageContaining("events");
    // The objects have the right size, so a revert must report the real obstacle.
    CtlRun revert = CtlRun.of(endpoint(), "revert", EVENTS, "--prefix", "--yes");
    assertThat(revert.err()).contains("space exceeded by events");
  }

  /** Events have just over half of the bytes when they are closed, and others go on to 107%. */
  private void closeEventsNarrowly() throws Exception {
    start("/registry/");
    IntStream.range(0, 52).forEach(i -> store.txn(creation(EVENTS + i)));
    IntStream.range(0, 35).forEach(i -> store.txn(creation(PODS + i)));
    await().until(() -> usage().contains("\"flood\""));
    IntStream.range(0, 19).forEach(i -> store.txn(creation("/registry/secrets/default/" + i)));
    await().until(() -> usage().contains("\"closed\":true"));
  }

  @Test
  void aRestartFindsAFloodThatTheReserveHasOutgrown() throws Exception {
    closeEventsNarrowly();
    member.close();
    member = member.startAgain(dir, "--quota-backend-bytes=" + QUOTA_BYTES);
    await().until(() -> usage().contains("\"closed\":true"));
    assertThat(doctor()).contains("new events");
  }

  @Test
  void aPartialCleanupLowersTheSizeButOpensNothing() throws Exception {
    closeEventsNarrowly();
    IntStream.range(0, 12).forEach(i -> store.delete(EVENTS + i));
    store.compact(store.put("compact_rev_key", "1").revision(), true);
    await()
        .untilAsserted(() -> assertThat(usage()).contains("\"size_bytes\":80", "\"closed\":true"));
  }

  @Test
  void aCleanupEndsTheWarning() throws Exception {
    start("/registry/");
    fill(EVENTS);
    flood(EVENTS);
    IntStream.range(0, 21).forEach(i -> store.delete(EVENTS + "first-" + i));
    store.compact(store.put("compact_rev_key", "1").revision(), true);
    await()
        .untilAsserted(
            () -> assertThat(usage()).contains("\"size_bytes\":15", "\"closes_in_seconds\":-1"));
  }

  @Test
  void concurrentCreationsLeaveTheReserveToOthers() throws Exception {
    start("/registry/");
    fill(EVENTS);
    List<CompletableFuture<Boolean>> refusals =
        IntStream.range(0, 100)
            .mapToObj(i -> client.txn(creation(EVENTS + i)).handle((_, error) -> error != null))
            .map(stage -> stage.toCompletableFuture())
            .toList();
    assertThat(refusals.stream().map(Stages::get)).contains(true, false);
    assertThat(inUseBytes()).isLessThan(QUOTA_BYTES);
  }

  @Test
  void aWriteBeforeTheFirstScanRaisesNoAlarm() throws Exception {
    start("/registry/");
    store.put(EVENTS + "a", "e".repeat(1_400_000));
    store.put("/registry/configmaps/default/a", "c".repeat(700_000));
    await().until(() -> usage().contains("\"closed\":true"));
    assertThat(Stages.get(client.maintenance().alarms())).isEmpty();
  }

  @Test
  void aClientWithoutPermissionLearnsNothing() throws Exception {
    start("/registry/");
    fill(EVENTS);
    flood(EVENTS);
    Stages.get(client.auth().addUser("root", "r"));
    Stages.get(client.auth().grantRole("root", "root"));
    Stages.get(client.auth().addUser("guest", "g"));
    Stages.get(client.auth().enable());
    try (Client guest = Client.at(endpoint()).withoutMemberSync().user("guest", "g").open()) {
      assertThat(refusalOf(i -> guest.blocking().put(EVENTS + "new", "v")))
          .hasMessage(EtcdError.PERMISSION_DENIED.text());
    }
  }

  @Test
  void theEndOfTheReserveRaisesTheAlarm() throws Exception {
    start("/registry/");
    fill(EVENTS);
    assertAlarm(refusalOf(i -> store.put(EVENTS + "first-0", OBJECT)));
    assertThat(inUseBytes()).isBetween(2_450_000L, 2_500_000L);
  }

  /** Waits for the scan at the quota, after which no write may use the reserve. */
  private void assertAlarmAtTheQuota(IntConsumer write) {
    for (int i = 0; inUseBytes() < QUOTA_BYTES; i++) {
      write.accept(i);
    }
    await()
        .until(
            () -> catchThrowableOfType(ClientException.class, () -> store.put("k", "v")) != null);
    assertAlarm(refusalOf(i -> store.put("k", "v")));
    assertThat(inUseBytes()).isLessThan(QUOTA_BYTES * 11L / 10);
  }

  @Test
  void aFloodOfUpdatesRaisesTheAlarm() throws Exception {
    start("/registry/");
    store.put(PODS + "innocent", "p".repeat(400_000));
    assertAlarmAtTheQuota(i -> store.put(EVENTS + "hot", OBJECT));
  }

  @Test
  void twoResourcesWithLessThanHalfEachRaiseTheAlarm() throws Exception {
    start("/registry/");
    store.put("/registry/secrets/default/a", "s".repeat(200_000));
    assertAlarmAtTheQuota(
        i -> store.txn(creation("/registry/example.com/" + (i % 2 == 0 ? "as/" : "bs/") + i)));
  }

  @Test
  void leasesAreNeverClosed() throws Exception {
    start("/registry/");
    assertAlarmAtTheQuota(i -> store.txn(creation("/registry/leases/default/" + i)));
  }

  @Test
  void aStoreWithoutKubernetesHasNoReserve() throws Exception {
    start("no-root/");
    assertAlarm(flood(EVENTS));
    assertThat(inUseBytes()).isLessThan(QUOTA_BYTES);
  }

  @Test
  void protectionCanBeTurnedOff() throws Exception {
    start("/registry/", "--flood-protection=false");
    assertAlarm(flood(EVENTS));
    assertThat(inUseBytes()).isLessThan(QUOTA_BYTES);
  }
}
