package io.quorate.server.api.common;

import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.node.threads.FairExecutor;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Admits one kind of expensive work, which could not be stopped once it is queued behind a thread
 * or a link that the member itself needs. Connections take turns, and nothing begins for a call
 * that has ended. Thread-safe.
 */
public final class CallQueue {
  /** One runs, and the next one is ready. */
  static final int RUNNING_MAX = 2;

  /** The stages of a waiting call, rounded up. Its work may also hold a copy of the request. */
  private static final int WAITING_BYTES = 2048;

  private final FairExecutor turns;

  /**
   * @param threads begin the work
   */
  public CallQueue(Executor threads) {
    this(threads, RUNNING_MAX);
  }

  /** A queue for work that is cheap enough to admit {@code runningMax} at a time. */
  public CallQueue(Executor threads, int runningMax) {
    turns = new FairExecutor(threads, runningMax);
  }

  /**
   * Begins {@code work}, which must not block, when it is the turn of {@code call}. The result
   * fails with "too many requests" if the heap has no room to wait.
   */
  public <T> CompletionStage<T> take(Call call, Supplier<CompletionStage<T>> work) {
    HeapHolder client = call.context().holder();
    HeapClaim waiting = client.claim(HeapUse.REQUESTS);
    if (!waiting.tryReserve(WAITING_BYTES + Heap.sizeOf(call.requestBytes()))) {
      return CompletableFuture.failedFuture(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
    return turns.compose(
        client,
        () -> {
          waiting.close();
          if (call.isDone()) {
            throw EtcdError.CANCELED.exception();
          }
          return work.get();
        });
  }
}
