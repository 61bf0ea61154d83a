package io.quorate.client.flow;

import java.util.Objects;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Function;

/** Operators on publishers. */
public final class Publishers {
  private Publishers() {}

  /** Maps each item of {@code source}; {@code mapper} must not throw. */
  public static <A, T> Publisher<T> map(Publisher<A> source, Function<A, T> mapper) {
    return subscriber ->
        source.subscribe(new Mapping<>(Objects.requireNonNull(subscriber, "subscriber"), mapper));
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
