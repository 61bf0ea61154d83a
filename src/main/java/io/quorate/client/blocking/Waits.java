package io.quorate.client.blocking;

import io.quorate.client.ClientException;
import io.quorate.client.wire.ClientFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** The rules of every wait. Threads are only ever parked, and hold no monitor meanwhile. */
final class Waits {
  /** The most callers noted in one exception, which any number of waits may share. */
  static final int CALLERS_MAX = 8;

  private static final ThreadCheck THREAD_CHECK = new ThreadCheck();

  private Waits() {}

  /** Claims to be pending, so that {@code join} checks the thread, and then returns at once. */
  private static final class ThreadCheck extends ClientFuture<Boolean> {
    ThreadCheck() {
      complete(true);
    }

    @Override
    public boolean isDone() {
      return false;
    }
  }

  /** The stack of the thread that waited, for an exception that cannot be copied. */
  private static final class Caller extends Exception {
    private static final long serialVersionUID = 1;

    Caller() {
      super("thread \"" + Thread.currentThread().getName() + "\" waited here");
    }
  }

  /** Throws if this thread is an I/O thread of a client, or interrupted. */
  static void checkThread() {
    THREAD_CHECK.join();
    if (Thread.currentThread().isInterrupted()) {
      throw new ClientException.Interrupted();
    }
  }

  /** Waits for {@code future}, or cancels it if this thread cannot. */
  static <T> T result(CompletableFuture<T> future) {
    try {
      checkThread();
    } catch (IllegalStateException | ClientException.Interrupted e) {
      cancel(future, e);
    }
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return future.get();
        } catch (InterruptedException e) {
          // The loop runs once more at most, and then finds the future done.
          isInterrupted = true;
          cancel(future, new ClientException.Interrupted());
        }
      }
    } catch (ExecutionException e) {
      throw forCaller(ClientException.unwrap(e));
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns if the future has completed first: its result may be a lock that must be released. */
  private static void cancel(CompletableFuture<?> future, RuntimeException why) {
    if (future.cancel(false) || !future.isDone()) {
      throw why;
    }
  }

  /** What to throw on this thread for a failure that arose on another one. */
  static RuntimeException forCaller(Throwable failure) {
    if (failure instanceof ClientException known) {
      return known.withCurrentStack();
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure instanceof RuntimeException unchecked) {
      if (unchecked.getSuppressed().length < CALLERS_MAX) {
        unchecked.addSuppressed(new Caller());
      }
      return unchecked;
    }
    return new CompletionException(failure);
  }
}
