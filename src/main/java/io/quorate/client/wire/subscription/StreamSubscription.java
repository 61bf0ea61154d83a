package io.quorate.client.wire.subscription;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.flow.BufferedSubscription;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.transport.Transport;
import java.util.Optional;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A subscription whose items come from one gRPC stream at a time. Events of earlier streams are
 * ignored. Its state changes on the first I/O thread of the client.
 */
public abstract class StreamSubscription<T, Q extends MessageLite, A extends MessageLite>
    extends BufferedSubscription<T> implements Transport.Listener {
  protected final Transport channel;
  private final RpcMethod<Q, A> method;
  private @Nullable GrpcStream<Q, A> stream;
  private Optional<Future<?>> nextCheck = Optional.empty();

  protected StreamSubscription(
      Subscriber<? super T> subscriber, Transport channel, RpcMethod<Q, A> method) {
    super(subscriber);
    this.channel = channel;
    this.method = method;
  }

  /** Hands the subscription to its subscriber. */
  public void start() {
    // Before the subscription starts, since it may end before signalSubscribe returns.
    channel.addListener(this);
    signalSubscribe();
  }

  /** Asks for more items, if there is demand. */
  protected abstract void requestNext();

  /** The stream has reached a member. */
  protected abstract void onOpen(GrpcStream<Q, A> opened);

  /** The stream has delivered a response. */
  protected abstract void onMessage(GrpcStream<Q, A> from, A message);

  /** The stream has ended, while the subscription and the client go on. */
  protected abstract void onStreamEnd(GrpcStream<Q, A> from, Code code, String text);

  protected final @Nullable GrpcStream<Q, A> stream() {
    return stream;
  }

  protected final void openStream() {
    if (isActive()) {
      GrpcStream<Q, A> opening = channel.stream(method, new Receiver());
      stream = opening;
      channel.open(opening);
    }
  }

  protected final void closeStream(String why) {
    GrpcStream<Q, A> dropped = stream;
    stream = null;
    if (dropped != null) {
      dropped.cancel(why);
    }
  }

  /** Handles the end of a stream that is no longer the present one. */
  protected final void ended(GrpcStream<Q, A> from, Code code, String text) {
    if (channel.isClosed()) {
      fail(new ClientException.Closed());
    } else if (isActive()) {
      onStreamEnd(from, code, text);
    }
  }

  /** Runs {@code check} at an interval, until the subscription ends or the next call. */
  protected final void repeat(long millis, Runnable check) {
    nextCheck.ifPresent(earlier -> earlier.cancel(false));
    nextCheck =
        channel.schedule(
            millis,
            () -> {
              if (isActive()) {
                repeat(millis, check);
                check.run();
              }
            });
  }

  @Override
  protected final void onDemand() {
    channel.execute(this::requestNext);
  }

  @Override
  protected final void onTerminated() {
    channel.removeListener(this);
    channel.execute(() -> {
      nextCheck.ifPresent(check -> check.cancel(false));
      closeStream("the subscriber has cancelled");
    });
  }

  @Override
  public final void onChannelClosed() {
    fail(new ClientException.Closed());
  }

  @SuppressWarnings("ReferenceEquality") // The same stream, not an equal one.
  private final class Receiver extends GrpcStream.Receiver<Q, A> {
    @Override
    public void onOpen(GrpcStream<Q, A> opened) {
      if (opened == stream) {
        StreamSubscription.this.onOpen(opened);
      }
    }

    @Override
    public void onMessage(GrpcStream<Q, A> from, A message) {
      if (from == stream) {
        StreamSubscription.this.onMessage(from, message);
      }
    }

    @Override
    public void onEnd(GrpcStream<Q, A> from, Code code, String text) {
      if (from == stream) {
        stream = null;
        ended(from, code, text);
      }
    }
  }
}
