package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Cache.Snapshot;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.client.recipe.core.CacheCore;
import io.quorate.testkit.SignalRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CacheCoreTest {
  private final List<String> decoded = new ArrayList<>();
  private final CacheCore<KeyValue> core = new CacheCore<>(this::decode);
  private final CacheChanges<KeyValue> changes =
      new CacheChanges<>("a cache", core.content().values());

  private KeyValue decode(KeyValue kv) {
    decoded.add(kv.keyText());
    return kv;
  }

  private boolean accept(WatchSignal signal) {
    boolean isChanged = core.accept(signal, changes::add);
    changes.drain();
    return isChanged;
  }

  private Snapshot snapshot() {
    return new Snapshot(core.revision(), core.content().values(), core.standing());
  }

  private static String text(CacheChange<KeyValue> change) {
    return change.keyText()
        + change.previous().map(KeyValue::modRevision).orElse(0L)
        + change.current().map(KeyValue::modRevision).orElse(0L);
  }

  private static KeyValue kv(String key, long revision) {
    return new KeyValue(Bytes.utf8(key), Bytes.utf8("v"), revision, revision, 1, 0);
  }

  private static WatchSignal listing(
      long revision, boolean isFirst, boolean isLast, String... keys) {
    return new WatchSignal.Listing(
        revision, List.of(keys).stream().map(key -> kv(key, revision)).toList(), isFirst, isLast);
  }

  private static WatchSignal changes(long revision, Change.Kind kind, String... keys) {
    return new WatchSignal.Changes(
        revision,
        List.of(keys).stream()
            .map(key -> new Change(kind, kv(key, revision), Optional.empty()))
            .toList());
  }

  private List<String> keys() {
    return keys(snapshot());
  }

  private static List<String> keys(Snapshot snapshot) {
    return snapshot.keys().keySet().stream().map(Bytes::utf8).toList();
  }

  @Test
  void showsListOnlyWhenItIsComplete() {
    assertThat(accept(listing(5, true, false, "a"))).isFalse();
    assertThat(core.hasReached(1)).isFalse();
    assertThat(keys()).isEmpty();
    // The list starts again, without the keys of the incomplete one.
    assertThat(accept(listing(6, true, false, "b"))).isFalse();
    assertThat(accept(listing(6, false, true, "c"))).isTrue();
    assertThat(core.hasReached(1)).isTrue();
    assertThat(keys()).containsExactly("b", "c");
    assertThat(core.revision()).isEqualTo(6);
  }

  @Test
  void keepsOldStateUntilNewListIsComplete() {
    accept(listing(5, true, true, "a", "b"));
    assertThat(accept(new WatchSignal.Resync(5, 9))).isTrue();
    accept(listing(9, true, false, "c"));
    Snapshot between = snapshot();
    assertThat(between.standing()).isEqualTo(Standing.RESYNCING);
    assertThat(between.revision()).isEqualTo(5);
    assertThat(keys(between)).containsExactly("a", "b");
    accept(listing(9, false, true, "d"));
    assertThat(keys()).containsExactly("c", "d");
    assertThat(core.revision()).isEqualTo(9);
    assertThat(snapshot().standing()).isEqualTo(Standing.FOLLOWING);
    assertThat(keys(between)).containsExactly("a", "b");
  }

  @Test
  void snapshotsAreImmutable() {
    accept(listing(5, true, true, "a"));
    Snapshot before = snapshot();
    assertThat(accept(changes(6, Change.Kind.PUT, "b", "c"))).isTrue();
    Snapshot after = snapshot();
    assertThat(accept(changes(7, Change.Kind.DELETE, "a", "b"))).isTrue();
    assertThat(keys(before)).containsExactly("a");
    assertThat(keys(after)).containsExactly("a", "b", "c");
    assertThat(keys()).containsExactly("c");
  }

  @Test
  void bookmarkAdvancesOnlyTheRevision() {
    accept(listing(5, true, true, "a"));
    assertThat(accept(new WatchSignal.Bookmark(8))).isFalse();
    assertThat(core.revision()).isEqualTo(8);
    core.end();
    assertThat(snapshot().standing()).isEqualTo(Standing.ENDED);
    assertThat(keys()).contains("a");
  }

  @Test
  void reportsEachChangeAndTheDifferenceOfANewList() {
    accept(listing(2, true, true, "a", "b", "c"));
    SignalRecorder<CacheChange<KeyValue>> subscriber = new SignalRecorder<>();
    changes.subscribe(subscriber);
    accept(changes(3, Change.Kind.PUT, "a"));
    accept(changes(4, Change.Kind.PUT, "a"));
    accept(new WatchSignal.Listing(9, List.of(kv("a", 4), kv("c", 8), kv("d", 9)), true, true));
    assertThat(subscriber.items())
        .map(CacheCoreTest::text)
        .containsExactly("a02", "b02", "c02", "a23", "a34", "b20", "c28", "d09");
    assertThat(decoded).containsExactly("a", "b", "c", "a", "a", "c", "d");
  }

  @Test
  void subscriberThatIsTooFarBehindGetsTheDifference() {
    accept(listing(2, true, true, "a"));
    SignalRecorder<CacheChange<KeyValue>> subscriber = new SignalRecorder<>(1);
    changes.subscribe(subscriber);
    int last = 3 + AbstractCache.BACKLOG_MAX;
    IntStream.rangeClosed(3, last)
        .forEach(revision -> accept(changes(revision, Change.Kind.PUT, "a")));
    changes.end(null);
    subscriber.request(Long.MAX_VALUE);
    assertThat(subscriber.items()).map(CacheCoreTest::text).containsExactly("a02", "a2" + last);
    assertThat(subscriber.isComplete()).isTrue();
  }
}
