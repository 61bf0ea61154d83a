package io.quorate.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.server.config.AdmissionSettings;
import io.quorate.server.rpc.Rpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A greedy client and its neighbour. The calls last until the test ends them. */
class AdmissionControlTest {
  private static final String GREEDY = "10.0.0.1:4000";
  private static final String NEIGHBOUR = "10.0.0.2:4000";
  private static final int LARGE_BYTES = 1536 * 1024;
  private static final int LONG_RANGES_MAX = 2;

  private final MethodTable.Interceptor admission =
      new AdmissionControl(
              new AdmissionSettings(
                  8 << 20, LONG_RANGES_MAX, List.of("/registry/leases/", "compact_rev_key")),
              Runnable::run)
          .interceptor(context -> "");

  // The clients of the calls that have begun, in this order.
  private final List<String> begun = new ArrayList<>();

  private static RequestContext context(String path, String client) {
    return RequestContext.of(path, Map.of(), new RequestContext.Peer(client, null));
  }

  private FakeReply call(String path, String client, MessageLite request, UnaryHandler handler) {
    FakeReply reply = new FakeReply();
    byte[] bytes = request.toByteArray();
    try {
      admission.unary(path, handler).call(context(path, client), bytes, 0, bytes.length, reply);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return reply;
  }

  private FakeReply hold(String path, String client, MessageLite request) {
    return call(
        path,
        client,
        request,
        (context, array, offset, length, reply) -> begun.add(context.peer().address()));
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(key(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static RequestOp op(PutRequest put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  /** An update as kube-apiserver makes it. */
  private static TxnRequest update(String key, RequestOp op) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(7))
        .addSuccess(op)
        .addFailure(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(key))))
        .build();
  }

  private List<FakeReply> writeLargeValues(int count) {
    List<FakeReply> replies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      replies.add(hold(Rpc.PUT.path, GREEDY, put("/large/" + i, LARGE_BYTES)));
    }
    return replies;
  }

  @Test
  void writeOvertakesTheLargeOnesOfAnotherClient() {
    List<FakeReply> large = writeLargeValues(20);
    int running = begun.size();
    assertThat(running).isLessThan(8);
    hold(Rpc.PUT.path, NEIGHBOUR, put("/small", 100));
    assertThat(begun).doesNotContain(NEIGHBOUR);
    large.subList(0, 2).forEach(FakeReply::end);
    // Each of the two was next once.
    assertThat(begun.subList(running, begun.size())).contains(NEIGHBOUR);
    assertThat(Collections.frequency(begun, GREEDY)).isLessThanOrEqualTo(running + 2);
  }

  @Test
  void inspectionWaitsLikeRangesButUsageAndTopNeverDo() {
    Map<String, Integer> budgets =
        Map.of("Search", LONG_RANGES_MAX, "Children", 64, "History", 64, "Usage", 100, "Top", 100);
    budgets.forEach((method, budget) -> {
      begun.clear();
      List<FakeReply> replies = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        replies.add(
            hold("/quoratepb.Inspect/" + method, GREEDY, RangeRequest.getDefaultInstance()));
      }
      assertThat(begun).as(method).hasSize(budget);
      replies.forEach(FakeReply::end);
      assertThat(begun).as(method).hasSize(100);
    });
  }

  @Test
  void everyWriteBeginsInTheEnd() {
    List<FakeReply> large = writeLargeValues(20);
    large.forEach(FakeReply::end);
    assertThat(begun).hasSize(20);
  }

  @Test
  void deletionsCompactionsAndLeasesOfTheControlPlaneNeverWait() {
    writeLargeValues(20);
    begun.clear();
    RequestOp delete =
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key("/a")))
            .build();
    hold("/etcdserverpb.KV/DeleteRange", NEIGHBOUR, DeleteRangeRequest.getDefaultInstance());
    hold("/etcdserverpb.KV/Compact", NEIGHBOUR, DeleteRangeRequest.getDefaultInstance());
    hold("/etcdserverpb.Lease/LeaseRevoke", NEIGHBOUR, DeleteRangeRequest.getDefaultInstance());
    hold(Rpc.TXN.path, NEIGHBOUR, update("/a", delete));
    String lease = "/registry/leases/kube-node-lease/node-1";
    hold(Rpc.TXN.path, NEIGHBOUR, update(lease, op(put(lease, 500))));
    hold(Rpc.PUT.path, NEIGHBOUR, put(lease, 500));
    hold(Rpc.TXN.path, NEIGHBOUR, update("compact_rev_key", op(put("compact_rev_key", 8))));
    assertThat(begun).hasSize(7);
    hold(Rpc.TXN.path, NEIGHBOUR, update("/a", op(put("/a", 8))));
    assertThat(begun).hasSize(7);
  }

  /** A list that is sent in parts. The test ends the reading of each. */
  private final class PartialReader implements UnaryHandler {
    // What is being read at the moment.
    private final List<Runnable> reading = new ArrayList<>();

    @Override
    public void call(
        RequestContext context, byte[] array, int offset, int length, UnaryReply reply) {
      reading.add(() -> {
        ResponseStream out = reply.stream(() -> {});
        out.offer(FramedMessage.raw(new byte[ResponsePermit.FREE_BYTES + 1]));
        next(context.peer().address(), out);
      });
    }

    private void next(String client, ResponseStream out) {
      out.onWritable(
          0,
          () -> {
            begun.add(client);
            reading.add(() -> {
              out.offer(FramedMessage.raw(new byte[1]));
              next(client, out);
            });
          });
    }

    void finishOne() {
      reading.remove(0).run();
    }
  }

  private static RangeRequest list(String prefix) {
    return RangeRequest.newBuilder().setKey(key(prefix)).setRangeEnd(key(prefix + "0")).build();
  }

  @Test
  void listTakesTurnsWithThoseOfAGreedyClient() {
    PartialReader store = new PartialReader();
    for (int i = 0; i < 10; i++) {
      call(Rpc.RANGE.path, GREEDY, list("/all/"), store);
    }
    call(Rpc.RANGE.path, NEIGHBOUR, list("/some/"), store);
    for (int i = 0; i < 11; i++) {
      store.finishOne();
    }
    assertThat(store.reading).hasSize(LONG_RANGES_MAX);
    begun.clear();
    for (int i = 0; i < 100; i++) {
      store.finishOne();
    }
    assertThat(store.reading).hasSize(LONG_RANGES_MAX);
    // While one of its parts is read, and the next one waits, others have a turn each.
    assertThat(Collections.frequency(begun, NEIGHBOUR)).isBetween(30, 50);
  }

  @Test
  void longRangesLeaveRoomForShortOnes() {
    // How long the range is turns out when it is read for the first time.
    UnaryHandler sendsMuch =
        (context, array, offset, length, reply) -> {
          ResponseStream out = reply.stream(() -> {});
          out.offer(FramedMessage.raw(new byte[ResponsePermit.FREE_BYTES + 1]));
          out.close();
        };
    call(Rpc.RANGE.path, GREEDY, list("/all/"), sendsMuch);
    for (int i = 0; i < 10; i++) {
      hold(Rpc.RANGE.path, GREEDY, list("/all/"));
    }
    assertThat(begun).hasSize(LONG_RANGES_MAX);
    hold(Rpc.RANGE.path, NEIGHBOUR, list("/some/"));
    hold(Rpc.RANGE.path, NEIGHBOUR, RangeRequest.newBuilder().setKey(key("/a")).build());
    assertThat(begun).hasSize(LONG_RANGES_MAX + 2);
  }

  @Test
  void watchOvertakesTenThousandStreamsOfAnotherClient() throws Exception {
    List<ResponseStream> created = new ArrayList<>();
    StreamMethod method =
        admission.stream(
            Rpc.WATCH.path,
            (context, out) ->
                new StreamHandler() {
                  @Override
                  public void onMessage(byte[] message) {
                    begun.add(context.peer().address());
                    created.add(out);
                  }

                  @Override
                  public void onHalfClose() {}

                  @Override
                  public void onCancel() {}
                });
    byte[] create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key("/a")))
            .build()
            .toByteArray();
    for (int i = 0; i < 10_000; i++) {
      method.open(context(Rpc.WATCH.path, GREEDY), new FakeParts(() -> {})).onMessage(create);
    }
    method.open(context(Rpc.WATCH.path, NEIGHBOUR), new FakeParts(() -> {})).onMessage(create);
    assertThat(begun).hasSize(AdmissionControl.WATCHES_MAX);
    created.get(0).offer(FramedMessage.raw(new byte[1]));
    created.get(1).offer(FramedMessage.raw(new byte[1]));
    assertThat(begun).hasSize(AdmissionControl.WATCHES_MAX + 2).contains(NEIGHBOUR);
    for (int i = 2; i < created.size(); i++) {
      created.get(i).offer(FramedMessage.raw(new byte[1]));
    }
    assertThat(begun).hasSize(10_001);
  }

  @Test
  void refusedCallLearnsWhenToComeBack() throws Exception {
    Gate full = new Gate(1, new FairQueue.Bounds(0, 1), Runnable::run);
    UnaryHandler method =
        new GatedMethod(
            Rpc.PUT,
            (context, array, offset, length, reply) -> {},
            full,
            bytes -> 1,
            new Flows(context -> "", List.of()));
    RequestContext context = RequestContext.of(Rpc.PUT.path, Map.of());
    FakeReply first = new FakeReply();
    method.call(context, new byte[0], 0, 0, first);
    FakeReply second = new FakeReply();
    method.call(context, new byte[0], 0, 0, second);
    assertThat(first.isDone()).isFalse();
    assertThat(second.refusal).isEqualTo(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    assertThat(second.comeBackMillis).isPositive();
    assertThat(full.refused().sum()).isEqualTo(1);
  }

  @Test
  void callWhoseClientHasLeftGivesItsTurnAway() {
    List<FakeReply> large = writeLargeValues(20);
    int running = begun.size();
    large.subList(running, 20).forEach(FakeReply::end);
    hold(Rpc.PUT.path, NEIGHBOUR, put("/small", 100));
    large.get(0).end();
    large.get(1).end();
    assertThat(begun.subList(running, begun.size())).containsExactly(NEIGHBOUR);
  }
}
