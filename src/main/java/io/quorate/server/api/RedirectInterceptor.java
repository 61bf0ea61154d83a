package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Redirects;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.node.Availability;
import io.quorate.node.Availability.State;
import io.quorate.node.MemberFacts;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.kv.KvService;
import io.quorate.server.rpc.Rpc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An interceptor that sends etcd's Go client to other members while {@link Availability} finds this
 * one behind. No other client is known to retry, so the others stay until the member withdraws.
 *
 * <p>It refuses a call before any handler has seen it, so a retry cannot apply a write twice. For
 * the same reason it must not see the inner calls of locks and elections. Thread-safe.
 */
public final class RedirectInterceptor implements MethodTable.Interceptor {
  /**
   * Delays a refusal. A client without a better endpoint then does not spin, and its 100 attempts
   * outlast the request timeout.
   */
  static final Duration PAUSE = Duration.ofMillis(200);

  /** The metadata entry that etcd's Go client adds in the interceptor that also retries. */
  private static final String GO_CLIENT_KEY = "client-api-version";

  private final Supplier<State> state;
  private final MemberFacts facts;
  private final BooleanSupplier hasCaughtUp;
  private final BiConsumer<Duration, Runnable> scheduler;

  /** An interceptor for all ports of one member. */
  public RedirectInterceptor(
      Supplier<State> state,
      MemberFacts facts,
      BooleanSupplier hasCaughtUp,
      BiConsumer<Duration, Runnable> scheduler) {
    this.state = state;
    this.facts = facts;
    this.hasCaughtUp = hasCaughtUp;
    this.scheduler = scheduler;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Rpc rpc = Rpc.of(path);
    if (rpc.caller != Rpc.Caller.CLIENT) {
      return next;
    }
    return (context, array, offset, length, reply) -> {
      if (refuses(context) && !isSerializable(rpc, ByteBuffer.wrap(array, offset, length))) {
        afterPause(context, () -> reply.fail(refusal()));
      } else {
        next.call(context, array, offset, length, reply);
      }
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    return (context, out) -> {
      EtcdException refusal = refusalOfStream(context);
      if (refusal == null) {
        return next.open(context, out);
      }
      afterPause(context, () -> out.close(refusal));
      return new Discarding();
    };
  }

  private void afterPause(RequestContext context, Runnable refuse) {
    // The timer keeps the call, even if its client cancels it.
    HeapClaim kept = context.claim(HeapUse.CALLS);
    scheduler.accept(
        PAUSE,
        () -> {
          kept.close();
          refuse.run();
        });
  }

  private static final class Discarding implements StreamHandler {
    @Override
    public void onMessage(byte[] message) {}

    @Override
    public void onHalfClose() {}

    @Override
    public void onCancel() {}
  }

  /** The status that ends a new or an open stream, or null if it may go on. */
  public @Nullable EtcdException refusalOfStream(RequestContext context) {
    if (!refuses(context) || !Rpc.of(context.path()).isResumed()) {
      return null;
    }
    // Renewals need only the leader.
    boolean cannotRenew =
        context.path().equals(Rpc.LEASE_KEEP_ALIVE.path)
            && (state.get() == State.ISOLATED || !facts.hasLeader());
    // Until the member has caught up, CatchUpInterceptor holds every stream.
    return cannotRenew || !hasCaughtUp.getAsBoolean() ? refusal() : null;
  }

  /** A client that has asked to be told of a missing leader gets etcd's error instead. */
  private boolean refuses(RequestContext context) {
    return state.get() != State.SERVING
        && isGoClient(context)
        && (facts.hasLeader() || !RequireLeaderInterceptor.appliesTo(context));
  }

  static boolean isGoClient(RequestContext context) {
    return context.metadata(GO_CLIENT_KEY) != null;
  }

  private static boolean isSerializable(Rpc rpc, ByteBuffer request)
      throws InvalidProtocolBufferException {
    return switch (rpc) {
      case RANGE -> RangeRequest.parseFrom(request).getSerializable();
      case TXN -> KvService.isSerializable(TxnRequest.parseFrom(request));
      default -> false;
    };
  }

  private static EtcdException refusal() {
    return new EtcdException(EtcdError.Code.UNAVAILABLE, Redirects.FOR_GO_CLIENT);
  }
}
