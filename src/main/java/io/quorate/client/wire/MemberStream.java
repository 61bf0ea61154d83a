package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.proto.health.HealthCheckRequest;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A stream on an HTTP/2 connection. Thread-safe. */
final class MemberStream<Q extends MessageLite, A extends MessageLite>
    implements GrpcStream<Q, A>, LoadBalancer.PendingCall {
  /** The stream is not ready for more requests above this size. */
  private static final int UNSENT_BYTES_MAX = 64 * 1024;

  /** A stream that has received data within this time is delivering. */
  private static final long DELIVERING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Receiver<Q, A> receiver;
  private final RpcMethod<Q, A> method;
  private final LoadBalancer balancer;
  private volatile @Nullable OpenExchange exchange;
  private volatile @Nullable String cancelReason;

  /** The exchange of an open stream. */
  private final class OpenExchange extends Exchange<Q, A> {
    private final Subchannel subchannel;
    private final Http2ClientConnection connection;

    /** A request that was sent after the stream had stalled, and that needs no work. */
    private @Nullable MemberProbe<?, ?> marker;

    /** Since when the stream is stalled on a slow link. */
    private OptionalLong stalledNanos = OptionalLong.empty();

    OpenExchange(Subchannel subchannel, Http2ClientConnection connection) {
      super(method);
      this.subchannel = subchannel;
      this.connection = connection;
    }

    @Override
    @Nullable Q request() {
      return null;
    }

    @Override
    void onStart() {
      String why = cancelReason;
      if (why != null) {
        connection.cancel(this, why);
      } else {
        balancer.execute(() -> receiver.onOpen(MemberStream.this));
      }
    }

    @Override
    void onData(long nowNanos) {
      marker = null;
      stalledNanos = OptionalLong.empty();
    }

    /**
     * Whether a slow link may explain the stall, so that another member would be no faster. The
     * members are then probed, since they may have been slow only once.
     */
    private boolean mayBeUnderWay() {
      long now = balancer.nanoTime();
      long nanos = DELIVERING_NANOS + now - stalledNanos.orElse(now);
      boolean isEarly =
          TimeUnit.NANOSECONDS.toMillis(nanos) < balancer.patienceMillisFor(subchannel);
      if (isEarly && stalledNanos.isEmpty()) {
        stalledNanos = OptionalLong.of(now);
        balancer.probeAll();
      }
      return isEarly;
    }

    /** Whether the server has answered a later request, so that the link is not what is slow. */
    private boolean isOvertaken() {
      MemberProbe<?, ?> sent = marker;
      if (sent == null) {
        sent =
            new MemberProbe<>(
                RpcMethods.HEALTH_CHECK,
                HealthCheckRequest.getDefaultInstance(),
                (response, code, text) -> {});
        marker = sent;
        connection.start(sent);
        subchannel.probe();
      }
      return sent.isOver();
    }

    @Override
    void onMessage(A message) {
      subchannel.store().observe(message);
      balancer.execute(() -> receiver.onMessage(MemberStream.this, message));
    }

    @Override
    void onEnd(Code code, String text, boolean isUnprocessed) {
      balancer.execute(() -> {
        subchannel.removeStream(MemberStream.this);
        receiver.onEnd(
            MemberStream.this, code, code == Code.OK ? "the member ended the stream" : text);
      });
    }
  }

  MemberStream(Receiver<Q, A> receiver, RpcMethod<Q, A> method, LoadBalancer balancer) {
    this.receiver = receiver;
    this.method = method;
    this.balancer = balancer;
  }

  @Override
  public boolean isOver() {
    return cancelReason != null;
  }

  @Override
  public RpcMethod<Q, A> method() {
    return method;
  }

  @Override
  public void startOn(Subchannel subchannel, Http2ClientConnection connection) {
    OpenExchange opened = new OpenExchange(subchannel, connection);
    exchange = opened;
    subchannel.addStream(this);
    connection.start(opened);
  }

  @Override
  public void reject(Code code, String why) {
    receiver.onEnd(this, code, why);
  }

  @Override
  public boolean isOpen() {
    return exchange != null;
  }

  @Override
  public void send(Q message) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.write(current, message, false));
    }
  }

  @Override
  public boolean isReady() {
    OpenExchange current = exchange;
    return current != null && current.unsentBytes() < UNSENT_BYTES_MAX;
  }

  @Override
  public void halfClose() {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.write(current, null, true));
    }
  }

  @Override
  public void request(int count) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.request(current, count));
    }
  }

  @Override
  public void cancel(String why) {
    cancelReason = why;
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.cancel(current, why));
    } else {
      balancer.remove(this, why);
    }
  }

  @Override
  public void cancelIfStalled(String why) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> {
        if (!current.isOver()
            && !current.hasReceivedSince(balancer.nanoTime() - DELIVERING_NANOS)
            && !current.mayBeUnderWay()
            && (balancer.hasAlternativeTo(current.subchannel) || current.isOvertaken())) {
          suspect(why);
          cancel(why);
        }
      });
    }
  }

  /**
   * Cancels the stream unless it has received part of a transfer since {@code nanos}. Whole
   * messages of a watch do not count, since a member that is stuck still reports its progress.
   */
  void cancelUnlessTransferring(long nanos, String why) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> {
        if (!current.hasReceivedSince(nanos) || (isWatch() && !current.deframer().hasPartial())) {
          cancel(why);
        }
      });
    }
  }

  boolean isSnapshot() {
    return method.name().equals(RpcMethods.SNAPSHOT.name());
  }

  boolean isWatch() {
    return method.name().equals(RpcMethods.WATCH.name());
  }

  @Override
  public @Nullable String token() {
    OpenExchange current = exchange;
    return current == null ? null : current.token();
  }

  @Override
  public void suspect(String why) {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.suspect(why);
    }
  }

  @Override
  public void verifyStore() {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.verifyStore();
    }
  }

  @Override
  public void probe() {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.probe();
    }
  }
}
