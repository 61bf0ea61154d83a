package io.quorate.client.namespace;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Auth.Permission;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.Cursor;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.Stm;
import io.quorate.testkit.StoreFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Client#namespace} with a real store. */
class NamespaceTest extends StoreFixture {
  /** The keys right before and after those of the namespace, and its prefix. */
  private static final List<String> OUTSIDE = List.of("app", "app/", "app0");

  private static final Range ALL = Range.of(Interval.all());

  private Client app;

  @BeforeEach
  void surround() {
    app = client.namespace("app/");
    putAll(client, OUTSIDE.stream().map(Bytes::utf8).toList());
  }

  private static void putAll(Client target, List<Bytes> keys) {
    for (int from = 0; from < keys.size(); from += 100) {
      Stream<Bytes> part = keys.stream().skip(from).limit(100);
      get(target.txn(Txn.when().then(part.map(key -> Put.of(key, key)).toArray(Op[]::new))));
    }
  }

  private static List<String> keys(List<KeyValue> kvs) {
    return kvs.stream().map(KeyValue::keyText).toList();
  }

  private static List<String> keys(Client in, Range range) {
    return keys(get(in.range(range)).kvs());
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }

  @Test
  void storesKeysWithThePrefixAndReturnsThemWithout() {
    long revision = get(app.put("k", "1")).revision();
    assertThat(get(client.get("app/k"))).map(KeyValue::valueText).hasValue("1");
    KeyValue first = new KeyValue(Bytes.utf8("k"), Bytes.utf8("1"), revision, revision, 1, 0);
    assertThat(get(app.get("k"))).hasValue(first);
    assertThat(get(app.get("app"))).isEmpty();
    assertThat(get(app.put(Put.of("k", "2").withPrevious())).previous()).hasValue(first);
    get(app.put(Put.of("k", "ignored").keepingValue()));
    assertThat(get(app.range(Range.of("k").at(revision))).kvs()).containsExactly(first);
    assertThat(get(app.delete(Delete.of("k").withPrevious())).previous())
        .extracting(kv -> kv.keyText() + "=" + kv.valueText())
        .containsExactly("k=2");
  }

  @Test
  void intervalsWithoutAnEndStayInside() {
    List.of("a", "b", "c").forEach(key -> get(app.put(key, "")));
    assertThat(keys(app, ALL)).containsExactly("a", "b", "c");
    assertThat(keys(app, ALL.sorted(Range.SortBy.KEY, true).limit(2))).containsExactly("c", "b");
    assertThat(keys(app, Range.of(Interval.from(Bytes.utf8("b"))))).containsExactly("b", "c");
    assertThat(get(app.count(Interval.prefix("")))).isEqualTo(3);
    assertThat(get(app.delete(Delete.of(Interval.all()))).deleted()).isEqualTo(3);
    assertThat(keys(client, ALL)).isEqualTo(OUTSIDE);
  }

  /** Every interval over odd keys contains in a namespace what it contains without one. */
  @ParameterizedTest
  @ValueSource(strings = {"61", "61ff", "61ffff", "00", "ff", "ffff"})
  void everyIntervalMeansTheSameBehindAnyPrefix(String prefix) {
    List<Bytes> inside = Stream.of("00", "61", "ff", "ffff").map(NamespaceTest::hex).toList();
    Client view = client.namespace(hex(prefix));
    get(client.delete(Delete.of(Interval.all())));
    putAll(
        client,
        Stream.of("00", "01", "60", "61", "61fe", "61ff", "62", "6200", "fe", "ff", "fffe", "ffff")
            .map(NamespaceTest::hex)
            .filter(key -> key.equals(hex(prefix)) || !key.startsWith(hex(prefix)))
            .toList());
    putAll(view, inside);
    for (Bytes first : inside) {
      List<Interval> intervals =
          new ArrayList<>(List.of(Interval.of(first), Interval.prefix(first)));
      inside.forEach(end -> intervals.add(Interval.between(first, end)));
      for (Interval keys : intervals) {
        assertThat(get(view.range(Range.of(keys))).kvs())
            .as("%s", keys)
            .extracting(KeyValue::key)
            .isEqualTo(inside.stream().filter(keys::contains).toList());
      }
    }
  }

  @Test
  void emptyKeyIsRefusedAsWithoutANamespace() {
    Interval fromEmpty = Interval.between(Bytes.EMPTY, Bytes.utf8("z"));
    for (Client each : List.of(client, app)) {
      List<CompletionStage<?>> calls =
          List.of(
              each.get(""),
              each.put("", "v"),
              each.delete(""),
              each.range(Range.of(fromEmpty)),
              each.delete(Delete.of(fromEmpty)),
              each.txn(Txn.when(Compare.exists(""))),
              each.txn(Txn.when().then(Txn.when().then(Delete.of(fromEmpty)))));
      assertThat(calls)
          .allSatisfy(call -> assertThat(failure(call)).hasMessage(EtcdError.EMPTY_KEY.text()));
    }
    assertThat(keys(client, ALL)).isEqualTo(OUTSIDE);
  }

  @Test
  void namespacesNest() {
    Client inner = app.namespace("").namespace("in/");
    get(inner.put("k", "v"));
    get(app.put("out", "v"));
    assertThat(keys(inner, ALL)).containsExactly("k");
    assertThat(keys(app, ALL)).containsExactly("in/k", "out");
    assertThat(get(client.get("app/in/k"))).isPresent();
  }

  @Test
  void translatesEveryPartOfNestedTransactions() {
    Compare isEmpty =
        new Compare.OfNumber(Interval.all(), Compare.Field.VERSION, Compare.Is.EQUAL, 0);
    Txn fill = Txn.when(isEmpty).then(Put.of("a", "1"), Put.of("b", "2"));
    assertThat(get(app.txn(fill)).succeeded()).isTrue();
    Txn inner =
        Txn.when(Compare.value("a", "1"), Compare.exists("b"))
            .then(Put.of("a", "3").withPrevious(), Delete.of("b").withPrevious(), ALL);
    TxnResult outer = get(app.txn(Txn.when(isEmpty).otherwise(inner)));
    TxnResult result = (TxnResult) outer.results().get(0);
    assertThat(outer.succeeded()).isFalse();
    assertThat(result.succeeded()).isTrue();
    assertThat(((PutResult) result.results().get(0)).previous())
        .map(KeyValue::keyText)
        .hasValue("a");
    assertThat(keys(((DeleteResult) result.results().get(1)).previous())).containsExactly("b");
    assertThat(keys(result.range(2).kvs())).containsExactly("a");
    assertThat(get(client.get("app/a"))).map(KeyValue::valueText).hasValue("3");
  }

  @Test
  void streamsAndListsSpanPages() {
    List<String> names = IntStream.range(1_000, 1_700).mapToObj(Integer::toString).toList();
    putAll(app, names.stream().map(Bytes::utf8).toList());
    try (Cursor<KeyValue> kvs = app.blocking().stream(ALL)) {
      assertThat(keys(kvs.stream().toList())).isEqualTo(names);
    }
    List<KeyValue> listed = new ArrayList<>();
    try (Cursor<WatchSignal> signals = app.blocking().watch(Watch.prefix("").withList())) {
      WatchSignal.Listing part;
      do {
        part = (WatchSignal.Listing) signals.poll(WaitLimit.MAX).orElseThrow();
        assertThat(part.isFirst()).isEqualTo(listed.isEmpty());
        listed.addAll(part.kvs());
      } while (!part.isLast());
      assertThat(part.isFirst()).isFalse();
    }
    assertThat(keys(listed)).isEqualTo(names);
  }

  @Test
  void watchSeesOnlyItsOwnKeys() {
    long start = get(app.put("k", "1")).revision();
    putAll(client, OUTSIDE.stream().map(Bytes::utf8).toList());
    get(app.delete("k"));
    for (Interval keys : List.of(Interval.all(), Interval.between(Bytes.EMPTY, Bytes.utf8("z")))) {
      try (Cursor<WatchSignal> signals =
          app.blocking().watch(Watch.of(keys).at(start).withPrevious())) {
        List<Change> changes = new ArrayList<>();
        while (changes.size() < 2) {
          changes.addAll(signals.poll(WaitLimit.MAX).orElseThrow().changes());
        }
        assertThat(changes)
            .extracting(change -> change.kind() + " " + change.key())
            .containsExactly("PUT k", "DELETE k");
        assertThat(changes.get(1).previous()).map(KeyValue::keyText).hasValue("k");
      }
    }
  }

  @Test
  void leaseListsOnlyTheKeysOfTheNamespace() {
    Lease lease = get(app.lease(WaitLimit.MAX));
    get(app.put(Put.of("k", "").withLease(lease.id())));
    OUTSIDE.forEach(key -> get(client.put(Put.of(key, "").withLease(lease.id()))));
    assertThat(get(app.leases().timeToLive(lease.id(), true)).keys())
        .containsExactly(Bytes.utf8("k"));
    assertThat(get(client.leases().timeToLive(lease.id(), true)).keys()).hasSize(4);
    get(lease.revoke());
    assertThat(keys(client, ALL)).isEmpty();
  }

  @Test
  void lockIsThatOfTheFullName() {
    Duration ttl = WaitLimit.MAX;
    Mutex.Held held = get(Mutex.of(app, "lock", ttl).acquire());
    assertThat(get(Mutex.of(client, "app/lock", ttl).tryAcquire())).isEmpty();
    get(get(Mutex.of(client.namespace("other/"), "lock", ttl).acquire()).release());
    CompletionStage<Mutex.Held> next = Mutex.of(app, "lock", ttl).acquire();
    assertThat(get(app.txn(Txn.when(held.guard()))).succeeded()).isTrue();
    get(held.release());
    get(get(next).release());
  }

  @Test
  void otherRecipesWorkInside() {
    Election election = Election.of(app, "leader", WaitLimit.MAX);
    Election.Leadership leadership = get(election.campaign("me"));
    assertThat(get(election.leader())).map(Election.Leader::key).hasValue(leadership.key());
    get(leadership.resign());
    assertThat(get(Barrier.of(app, "barrier").hold())).isTrue();
    try (Cache cache = get(Cache.open(app, ""))) {
      CompletionStage<Stm.Done<Void>> done =
          Stm.of(app).run(view -> view.get("n").thenAccept(none -> view.put("n", "1")));
      get(cache.awaitRevision(get(done).revision(), WaitLimit.MAX));
      assertThat(cache.snapshot().keys().keySet()).map(Bytes::utf8).containsExactly("barrier", "n");
    }
  }

  @Test
  void permissionsNameWholeKeys() {
    Permission read = new Permission(Permission.Access.READ, Interval.prefix("app/"));
    get(app.auth().addRole("reader"));
    get(app.auth().permit("reader", read));
    assertThat(get(client.auth().permissions("reader"))).containsExactly(read);
  }

  @Test
  void closesTogetherWithItsClient() {
    try (Client first = clientAt(endpoint()).open();
        Client second = clientAt(endpoint()).open().namespace("a/")) {
      first.namespace("a/").close();
      assertThat(failure(first.get("k"))).isInstanceOf(ClientException.Closed.class);
      assertThat(get(second.get("k"))).isEmpty();
    }
  }
}
