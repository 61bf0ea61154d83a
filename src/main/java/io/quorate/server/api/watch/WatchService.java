package io.quorate.server.api.watch;

import static io.quorate.node.commands.ProtoBytes.bytes;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.base.GoText;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchHub;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.node.MemberFacts;
import io.quorate.node.ReadAccess;
import io.quorate.node.watch.WatchActor;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.Watch;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The Watch service. Each stream converts requests into messages to {@link WatchActor}, and the
 * actor sends the responses through the stream's {@link WatchResponseSender}.
 *
 * <p>It is the one service without a generated handler: an event is encoded once for all the
 * streams that get it, and a handler would encode it for each of them.
 */
public final class WatchService implements StreamMethod {
  /** A stream is not read while its requests that wait for the actor take this much of the heap. */
  static final int WAITING_BYTES_MAX = 64 << 10;

  /** The heap memory of such a request besides its bytes, rounded up. */
  static final int REQUEST_BYTES = 256;

  /** The heap memory of a stream here and in the hub, rounded up. */
  private static final int STREAM_BYTES = 1024;

  private static final Bytes LOWEST_KEY = Bytes.wrap(new byte[] {0});

  private final ActorRef<WatchActor.Command> actor;
  private final ReadAccess access;
  private final MemberFacts facts;
  private final int requestBytesMax;
  private final WatchGuard guard;
  private final BiConsumer<Duration, Runnable> timer;
  private final WatchEncoder encoder;
  private final AtomicLong ids = new AtomicLong();
  private final QueueBudget budget = new QueueBudget();

  /**
   * The service of one member.
   *
   * @param actor the owner of the watches; no other service may use it, since its thread owns the
   *     encoder
   * @param access reads the events of large revisions
   * @param requestBytesMax responses of this size are fragmented if the client permits it: {@link
   *     GrpcLimits#requestBytesMax}
   * @param timer runs a short task after a delay
   */
  public WatchService(
      ActorRef<WatchActor.Command> actor,
      ReadAccess access,
      MemberFacts facts,
      WatchGuard guard,
      int requestBytesMax,
      BiConsumer<Duration, Runnable> timer) {
    this.timer = timer;
    this.actor = actor;
    this.access = access;
    this.facts = facts;
    this.requestBytesMax = requestBytesMax;
    this.guard = guard;
    this.encoder = new WatchEncoder(facts, requestBytesMax);
  }

  /** Adds the method of the service. */
  public void addTo(MethodTable.Builder table) {
    table.bidiStream(Watch.name, "Watch", this);
  }

  @Override
  public StreamHandler open(RequestContext context, ResponseStream out) {
    HeapClaim state = context.holder().claim(HeapUse.CONNECTIONS);
    state.reserve(STREAM_BYTES);
    long id = ids.incrementAndGet();
    var settings =
        new StoredEventsSender.Settings(
            access.guardedBy(context.guard()), facts, requestBytesMax, context.holder(), timer);
    WatchResponseSender sender =
        new WatchResponseSender(
            out, encoder, settings, budget.open(out::queuedBytes), hubOf(id), context);
    actor.tell(new WatchActor.Open(id, sender));
    return new Stream(context, id, out, sender, state);
  }

  private WatchResponseSender.Hub hubOf(long id) {
    return new WatchResponseSender.Hub() {
      @Override
      public void writable() {
        actor.tell(new WatchActor.Writable(id));
      }

      @Override
      public void undelivered(Delivery.Stored stored, Delivery last, Runnable then) {
        actor.tell(new WatchActor.Undelivered(id, stored, last));
        actor.tell(new WatchActor.Fence(then));
      }
    };
  }

  private final class Stream implements StreamHandler {
    private final RequestContext context;
    private final long id;
    private final ResponseStream out;
    private final WatchResponseSender sender;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final HeapClaim state;
    private final HeapClaim waiting;

    Stream(
        RequestContext context,
        long id,
        ResponseStream out,
        WatchResponseSender sender,
        HeapClaim state) {
      this.state = state;
      this.waiting = context.claim(HeapUse.REQUESTS);
      this.sender = sender;
      this.context = context;
      this.id = id;
      this.out = out;
    }

    @Override
    public void onMessage(byte[] message) throws InvalidProtocolBufferException {
      // The end of a range may be derived from its key.
      long bytes = REQUEST_BYTES + 2 * Heap.sizeOf(message.length);
      // Without room, one frame at a time passes, so that the other watches of the stream go on.
      // A frame may hold a thousand requests, so these count too, but they keep no keys.
      boolean hasRoom = waiting.tryReserve(bytes);
      if (!hasRoom) {
        waiting.add(REQUEST_BYTES);
      }
      boolean pauses = !hasRoom || waiting.bytes() >= WAITING_BYTES_MAX;
      if (pauses) {
        out.pauseRequests();
      }
      WatchRequest request = WatchRequest.parseFrom(message);
      if (hasRoom || !request.hasCreateRequest()) {
        pass(request);
      } else {
        actor.tell(new WatchActor.Refuse(id, WatchHub.NO_ROOM));
      }
      actor.tell(
          new WatchActor.Fence(() -> {
            waiting.release(hasRoom ? bytes : REQUEST_BYTES);
            if (pauses) {
              out.resumeRequests();
            }
          }));
    }

    private void pass(WatchRequest request) {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST ->
            actor.tell(new WatchActor.Cancel(id, request.getCancelRequest().getWatchId()));
        case PROGRESS_REQUEST -> actor.tell(new WatchActor.RequestProgress(id));
        case REQUESTUNION_NOT_SET -> {
          // A request type of newer clients, which etcd ignores as well.
        }
      }
    }

    private void create(WatchCreateRequest request) {
      Bytes key = request.getKey().isEmpty() ? LOWEST_KEY : bytes(request.getKey());
      KeyRange range = KeyRange.ofRequest(key, bytes(request.getRangeEnd()));
      if (request.getStartRevision() >= 0) {
        try {
          guard.check(context, range);
        } catch (EtcdException refusal) {
          actor.tell(new WatchActor.Refuse(id, GoText.status(refusal.code(), refusal.text())));
          return;
        }
      }
      var options =
          new io.quorate.core.watch.WatchRequest.Options(
              request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
              request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
              request.getPrevKv(),
              request.getProgressNotify(),
              request.getFragment());
      actor.tell(
          new WatchActor.Create(
              id,
              new io.quorate.core.watch.WatchRequest(
                  request.getWatchId(), range, request.getStartRevision(), options)));
    }

    @Override
    public void onHalfClose() {
      // As in etcd, a half-closed stream still delivers events.
    }

    @Override
    public void onCancel() {
      if (cancelled.compareAndSet(false, true)) {
        sender.close();
        actor.tell(new WatchActor.Close(id));
        actor.tell(new WatchActor.Fence(this::dropped));
      }
    }

    private void dropped() {
      sender.dropped();
      waiting.close();
      state.close();
    }
  }
}
