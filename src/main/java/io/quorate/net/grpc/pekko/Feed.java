package io.quorate.net.grpc.pekko;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The source of a stream whose elements arrive by callbacks. It accepts every element, and tells
 * its producer when to pause. Thread-safe.
 */
public final class Feed<T> {
  /** The bytes of waiting elements at which the producer must pause. */
  static final int BYTES_MAX = 16 * 1024;

  /** The heap memory of an element in addition to its bytes, rounded up. */
  private static final int ELEMENT_OVERHEAD_BYTES = 64;

  private final ToIntFunction<T> size;

  // Guarded by this.
  private final ArrayDeque<T> waiting = new ArrayDeque<>(0);
  private long waitingBytes;
  // What the stream gets after the waiting elements: the next one, or the end.
  private @Nullable CompletableFuture<Optional<T>> demand;
  private @Nullable Runnable onEmpty;
  private boolean completed;

  /** A feed whose elements have {@code size} bytes each. */
  public Feed(ToIntFunction<T> size) {
    this.size = size;
  }

  /** The elements, for one materialization. */
  public Source<T, NotUsed> source() {
    return Source.unfoldAsync(
        NotUsed.notUsed(),
        unused -> next().thenApply(next -> next.map(element -> Pair.create(unused, element))));
  }

  /**
   * Adds an element, unless the feed is completed.
   *
   * @return whether there is room for another one; if not, wait for {@link #whenEmpty}
   */
  public boolean add(T element) {
    CompletableFuture<Optional<T>> wanted;
    synchronized (this) {
      if (completed) {
        return false;
      }
      wanted = demand;
      demand = null;
      if (wanted == null) {
        waiting.add(element);
        waitingBytes += size.applyAsInt(element) + ELEMENT_OVERHEAD_BYTES;
        return waitingBytes < BYTES_MAX;
      }
    }
    wanted.complete(Optional.of(element));
    return true;
  }

  /**
   * Runs {@code action} once the stream has taken all elements, immediately if it has. A later
   * action replaces one that still waits.
   */
  public void whenEmpty(Runnable action) {
    synchronized (this) {
      if (!waiting.isEmpty()) {
        onEmpty = action;
        return;
      }
    }
    action.run();
  }

  /** Completes the stream after the elements that were added. */
  public void complete() {
    end(null);
  }

  /** Fails the stream after the elements that were added. */
  public void fail(Throwable error) {
    end(error);
  }

  private void end(@Nullable Throwable error) {
    CompletableFuture<Optional<T>> last;
    synchronized (this) {
      if (completed) {
        return;
      }
      completed = true;
      last = demand == null ? new CompletableFuture<>() : demand;
      demand = last;
    }
    if (error == null) {
      last.complete(Optional.empty());
    } else {
      last.completeExceptionally(error);
    }
  }

  /** Whether {@link #next} has an element at once. */
  synchronized boolean hasNext() {
    return !waiting.isEmpty();
  }

  /** The next element, or empty at the end; for a consumer that takes one at a time. */
  CompletableFuture<Optional<T>> next() {
    T element;
    Runnable action = null;
    synchronized (this) {
      element = waiting.poll();
      if (element == null) {
        if (demand == null) {
          demand = new CompletableFuture<>();
        }
        return demand;
      }
      waitingBytes -= size.applyAsInt(element) + ELEMENT_OVERHEAD_BYTES;
      if (waiting.isEmpty()) {
        action = onEmpty;
        onEmpty = null;
      }
    }
    if (action != null) {
      action.run();
    }
    return CompletableFuture.completedFuture(Optional.of(element));
  }
}
