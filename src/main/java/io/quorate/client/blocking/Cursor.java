package io.quorate.client.blocking;

import io.quorate.client.ClientException;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The items of a publisher, for a thread that waits for them. It requests one item ahead, so a slow
 * reader holds back the source. Close it unless it was read to its end.
 *
 * <p>Each item is returned once: another iteration continues where the last one stopped. A failure
 * of the source is thrown after the items before it, as {@link BlockingClient} describes. An
 * interrupted read loses no item.
 *
 * <p>One thread at a time may read. Any thread may close the cursor, which ends the iteration.
 *
 * @param <T> the type of the items
 */
public final class Cursor<T> implements Iterable<T>, AutoCloseable {
  private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();

  /** The requested item; empty at the end. */
  private volatile CompletableFuture<Optional<T>> ahead = new CompletableFuture<>();

  private volatile @Nullable Throwable failure;
  private volatile boolean isSourceEnded;
  private volatile boolean isClosed;

  /** The item that {@code hasNext} has promised, which a close does not take back. */
  private Optional<T> promised = Optional.empty();

  private Cursor() {}

  /**
   * Subscribes to {@code source}, such as a snapshot, a typed watch or the leaders of an election.
   */
  public static <T> Cursor<T> of(Publisher<? extends T> source) {
    Cursor<T> cursor = new Cursor<>();
    source.subscribe(cursor.new Receiver());
    return cursor;
  }

  /**
   * Waits at most {@code within} for the next item.
   *
   * @return empty if none has arrived in time, or if the cursor {@link #isEnded}
   */
  public Optional<T> poll(Duration within) {
    return take(TimeUnit.NANOSECONDS.convert(within));
  }

  /** Whether the cursor is closed, or the source has completed and all its items were read. */
  public boolean isEnded() {
    CompletableFuture<Optional<T>> next = ahead;
    return promised.isEmpty()
        && (isClosed || (next.isDone() && next.join().isEmpty() && failure == null));
  }

  /** The remaining items; {@code hasNext} waits without a limit. */
  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        promised = take(Long.MAX_VALUE);
        return promised.isPresent();
      }

      @Override
      public T next() {
        return take(Long.MAX_VALUE).orElseThrow(NoSuchElementException::new);
      }
    };
  }

  /** The remaining items. Closing the stream closes the cursor. */
  public Stream<T> stream() {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), traits), false)
        .onClose(this::close);
  }

  private Optional<T> take(long nanosMax) {
    Optional<T> item = promised;
    if (item.isPresent()) {
      promised = Optional.empty();
      return item;
    }
    Waits.checkThread();
    try {
      item = ahead.get(nanosMax, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientException.Interrupted();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the next item never fails", e);
    }
    Throwable why = failure;
    if (isClosed) {
      return Optional.empty();
    } else if (item.isPresent()) {
      requestNext();
    } else if (why != null) {
      throw Waits.forCaller(why);
    }
    return item;
  }

  private void requestNext() {
    // Replaced before the flags are read: an end that sets them later finds the new future.
    ahead = new CompletableFuture<>();
    if (isSourceEnded || isClosed) {
      ahead.complete(Optional.empty());
    } else {
      subscription.join().request(1);
    }
  }

  /** Cancels the subscription. A thread that waits for an item finds the end instead. */
  @Override
  public void close() {
    isClosed = true;
    ahead.complete(Optional.empty());
    var _ = subscription.thenAccept(Subscription::cancel);
  }

  private final class Receiver implements Subscriber<T> {
    @Override
    public void onSubscribe(Subscription given) {
      subscription.complete(given);
      given.request(1);
    }

    @Override
    public void onNext(T item) {
      ahead.complete(Optional.of(item));
    }

    @Override
    public void onError(Throwable why) {
      failure = why;
      onComplete();
    }

    @Override
    public void onComplete() {
      isSourceEnded = true;
      ahead.complete(Optional.empty());
    }
  }
}
