package io.quorate.tools.console;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.tools.console.Failure.Code;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocking calls, which fail with a {@link Failure}. Thread-safe.
 *
 * @param channel the channel to the cluster or to one member
 * @param timeout the time-out of a call
 * @param givesUp whether a read ends early if the channel has no member that serves
 */
record BlockingChannel(GrpcChannel channel, Duration timeout, boolean givesUp) {
  /** A member without a leader does not serve, and yet reports its status within this time. */
  private static final long PATIENCE_MILLIS = 1_000;

  /** Returns a copy with another time-out, which that of the channel limits. */
  BlockingChannel within(Duration other) {
    return new BlockingChannel(channel, other, givesUp);
  }

  <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request) {
    return callAll(method, List.of(request)).get(0);
  }

  /** Sends all requests at once. */
  <Q extends MessageLite, A extends MessageLite> List<A> callAll(
      RpcMethod<Q, A> method, List<Q> requests) {
    boolean isWrite = method.idempotency() == Idempotency.NOT_IDEMPOTENT;
    List<? extends CompletableFuture<A>> calls =
        requests.stream().map(each -> channel.call(method, each, answer -> answer)).toList();
    long begin = System.nanoTime();
    try {
      return calls.stream().map(call -> await(call, begin, isWrite)).toList();
    } finally {
      calls.forEach(call -> call.cancel(false));
    }
  }

  /** Logs in, if the channel has a user. */
  void login() {
    await(channel.login().toCompletableFuture(), System.nanoTime(), false);
  }

  private <A> A await(CompletableFuture<A> call, long beginNanos, boolean isWrite) {
    Code noResponse = isWrite ? Code.UNKNOWN : Code.UNAVAILABLE;
    while (true) {
      try {
        return call.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        boolean isDown = channel.states().current().status() == Status.UNAVAILABLE;
        boolean isLate = Duration.ofNanos(System.nanoTime() - beginNanos).compareTo(timeout) > 0;
        if (isLate || (isDown && givesUp && !isWrite)) {
          throw new Failure(
              noResponse, isDown ? channel.describeFailures() : "no response in time");
        }
      } catch (ExecutionException e) {
        throw e.getCause() instanceof ClientException.Closed
            ? new Failure(noResponse, "the connection was closed")
            : Failure.of(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new Failure(noResponse, "the call was interrupted");
      }
    }
  }
}
