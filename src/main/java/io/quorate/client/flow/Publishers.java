package io.quorate.client.flow;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;
import java.util.function.Function;

/** Operators on publishers. */
public final class Publishers {
  private Publishers() {}

  /** Maps each item of {@code source}; {@code mapper} must not throw. */
  public static <A, T> Publisher<T> map(Publisher<A> source, Function<A, T> mapper) {
    return subscriber ->
        source.subscribe(new Mapping<>(Objects.requireNonNull(subscriber, "subscriber"), mapper));
  }

  /**
   * Requests {@code itemsMax} items for {@code action}, which must neither block nor throw. The
   * result completes when {@code source} does.
   */
  public static <T> CompletableFuture<Void> consume(
      Publisher<T> source, long itemsMax, Consumer<T> action) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    source.subscribe(new Consuming<>(itemsMax, action, done));
    return done;
  }

  private record Consuming<T>(long itemsMax, Consumer<T> action, CompletableFuture<Void> done)
      implements Subscriber<T> {
    @Override
    public void onSubscribe(Subscription subscription) {
      subscription.request(itemsMax);
    }

    @Override
    public void onNext(T item) {
      action.accept(item);
    }

    @Override
    public void onError(Throwable failure) {
      done.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      done.complete(null);
    }
  }

  private record Mapping<A, T>(Subscriber<? super T> target, Function<A, T> mapper)
      implements Subscriber<A> {
    @Override
    public void onSubscribe(Subscription subscription) {
      target.onSubscribe(subscription);
    }

    @Override
    public void onNext(A item) {
      target.onNext(mapper.apply(item));
    }

    @Override
    public void onError(Throwable failure) {
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }
}
