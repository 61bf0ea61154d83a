package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.VirtualClock;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Cache.Snapshot;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.SingleServerFixture;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the cache of a prefix with the store. */
@Tag("java-client")
class CacheIT extends SingleServerFixture {
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final int KEYS = 20;
  private static final int WRITES = 300;

  private static Map<Bytes, KeyValue> stored(Client at, String prefix, long revision) {
    Map<Bytes, KeyValue> stored = new LinkedHashMap<>();
    Stages.get(at.range(Range.prefix(prefix).at(revision)))
        .kvs()
        .forEach(kv -> stored.put(kv.key(), kv));
    return stored;
  }

  /** Puts or deletes one to four keys, and sometimes puts one outside the prefix. */
  private static Txn write(Random random, String prefix, int number) {
    List<Op> ops = new ArrayList<>();
    int first = random.nextInt(KEYS);
    int count = 1 + random.nextInt(4);
    for (int i = 0; i < count; i++) {
      String key = prefix + (first + i) % KEYS;
      ops.add(random.nextInt(3) == 0 ? Delete.of(key) : Put.of(key, "v" + number));
    }
    if (random.nextInt(5) == 0) {
      ops.add(Put.of("elsewhere/" + prefix, "v" + number));
    }
    return Txn.when().then(ops.toArray(Op[]::new));
  }

  private static long writeMuch(Client by, String prefix, long seed) {
    Random random = new Random(seed);
    long revision = 0;
    for (int i = 0; i < WRITES; i++) {
      revision = Stages.get(by.txn(write(random, prefix, i))).revision();
    }
    return revision;
  }

  @Test
  void snapshotsEqualTheStoreAtTheirRevision() {
    writeMuch(client, "each/", 1);
    SignalRecorder<Snapshot> subscriber = new SignalRecorder<>();
    // Time stands still, so the client does not leave a member that stalls.
    try (Client patient = new VirtualClock().open(Client.at(server.clientUrl()))) {
      Cache cache = Stages.get(Cache.open(patient, "each/"));
      cache.snapshots().subscribe(subscriber);
      long last = writeMuch(client, "each/", 2);
      assertThat(Stages.get(cache.awaitRevision(last, WITHIN))).isGreaterThanOrEqualTo(last);
      await().atMost(WITHIN).until(() -> newest(subscriber).keys().equals(cache.snapshot().keys()));
      assertThat(subscriber.items()).hasSizeGreaterThan(WRITES / 10);
      assertThat(subscriber.items()).extracting(Snapshot::revision).isSorted();
      for (Snapshot snapshot : subscriber.items()) {
        assertThat(snapshot.standing()).isEqualTo(Standing.FOLLOWING);
        assertThat(snapshot.keys())
            .as("revision %s", snapshot.revision())
            .isEqualTo(stored(client, "each/", snapshot.revision()));
      }
      cache.close();
      await().atMost(WITHIN).until(subscriber::isComplete);
      assertThat(newest(subscriber).standing()).isEqualTo(Standing.ENDED);
      Stages.get(cache.ended());
    }
  }

  private static Snapshot newest(SignalRecorder<Snapshot> subscriber) {
    return subscriber.items().get(subscriber.items().size() - 1);
  }

  @Test
  void showsOwnWritesAfterAwaitRevision() {
    Cache cache = Stages.get(Cache.open(client, "own/"));
    for (int i = 0; i < 50; i++) {
      String value = "v" + i;
      long revision = Stages.get(client.put("own/key", value)).revision();
      Stages.get(cache.awaitRevision(revision, WITHIN));
      assertThat(cache.get("own/key")).map(KeyValue::valueText).hasValue(value);
    }
    long elsewhere = Stages.get(client.put("not-own/key", "x")).revision();
    assertThat(Stages.get(cache.awaitRevision(elsewhere, WITHIN)))
        .isGreaterThanOrEqualTo(elsewhere);
    CompletionStage<Long> future =
        cache.awaitRevision(elsewhere + 1_000_000, Duration.ofMillis(200));
    assertThat(Stages.failure(future)).isInstanceOf(RecipeException.TimedOut.class);
    CompletionStage<Long> left = cache.awaitRevision(elsewhere + 1_000_000, WITHIN);
    cache.close();
    assertThat(Stages.failure(left)).isInstanceOf(RecipeException.Closed.class);
    assertThat(cache.get("own/key")).map(KeyValue::valueText).hasValue("v49");
  }

  @Test
  void resumesAfterARestartAndResyncsAfterACompaction() throws Exception {
    Path own = Files.createDirectories(folder.resolve("restart"));
    try (ServerProcess other = ServerProcess.start(Servers.underTest(), own, List.of());
        InterceptingProxy between = new InterceptingProxy(other.clientPort());
        Client direct = Client.at(other.clientUrl()).callTimeout(WITHIN).open();
        Client through =
            Client.at(between.endpoint()).withoutMemberSync().callTimeout(WITHIN).open()) {
      writeMuch(direct, "far/", 3);
      Cache cache = Stages.get(Cache.open(through, "far/"));
      SignalRecorder<Snapshot> subscriber = new SignalRecorder<>();
      cache.snapshots().subscribe(subscriber);

      between.disconnect();
      other.kill();
      other.start();
      long first = Stages.get(direct.put("far/0", "after the restart")).revision();
      between.restore();
      Stages.get(cache.awaitRevision(first, WITHIN));
      assertThat(cache.snapshot().keys()).isEqualTo(stored(direct, "far/", first));
      await().atMost(WITHIN).until(() -> newest(subscriber).standing() == Standing.FOLLOWING);
      assertThat(subscriber.items()).extracting(Snapshot::standing).contains(Standing.RESYNCING);
      int earlier = subscriber.items().size();

      between.disconnect();
      other.kill();
      other.start();
      Snapshot before = cache.snapshot();
      long last = writeMuch(direct, "far/", 4);
      Stages.get(direct.compact(last, true));
      between.restore();
      Stages.get(cache.awaitRevision(last, WITHIN));
      assertThat(cache.snapshot().keys()).isEqualTo(stored(direct, "far/", last));
      await().atMost(WITHIN).until(() -> newest(subscriber).revision() >= last);
      await().atMost(WITHIN).until(() -> newest(subscriber).standing() == Standing.FOLLOWING);
      assertThat(subscriber.items())
          .filteredOn(snapshot -> snapshot.revision() < last && snapshot.revision() > first)
          .isEmpty();
      assertThat(subscriber.items().stream().skip(earlier))
          .filteredOn(snapshot -> snapshot.standing() == Standing.RESYNCING)
          .filteredOn(snapshot -> snapshot.revision() < last)
          .isNotEmpty()
          .allSatisfy(snapshot -> assertThat(snapshot.keys()).isEqualTo(before.keys()));
    }
  }

  @Test
  void closesWithTheClient() {
    Cache cache;
    SignalRecorder<Snapshot> subscriber = new SignalRecorder<>();
    try (Client other = Client.at(server.clientUrl()).open()) {
      cache = Stages.get(Cache.open(other, Interval.prefix("ends/")));
      cache.snapshots().subscribe(subscriber);
    }
    assertThat(Stages.failure(cache.ended())).isInstanceOf(ClientException.Closed.class);
    await().atMost(WITHIN).until(subscriber::isOver);
    assertThat(subscriber.failure()).hasMessageContaining("closed");
    assertThat(cache.snapshot().standing()).isEqualTo(Standing.ENDED);
  }

  @Test
  void typedCacheKeepsTheLastGoodValue() {
    Stages.get(client.put("typed/a", "1"));
    try (TypedCache<Long> cache = Stages.get(TypedCache.open(client, "typed/", Codec.LONG))) {
      List<String> changes = new CopyOnWriteArrayList<>();
      cache.onChange(
          change -> changes.add(change.previous().orElse(0L) + ">" + change.current().orElse(0L)));
      Stages.get(cache.awaitRevision(Stages.get(client.put("typed/a", "x")).revision(), WITHIN));
      assertThat(cache.get("typed/a")).contains(1L);
      assertThat(cache.malformed()).containsOnlyKeys(Bytes.utf8("typed/a"));
      Stages.get(client.put("typed/a", "2"));
      Stages.get(client.delete("typed/a"));
      await().atMost(WITHIN).until(() -> changes.size() == 3);
      assertThat(changes).containsExactly("0>1", "1>2", "2>0");
      assertThat(cache.malformed()).isEmpty();
    }
  }

  @Test
  void openFailsWithTheCauseWithoutAMember() {
    try (Client lost = Client.at("127.0.0.1:1").callTimeout(Duration.ofMillis(300)).open()) {
      assertThat(Stages.failure(Cache.open(lost, "a")))
          .isInstanceOf(ClientException.Unavailable.class)
          .hasMessageContaining("127.0.0.1:1");
    }
  }

  @Test
  void anErrorOfACodecOrListenerCostsOnlyItsKey() {
    Codec<String> codec =
        Codec.of(
            Codec.TEXT::encode,
            bytes -> {
              if (bytes.length == 0) {
                throw new StackOverflowError();
              }
              return Codec.TEXT.decode(bytes);
            });
    List<Bytes> heard = new CopyOnWriteArrayList<>();
    try (TypedCache<String> cache = Stages.get(TypedCache.open(client, "errors/", codec))) {
      cache.onChange(change -> {
        heard.add(change.key());
        throw new AssertionError("in a listener");
      });
      Stages.get(client.put("errors/a", "1"));
      Stages.get(client.put("errors/b", ""));
      Stages.get(client.put("errors/c", "3"));
      await().atMost(WITHIN).until(() -> heard.size() == 2);
      assertThat(heard).containsExactly(Bytes.utf8("errors/a"), Bytes.utf8("errors/c"));
      assertThat(cache.malformed()).containsOnlyKeys(Bytes.utf8("errors/b"));
    }
  }
}
