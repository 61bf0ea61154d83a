package io.quorate.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.core.watch.FakeHistory;
import io.quorate.core.watch.RevisionEvents;
import io.quorate.core.watch.WatchLimits;
import io.quorate.core.watch.WatchStats;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.node.ReadAccess;
import io.quorate.node.watch.WatchActor;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.WatchCancelRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.FakeMemberFacts;
import io.quorate.server.api.FakeResponseStream;
import io.quorate.server.api.RequireLeaderInterceptor;
import io.quorate.server.api.common.ResponseHeaderCodec;
import io.quorate.testkit.InternalErrorCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchServiceTest {
  /** No revision of these tests is so large that it is sent from the store. */
  private static final ReadAccess NO_STORE =
      new ReadAccess(null, null, null, null, null, null, null);

  private static final RequestContext CONTEXT =
      RequestContext.of("/etcdserverpb.Watch/Watch", Map.of());

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create();

  private final FakeHistory history = new FakeHistory();
  private final FakeMemberFacts facts = new FakeMemberFacts();
  private final FakeResponseStream out = new FakeResponseStream();
  private final AtomicInteger failures = new AtomicInteger();
  private ActorRef<WatchActor.Command> actor;
  private WatchService service;
  private StreamHandler stream;

  private void start(WatchLimits limits, WatchGuard guard) {
    long start = System.nanoTime();
    actor =
        kit.spawn(
            WatchActor.create(
                new WatchActor.Settings(
                    limits,
                    history.revision(),
                    history.compacted,
                    () -> System.nanoTime() - start,
                    bound -> bound / 2,
                    new AtomicBoolean()),
                read ->
                    failures.getAndDecrement() > 0
                        ? CompletableFuture.failedFuture(new IOException("disk is slow"))
                        : CompletableFuture.completedFuture(history.read(read))));
    service = new WatchService(actor, NO_STORE, facts, guard, 1 << 20, null);
    stream = service.open(CONTEXT, out);
  }

  private void start() {
    start(WatchLimits.DEFAULT, WatchGuard.NONE);
  }

  private void send(WatchRequest.Builder request) throws Exception {
    stream.onMessage(request.build().toByteArray());
  }

  private void create(WatchCreateRequest.Builder create) throws Exception {
    send(WatchRequest.newBuilder().setCreateRequest(create));
  }

  private static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private void apply(String... keys) {
    actor.tell(new WatchActor.Applied(List.of(history.change(keys)), () -> {}));
  }

  private List<WatchResponse> responses() {
    List<WatchResponse> responses = new ArrayList<>();
    for (byte[] message : out.messages()) {
      try {
        responses.add(WatchResponse.parseFrom(message));
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }
    return responses;
  }

  private WatchResponse response(int index) {
    await().until(() -> out.messages().size() > index);
    return responses().get(index);
  }

  private WatchStats stats() {
    TestProbe<WatchStats> probe = kit.createTestProbe();
    actor.tell(new WatchActor.GetStats(probe.ref()));
    return probe.receiveMessage(WaitLimit.MAX);
  }

  @ParameterizedTest
  @CsvSource({"1, 32", "8192, 1024"})
  void largeEventsGetALongerQueue(int keyBytes, long queueKib) throws Exception {
    start();
    String key = "k".repeat(keyBytes);
    create(key(key));
    response(0);
    out.read(false);
    for (int i = 0; i < 2_000; i++) {
      apply(key);
      stats();
    }

    assertThat(out.queuedBytes() >> 10).isBetween(queueKib, queueKib + 20);
  }

  @Test
  void createsAWatchDeliversEventsReportsProgressAndCancels() throws Exception {
    start();
    create(key("a").setPrevKv(true));
    apply("a");
    apply("a");
    send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
    send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder()));
    WatchResponse created = response(0);
    assertThat(created.getCreated()).isTrue();
    assertThat(created.getHeader()).isEqualTo(ResponseHeaderCodec.message(facts, 0));
    assertThat(response(1).getEvents(0).hasPrevKv()).isFalse();
    assertThat(response(2).getEvents(0).getPrevKv().getModRevision()).isEqualTo(1);
    assertThat(response(2).getHeader().getRevision()).isEqualTo(2);
    WatchResponse progress = response(3);
    assertThat(progress.getWatchId()).isEqualTo(-1);
    assertThat(progress.getEventsCount()).isZero();
    assertThat(progress.getHeader().getRevision()).isEqualTo(2);
    assertThat(response(4).getCanceled()).isTrue();
    assertThat(response(4).getCreated()).isFalse();
  }

  @Test
  @InternalErrorCheck.Expected
  void aBugInOneStreamEndsItsEventsAndSparesTheOtherStreams() throws Exception {
    start();
    AtomicInteger offers = new AtomicInteger();
    FakeResponseStream buggy =
        new FakeResponseStream() {
          @Override
          public synchronized boolean offer(FramedMessage message) {
            if (offers.incrementAndGet() == 2) {
              throw new StackOverflowError("of the test");
            }
            return super.offer(message);
          }
        };
    RequestContext context = RequestContext.of(CONTEXT.path(), Map.of());
    service
        .open(context, buggy)
        .onMessage(WatchRequest.newBuilder().setCreateRequest(key("a")).build().toByteArray());
    create(key("a"));
    apply("a");
    apply("a");

    assertThat(response(2).getEvents(0).getKv().getModRevision()).isEqualTo(2);
    stats();
    assertThat(context.guard().hasFailed()).isTrue();
    assertThat(buggy.messages()).as("no event follows the lost one").hasSize(1);
  }

  @Test
  void readsNoMoreRequestsThanTheActorHandles() throws Exception {
    TestProbe<WatchActor.Command> busy = kit.createTestProbe();
    stream =
        new WatchService(busy.ref(), NO_STORE, facts, WatchGuard.NONE, 1 << 20, null)
            .open(CONTEXT, out);
    create(key("a"));
    assertThat(out.paused).isFalse();
    create(key("a".repeat(WatchService.WAITING_BYTES_MAX)));
    assertThat(out.paused).isTrue();
    busy.receiveSeveralMessages(5, WaitLimit.MAX).stream()
        .filter(WatchActor.Fence.class::isInstance)
        .forEach(fence -> ((WatchActor.Fence) fence).reached().run());
    assertThat(out.paused).isFalse();
  }

  @Test
  void anEmptyKeyMeansTheLowestKey() throws Exception {
    start();
    create(key("").setRangeEnd(ByteString.copyFrom(new byte[] {0})));
    apply("a");
    assertThat(response(1).getEvents(0).getKv().getKey().toStringUtf8()).isEqualTo("a");
  }

  @Test
  void aWatchWithoutPermissionIsRefusedButTheStreamContinues() throws Exception {
    start(
        WatchLimits.DEFAULT,
        (context, range) -> {
          if (range.from().utf8().equals("secret")) {
            throw EtcdError.PERMISSION_DENIED.exception();
          }
        });
    create(key("secret"));
    create(key("secret").setStartRevision(-1));
    create(key("a"));
    WatchResponse refused = response(0);
    assertThat(refused.getWatchId()).isEqualTo(-1);
    assertThat(refused.getCreated()).isTrue();
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getCancelReason())
        .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
    assertThat(response(1).getCancelReason())
        .isEqualTo("etcdserver: mvcc: required revision has been compacted");
    assertThat(response(2).getCanceled()).isFalse();
  }

  @Test
  void aCompactedStartIsCreatedAndThenCancelledWithTheCompactRevision() throws Exception {
    for (int i = 0; i < 5; i++) {
      history.change("a");
    }
    history.compacted = 4;
    start();
    create(key("a").setStartRevision(2));
    assertThat(response(0).getCreated()).isTrue();
    WatchResponse canceled = response(1);
    assertThat(canceled.getCanceled()).isTrue();
    assertThat(canceled.getCompactRevision()).isEqualTo(4);
    assertThat(canceled.getHeader().getRevision()).isZero();
    assertThat(canceled.getHeader().getMemberId()).isEqualTo(facts.memberId());
  }

  @Test
  void retriesAFailedReadOfTheHistory() throws Exception {
    history.change("a");
    failures.set(2);
    start();
    create(key("a").setStartRevision(1));
    assertThat(response(1).getEventsCount()).isEqualTo(1);
    assertThat(failures.get()).isNegative();
  }

  @Test
  void aSlowClientIsPausedAndLaterGetsAllEvents() throws Exception {
    start(new WatchLimits(10_000, 5000, Long.MAX_VALUE, 100, 1L << 60), WatchGuard.NONE);
    create(key("a"));
    response(0);
    out.read(false);
    int count = 40_000;
    for (int i = 0; i < count; i += 100) {
      List<RevisionEvents> changes = new ArrayList<>();
      for (int j = 0; j < 100; j++) {
        changes.add(history.change("a"));
      }
      actor.tell(new WatchActor.Applied(changes, () -> {}));
    }
    await().until(() -> stats().slow() == 1);
    assertThat(out.paused).isTrue();
    assertThat(out.queuedBytes()).isLessThan(64 << 10);
    await()
        .until(() -> {
          out.read(true);
          return stats().slow() == 0;
        });
    List<Long> seen = new ArrayList<>();
    for (WatchResponse response : responses()) {
      response.getEventsList().forEach(event -> seen.add(event.getKv().getModRevision()));
    }
    assertThat(seen).hasSize(count).isSorted().doesNotHaveDuplicates();
    assertThat(out.paused).isFalse();
  }

  @Test
  void notifiesIdleWatchesOfTheProgress() throws Exception {
    start(WatchLimits.DEFAULT.withProgressInterval(1), WatchGuard.NONE);
    create(key("b"));
    create(key("a").setProgressNotify(true));
    assertThat(response(2).getWatchId()).isOne();
    assertThat(response(3).getEventsCount()).isZero();
    assertThat(response(3).getCreated()).isFalse();
  }

  @Test
  void aHalfClosedStreamStillDeliversUntilItIsCancelled() throws Exception {
    start();
    create(key("a"));
    stream.onHalfClose();
    apply("a");
    assertThat(response(1).getEventsCount()).isEqualTo(1);
    stream.onCancel();
    stream.onCancel();
    assertThat(stats()).isEqualTo(new WatchStats(0, 0, 0, 1));
  }

  @Test
  void aStreamThatRequiresALeaderEndsWithoutOne() throws Exception {
    start();
    RequireLeaderInterceptor leader = new RequireLeaderInterceptor(facts);
    RequestContext asks = RequestContext.of("/x/y", Map.of("hasleader", "true"));
    StreamMethod guarded = leader.stream("/etcdserverpb.Watch/Watch", service);
    FakeResponseStream other = new FakeResponseStream();
    FakeResponseStream indifferent = new FakeResponseStream();
    guarded
        .open(asks, other)
        .onMessage(WatchRequest.newBuilder().setCreateRequest(key("a")).build().toByteArray());
    guarded.open(CONTEXT, indifferent);
    assertThat(stats().streams()).isEqualTo(3);
    facts.leader = false;
    leader.check();
    leader.check();
    facts.leader = true;
    leader.check();
    facts.leader = false;
    leader.check();
    leader.check();
    assertThat(other.status()).isNull();
    leader.check();
    assertThat(other.status()).isEqualTo("unavailable etcdserver: no leader");
    assertThat(indifferent.status()).isNull();
    assertThat(stats().streams()).isEqualTo(2);
    org.assertj.core.api.Assertions.assertThatThrownBy(() -> guarded.open(asks, other))
        .hasMessage("etcdserver: no leader");
  }

  @Test
  void aWatchWithoutRoomIsRefusedButTheStreamContinues() throws Exception {
    start();
    HeapHolder client = new HeapAccount(1 << 20, 0).newHolder();
    stream = service.open(RequestContext.of(CONTEXT.path(), Map.of(), CONTEXT.peer(), client), out);
    create(key("a"));
    assertThat(response(0).getCanceled()).isFalse();
    client.claim(HeapUse.REQUESTS).add(2 << 20);
    create(key("b"));
    assertThat(response(1).getCancelReason()).startsWith("etcdserver: too many requests");
    apply("a");
    assertThat(response(2).getEventsCount()).isOne();
    send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder()));
    assertThat(response(3).getCanceled()).isTrue();
    await().until(() -> !out.paused);
  }
}
