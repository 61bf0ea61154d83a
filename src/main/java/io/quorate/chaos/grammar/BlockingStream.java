package io.quorate.chaos.grammar;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A gRPC stream for one thread that waits for each response. */
final class BlockingStream<Q extends MessageLite, A extends MessageLite> implements AutoCloseable {
  private final GrpcStream<Q, A> stream;
  private final long deadlineMillis;

  /** At most the one response that was requested, and the end, which is empty. */
  private final BlockingQueue<Optional<A>> received = new LinkedBlockingQueue<>(2);

  private volatile CallResult.@Nullable Refusal end;

  /**
   * Opens a stream with the request {@code first}, after which it is half-closed if {@code last}.
   */
  BlockingStream(GrpcChannel channel, RpcMethod<Q, A> method, Q first, boolean last) {
    this.deadlineMillis = channel.callMillis();
    this.stream =
        channel.stream(
            method,
            new GrpcStream.Receiver<>() {
              @Override
              public void onOpen(GrpcStream<Q, A> opened) {
                opened.send(first);
                if (last) {
                  opened.halfClose();
                }
                opened.request(1);
              }

              @Override
              public void onMessage(GrpcStream<Q, A> opened, A message) {
                received.add(Optional.of(message));
              }

              @Override
              public void onEnd(GrpcStream<Q, A> opened, Code code, String text) {
                end = new CallResult.Refusal(code, text);
                received.add(Optional.empty());
              }
            });
    channel.open(stream);
  }

  void send(Q request) {
    stream.send(request);
  }

  /**
   * The next response; empty if the server has ended the stream without an error.
   *
   * @throws ClientException if the stream has failed, or nothing comes within the time of a call
   */
  Optional<A> next() throws InterruptedException {
    Optional<A> response = poll(deadlineMillis);
    if (response.isEmpty() && end == null) {
      throw new ClientException.Unavailable("no response within " + deadlineMillis + " ms");
    }
    return response;
  }

  /** Like {@link #next}, but also empty if nothing comes within {@code millis}. */
  Optional<A> poll(long millis) throws InterruptedException {
    Optional<A> response = received.poll(millis, TimeUnit.MILLISECONDS);
    if (response == null) {
      return Optional.empty();
    }
    CallResult.Refusal status = end;
    if (response.isPresent()) {
      stream.request(1);
    } else if (status != null && status.code() != Code.OK) {
      RetryDecision decision =
          RetryDecision.of(status.code(), status.text(), true, RpcMethod.Idempotency.IDEMPOTENT);
      throw decision.action() == RetryDecision.Action.REFUSED
          ? new ClientException.Refused(status.code(), status.text())
          : new ClientException.Unavailable(status.toString());
    }
    return response;
  }

  @Override
  public void close() {
    stream.cancel("the call is over");
  }
}
