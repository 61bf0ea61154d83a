package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeWatchStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches while members and connections fail. */
class WatchSubscriptionTest extends TwoMemberFixture {
  @AutoClose private final Client client = clock.open(Client.at(one.endpoint(), two.endpoint()));

  @BeforeEach
  void connect() {
    await().until(() -> one.health().listeners() + two.health().listeners() == 2);
  }

  private void until(BooleanSupplier condition) {
    clock.advanceUntil(client, condition);
  }

  private void silence(FakeGrpcMember member) {
    member.isMute = true;
    member.on(RpcMethods.MEMBER_LIST, call -> {});
    // Without calls, whose responses would show that the member is only busy.
    clock.advanceUntil(() -> {
      ConnectionState state = client.connectionState();
      return state.status() != ConnectionState.Status.READY
          || !state.detail().contains(member.endpoint());
    });
  }

  private SignalRecorder<WatchSignal> watch(Watch watch, long demand) {
    SignalRecorder<WatchSignal> recorder = new SignalRecorder<>(demand);
    client.watch(watch).subscribe(recorder);
    return recorder;
  }

  /** The delivered values, in order. */
  private static List<String> values(SignalRecorder<WatchSignal> recorder) {
    List<String> values = new ArrayList<>();
    for (WatchSignal signal : recorder.items()) {
      if (signal instanceof WatchSignal.Changes changes) {
        changes.changes().forEach(change -> values.add(change.kv().valueText()));
      }
    }
    return values;
  }

  private List<FakeWatchStream> streams() {
    List<FakeWatchStream> all = new ArrayList<>(one.watches());
    all.addAll(two.watches());
    return all;
  }

  private FakeWatchStream running() {
    until(() -> streams().stream().anyMatch(w -> !w.isOver() && !w.created().isEmpty()));
    return streams().stream().filter(w -> !w.isOver()).findFirst().orElseThrow();
  }

  @Test
  void deliversEachChangeOnceWhateverBreaks() {
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k").at(1), Long.MAX_VALUE);
    Random random = new Random(1);
    one.fragmentEvents = 2;
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      store.put("k", "v" + i);
      store.put("other", "x");
      written.add("v" + i);
      if (random.nextInt(15) == 0) {
        running().end(random.nextBoolean() ? Status.UNAVAILABLE : Status.OK);
      }
    }
    until(() -> values(recorder).size() >= written.size());
    assertThat(values(recorder)).isEqualTo(written);
    assertThat(recorder.hasViolation()).isFalse();
    assertThat(streams()).hasSizeGreaterThan(3);
  }

  @Test
  void deliversFragmentedRevisionAsOneSignal() {
    one.fragmentEvents = 2;
    two.fragmentEvents = 3;
    SignalRecorder<WatchSignal> recorder = watch(Watch.prefix("k").at(1), Long.MAX_VALUE);
    store.putAll(IntStream.range(0, 20).mapToObj(i -> "k" + i).toList(), "v");
    until(() -> values(recorder).size() == 20);
    assertThat(recorder.items()).filteredOn(WatchSignal.Changes.class::isInstance).hasSize(1);
  }

  @Test
  void watchFromNowStartsWithBookmarkAndMissesNothing() {
    store.put("k", "before");
    one.fragmentEvents = 1;
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k"), Long.MAX_VALUE);
    until(() -> recorder.items().contains(new WatchSignal.Bookmark(2)));
    running().end(Status.UNAVAILABLE);
    store.put("k", "after");
    until(() -> values(recorder).equals(List.of("after")));
  }

  @Test
  void listsAgainAfterCompaction() {
    store.put("k", "a");
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k").withList(), 1);
    until(() -> recorder.items().size() == 1);
    FakeWatchStream stream = running();
    // The client reopens the watch at once, and must find its revision compacted.
    synchronized (store) {
      stream.end(Status.UNAVAILABLE);
      store.put("k", "b");
      store.put("k", "c");
      store.compact(4);
    }
    recorder.request(Long.MAX_VALUE);
    until(() -> recorder.items().size() >= 3);
    assertThat(recorder.items().get(0))
        .isInstanceOfSatisfying(
            WatchSignal.Listing.class, list -> assertThat(list.revision()).isEqualTo(2));
    assertThat(recorder.items().get(1)).isEqualTo(new WatchSignal.Resync(2, 4));
    assertThat(recorder.items().get(2))
        .isInstanceOfSatisfying(
            WatchSignal.Listing.class,
            list -> assertThat(list.kvs().get(0).valueText()).isEqualTo("c"));
  }

  @Test
  void failsAsCompactedWithoutList() {
    IntStream.range(0, 5).forEach(i -> store.put("k", "v" + i));
    store.compact(4);
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k").at(2), Long.MAX_VALUE);
    until(recorder::isOver);
    assertThat(recorder.failure())
        .isInstanceOfSatisfying(
            ClientException.Compacted.class, why -> assertThat(why.revision()).isEqualTo(4));
  }

  @Test
  void failsWhenMemberRefusesIt() {
    Map.of(
            "etcdserver: permission denied", "etcdserver: permission denied",
            "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
                "etcdserver: permission denied",
            "mvcc: watcher range is empty", "mvcc: watcher range is empty")
        .forEach((said, text) -> {
          one.refuseWatches = said;
          two.refuseWatches = said;
          SignalRecorder<WatchSignal> recorder = watch(Watch.of("k"), Long.MAX_VALUE);
          until(recorder::isOver);
          assertThat(recorder.failure())
              .isExactlyInstanceOf(ClientException.Refused.class)
              .hasMessage(text);
        });
  }

  @Test
  void reopensAfterTemporaryCancel() {
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k").at(1), Long.MAX_VALUE);
    running().cancel("etcdserver: no leader");
    running().cancel("");
    store.put("k", "v");
    until(() -> values(recorder).equals(List.of("v")));
  }

  @Test
  void leavesSilentMember() {
    SignalRecorder<WatchSignal> recorder =
        watch(Watch.of("k").at(1).quiet(Watch.QUIET_MIN), Long.MAX_VALUE);
    FakeWatchStream first = running();
    FakeGrpcMember at = one.watches().contains(first) ? one : two;
    until(() -> first.progressRequests() > 0);
    silence(at);
    until(first::isOver);
    store.put("k", "v");
    until(() -> values(recorder).equals(List.of("v")));
  }

  @Test
  void leavesPausedMemberLongBeforeABookmarkIsDue() {
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k"), Long.MAX_VALUE);
    await().until(() -> !recorder.items().isEmpty());
    FakeWatchStream first = running();
    long pausedAt = clock.nanoTime();
    silence(one.watches().contains(first) ? one : two);
    assertThat(Duration.ofNanos(clock.nanoTime() - pausedAt))
        .isLessThanOrEqualTo(Duration.ofSeconds(3));
    await().until(first::isOver);
  }

  @Test
  void manyWatchesShareProbesOfMember() {
    List<SignalRecorder<WatchSignal>> all =
        IntStream.range(0, 200)
            .mapToObj(i -> watch(Watch.of("k").quiet(Watch.QUIET_MIN), Long.MAX_VALUE))
            .toList();
    until(() -> streams().stream().filter(w -> w.progressRequests() > 2).count() == 200);
    int asked = one.count(RpcMethods.MEMBER_LIST) + two.count(RpcMethods.MEMBER_LIST);
    assertThat(asked).isLessThan(200);
    silence(one);
    until(() -> one.watches().stream().allMatch(FakeWatchStream::isOver));
    assertThat(all).noneMatch(SignalRecorder::isOver);
  }

  @Test
  void slowSubscriberExertsBackpressure() {
    String value = "x".repeat(10_000);
    SignalRecorder<WatchSignal> recorder = watch(Watch.of("k").at(1), 1);
    for (int i = 0; i < 2_000; i++) {
      store.put("k", value);
    }
    clock.advance(client, Duration.ofSeconds(2));
    assertThat(running().held()).isGreaterThan(1_000);
    assertThat(recorder.items()).hasSize(1);
    recorder.request(Long.MAX_VALUE);
    until(() -> values(recorder).size() == 2_000);
  }

  @Test
  void throwingSubscriberDoesNotAffectOthers() {
    SignalRecorder<WatchSignal> other = watch(Watch.of("k").at(1), Long.MAX_VALUE);
    SignalRecorder<WatchSignal> bad = new SignalRecorder<>();
    bad.onItem =
        signal -> {
          throw new AssertionError("thrown by a test");
        };
    client.watch(Watch.of("k").at(1)).subscribe(bad);
    until(() -> streams().size() == 2);
    store.put("k", "v");
    until(() -> !values(other).isEmpty() && bad.items().size() == 1);
    until(() -> streams().stream().filter(FakeWatchStream::isOver).count() == 1);
    Stages.get(client.put("k", "w"));
    until(() -> values(other).equals(List.of("v", "w")));
  }
}
