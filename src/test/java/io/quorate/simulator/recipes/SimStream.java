package io.quorate.simulator.recipes;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcStream;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchSink;
import io.quorate.node.watch.WatchActor;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.check.EventHistory;
import io.quorate.simulator.check.SimModel;
import io.quorate.simulator.client.SimLeaseClient;
import io.quorate.simulator.member.SimNode;
import io.quorate.simulator.member.SimProcess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A stream of a watch or of keep-alives, with its ends in the client and in a member. */
final class SimStream<Q extends MessageLite, A extends MessageLite> implements GrpcStream<Q, A> {
  private static final int RECONNECT_MILLIS = 200;
  private static final int RESPONSE_BYTES = 400;

  final boolean isWatch;
  private final SimTransport link;
  private final Scene scene;
  private final Receiver<Q, A> receiver;
  private final Deque<A> received = new ArrayDeque<>();
  private @Nullable MemberEnd member;
  private long demand;
  private boolean isEnded;

  SimStream(SimTransport link, boolean isWatch, Receiver<Q, A> receiver) {
    this.link = link;
    this.scene = link.scene;
    this.isWatch = isWatch;
    this.receiver = receiver;
  }

  void connect() {
    if (isEnded) {
      return;
    }
    SimNode node = link.pick();
    if (node == null) {
      link.process.later(scene.upTo(RECONNECT_MILLIS), this::connect);
    } else {
      member = new MemberEnd(node, link.tokens.token());
      receiver.onOpen(this);
    }
  }

  /** Ends the stream if it has broken, as the probes of a connection do after some time. */
  void endIfBroken() {
    if (member != null && member.isBroken()) {
      cancel("the member does not respond");
    }
  }

  void end(Code code, String text) {
    if (!isEnded) {
      isEnded = true;
      link.forget(this);
      if (member != null) {
        member.close();
      }
      link.process.later(0, () -> receiver.onEnd(this, code, text));
    }
  }

  private void drain() {
    while (!isEnded && demand > 0 && !received.isEmpty()) {
      demand--;
      receiver.onMessage(this, received.remove());
    }
  }

  @Override
  public boolean isOpen() {
    return member != null;
  }

  @Override
  public void send(Q message) {
    link.requests.add(message);
    MemberEnd to = member;
    if (to != null && !isEnded) {
      to.carry(() -> to.process.later(0, () -> to.serve(message)));
    }
  }

  @Override
  public boolean isReady() {
    return isOpen();
  }

  @Override
  public void halfClose() {}

  @Override
  public void request(int count) {
    demand += count;
    link.process.later(0, this::drain);
  }

  @Override
  public void cancel(String why) {
    end(Code.CANCELLED, why);
  }

  @Override
  public void cancelIfStalled(String why) {
    cancel(why);
  }

  @Override
  public @Nullable String token() {
    return member == null ? null : member.token;
  }

  @Override
  public void suspect(String why) {}

  @Override
  public void verifyStore() {}

  @Override
  public void probe() {
    endIfBroken();
  }

  /** What the services of a member do with the stream. */
  private final class MemberEnd implements WatchSink {
    private final long id = scene.random.nextLong();
    // Constant, so that messages keep their order.
    private final long latency = link.latency();
    private final SimNode node;
    private final SimProcess process;
    private final @Nullable String token;
    private boolean hasLostMessages;

    MemberEnd(SimNode node, @Nullable String token) {
      this.node = node;
      this.process = node.process();
      this.token = token;
      tell(new WatchActor.Open(id, this));
    }

    boolean isBroken() {
      return hasLostMessages
          || link.isCut()
          || !process.isUp()
          || process.isPaused()
          || !node.node().hasLeader();
    }

    void close() {
      hasLostMessages = true;
      tell(new WatchActor.Close(id));
    }

    private void tell(WatchActor.Command command) {
      if (isWatch && process.isUp()) {
        node.node().watches().tell(command);
      }
    }

    void carry(Runnable arrival) {
      hasLostMessages |= link.isCut();
      if (!hasLostMessages) {
        scene.time.after(latency, arrival);
      }
    }

    private void reply(Runnable arrival) {
      carry(() -> link.process.later(0, arrival));
    }

    @SuppressWarnings("unchecked")
    private void respond(MessageLite response) {
      reply(() -> {
        received.add((A) response);
        drain();
      });
    }

    void serve(MessageLite request) {
      if (isEnded) {
        return;
      }
      Optional<EtcdError> refusal = scene.services.refusalOf(token);
      switch (request) {
        case LeaseKeepAliveRequest _ when refusal.isPresent() -> fail(refusal.get());
        case LeaseKeepAliveRequest renewal -> renew(renewal.getID());
        case WatchRequest watch when watch.hasProgressRequest() ->
            tell(new WatchActor.RequestProgress(id));
        case WatchRequest _ when refusal.isPresent() ->
            tell(new WatchActor.Refuse(id, refusal.get().text()));
        case WatchRequest watch when watch.hasCreateRequest() -> create(watch.getCreateRequest());
        default -> throw new AssertionError("no service for " + request);
      }
    }

    private void fail(EtcdError error) {
      reply(() -> end(error.code(), error.text()));
    }

    private void renew(long lease) {
      SimLeaseClient.renew(
          scene.world,
          node,
          lease,
          ttl -> {
            if (ttl == null) {
              fail(EtcdError.TIMEOUT);
            } else {
              respond(LeaseKeepAliveResponse.newBuilder().setID(lease).setTTL(ttl).build());
            }
          });
    }

    /** Without notifications of progress, since their interval is longer than a run. */
    private void create(WatchCreateRequest request) {
      SimLog.print(() -> "watches for " + link + ": " + request);
      KeyRange range =
          KeyRange.ofRequest(
              EventHistory.bytes(request.getKey()), EventHistory.bytes(request.getRangeEnd()));
      var options =
          new io.quorate.core.watch.WatchRequest.Options(
              request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
              request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
              request.getPrevKv(),
              false,
              false);
      long start = request.getStartRevision();
      tell(
          new WatchActor.Create(
              id, new io.quorate.core.watch.WatchRequest(0, range, start, options)));
    }

    @Override
    public void send(Delivery delivery) {
      scene.time.guard(() -> respond(encode(delivery).build()));
    }

    private WatchResponse.Builder encode(Delivery delivery) {
      return switch (delivery) {
        case Delivery.Created created -> at(created.revision()).setCreated(true);
        case Delivery.Progress progress -> at(progress.revision());
        case Delivery.Events events ->
            at(events.revision())
                .addAllEvents(
                    events.events().stream().map(each -> encode(each, events.prevKv())).toList());
        case Delivery.Refused(long revision, String reason) ->
            at(revision).setCreated(true).setCanceled(true).setCancelReason(reason);
        case Delivery.Compacted compacted -> {
          scene.world.stats().count(SimFault.COMPACTION);
          yield at(0).setCanceled(true).setCompactRevision(compacted.compactRevision());
        }
        case Delivery.Stored _, Delivery.Aborted _, Delivery.Canceled _ ->
            throw new AssertionError("a small watch gets " + delivery);
      };
    }

    private static Event encode(io.quorate.core.mvcc.Event event, boolean withPrevious) {
      Event.Builder message =
          Event.newBuilder()
              .setType(event.isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
              .setKv(KvMessages.encode(event.kv()));
      if (withPrevious && event.prevKv() != null) {
        message.setPrevKv(KvMessages.encode(event.prevKv()));
      }
      return message.build();
    }

    private static WatchResponse.Builder at(long revision) {
      return WatchResponse.newBuilder().setHeader(SimModel.header(revision));
    }

    @Override
    public long writableBytes() {
      return Integer.MAX_VALUE;
    }

    @Override
    public long responseBytes() {
      return RESPONSE_BYTES;
    }

    @Override
    public boolean reserve(long bytes) {
      return true;
    }

    @Override
    public void release(long bytes) {}
  }
}
