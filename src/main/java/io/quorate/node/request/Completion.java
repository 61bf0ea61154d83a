package io.quorate.node.request;

import io.quorate.base.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Receives the outcome of a request to the member. Exactly one of {@link #done} and {@link #failed}
 * is called, once, on any thread; it must not block.
 *
 * @param <T> the type of a result
 */
public interface Completion<T> {
  /** The entry of a proposal is committed, and waits to be applied. It must not block. */
  default void committed() {}

  /** The request succeeded. */
  void done(T result);

  /**
   * The request was refused, or it timed out and may still take effect; the code of {@code error}
   * says which.
   */
  void failed(EtcdException error);

  /** This completion, called through {@code guard}, which runs a task on the calling thread. */
  default Completion<T> guardedBy(Executor guard) {
    return new Completion<>() {
      @Override
      public void committed() {
        guard.execute(Completion.this::committed);
      }

      @Override
      public void done(T result) {
        guard.execute(() -> Completion.this.done(result));
      }

      @Override
      public void failed(EtcdException error) {
        guard.execute(() -> Completion.this.failed(error));
      }
    };
  }

  /** A completion that completes {@code future}. */
  static <T> Completion<T> of(CompletableFuture<T> future) {
    return new Completion<>() {
      @Override
      public void done(T result) {
        future.complete(result);
      }

      @Override
      public void failed(EtcdException error) {
        future.completeExceptionally(error);
      }
    };
  }
}
