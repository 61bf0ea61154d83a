package example;

import io.quorate.client.recipe.DistributedLock;
import io.quorate.client.recipe.Mutex.Held;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Two ways to hold a lock that release it whenever the subscriber cancels. */
final class Locks {
  private Locks() {}

  /** Work that has begun outlasts a cancellation, and keeps the lock until it ends. */
  static <T> Mono<T> withLock(DistributedLock lock, Duration within, Function<Held, Mono<T>> work) {
    return Mono.deferContextual(
        context ->
            Mono.fromCompletionStage(
                lock.withLock(within, held -> work.apply(held).contextWrite(context).toFuture())));
  }

  /** A cancellation ends the work, and releases the resource even if the work never got it. */
  static <R, T> Flux<T> using(
      Supplier<CompletionStage<R>> acquire, Function<R, Publisher<T>> work, Consumer<R> release) {
    return Flux.using(
        () -> acquire.get().toCompletableFuture(),
        stage -> Mono.fromFuture(stage).flatMapMany(work),
        stage -> {
          stage.cancel(false);
          stage.thenAccept(release);
        });
  }
}
