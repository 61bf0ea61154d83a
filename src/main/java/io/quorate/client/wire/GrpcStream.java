package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.proto.health.HealthCheckRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream to one member. It ends once and is never reopened; its owner knows where to resume.
 * Thread-safe.
 *
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
public final class GrpcStream<Q extends MessageLite, A extends MessageLite>
    implements LoadBalancer.PendingCall {
  /** The stream is not ready for more requests above this size. */
  private static final int UNSENT_BYTES_MAX = 64 * 1024;

  /** A stream that has received data within this time is delivering. */
  private static final long DELIVERING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Receiver<Q, A> receiver;
  private final RpcMethod<Q, A> method;
  private final LoadBalancer balancer;
  private volatile @Nullable OpenExchange exchange;
  private volatile @Nullable String cancelReason;

  /**
   * Receives the events of a stream. All methods run on the first I/O thread of the client, one
   * after the other.
   */
  public abstract static class Receiver<Q extends MessageLite, A extends MessageLite> {
    /** The stream is open: requests can be sent. No message comes before this. */
    public abstract void onOpen(GrpcStream<Q, A> stream);

    /** Receives one of the requested messages. */
    public abstract void onMessage(GrpcStream<Q, A> stream, A message);

    /** The stream has ended: nothing can be received or sent. */
    public abstract void onEnd(GrpcStream<Q, A> stream, Code code, String text);
  }

  /** The exchange of an open stream. */
  private final class OpenExchange extends Exchange<Q, A> {
    private final Subchannel subchannel;
    private final Http2ClientConnection connection;

    /** A request that was sent after the stream had stalled, and that needs no work. */
    private @Nullable MemberProbe<?, ?> marker;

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
        balancer.execute(() -> receiver.onOpen(GrpcStream.this));
      }
    }

    @Override
    void onData(long nowNanos) {
      marker = null;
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
      balancer.execute(() -> receiver.onMessage(GrpcStream.this, message));
    }

    @Override
    void onEnd(Code code, String text, boolean isUnprocessed) {
      balancer.execute(() -> {
        subchannel.removeStream(GrpcStream.this);
        receiver.onEnd(
            GrpcStream.this, code, code == Code.OK ? "the member ended the stream" : text);
      });
    }
  }

  GrpcStream(Receiver<Q, A> receiver, RpcMethod<Q, A> method, LoadBalancer balancer) {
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

  /** Whether the stream was opened. */
  public boolean isOpen() {
    return exchange != null;
  }

  /**
   * Sends a request. It is buffered if the connection cannot take it, so check {@link #isReady()}
   * first.
   */
  public void send(Q message) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.write(current, message, false));
    }
  }

  /** Whether at most a small part of what was sent is still buffered. */
  public boolean isReady() {
    OpenExchange current = exchange;
    return current != null && current.unsentBytes() < UNSENT_BYTES_MAX;
  }

  /** Half-closes the stream: no request follows. */
  public void halfClose() {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.write(current, null, true));
    }
  }

  /** Requests {@code count} more messages. */
  public void request(int count) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.request(current, count));
    }
  }

  /** Cancels the stream; {@link Receiver#onEnd} gets {@code why}. */
  public void cancel(String why) {
    cancelReason = why;
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> current.connection.cancel(current, why));
    } else {
      balancer.remove(this, why);
    }
  }

  /**
   * Suspects the member and cancels the stream because a response is late, unless a new stream
   * would only wait longer: earlier responses are still arriving, or the connection to the only
   * ready member is congested. Call it repeatedly while the response is missing.
   */
  public void cancelIfStalled(String why) {
    OpenExchange current = exchange;
    if (current != null) {
      current.connection.execute(() -> {
        if (!current.isOver()
            && !current.hasReceivedSince(balancer.nanoTime() - DELIVERING_NANOS)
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

  /** The auth token that the stream carries, if any. */
  @Nullable String token() {
    OpenExchange current = exchange;
    return current == null ? null : current.token();
  }

  /** Reports that the member did not serve this stream well. */
  public void suspect(String why) {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.suspect(why);
    }
  }

  /** Reports that the member is behind a revision that the client has seen. */
  public void verifyStore() {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.verifyStore();
    }
  }

  /** Probes the member; if it does not respond, the stream ends. */
  public void probe() {
    OpenExchange current = exchange;
    if (current != null) {
      current.subchannel.probe();
    }
  }
}
