package io.quorate.client.recipe;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Waits for a change after which a recipe reads its keys again. */
final class ChangeWatch extends WatchSubscriber {
  private final Predicate<Change> isAwaited;
  private final CompletableFuture<Void> changed = new CompletableFuture<>();

  private ChangeWatch(Predicate<Change> isAwaited) {
    this.isAwaited = isAwaited;
  }

  /**
   * Completes at the first awaited change, or when it may have been compacted. Cancelling the
   * future ends the watch.
   */
  static CompletableFuture<Void> await(Client client, Watch watch, Predicate<Change> isAwaited) {
    ChangeWatch subscriber = new ChangeWatch(isAwaited);
    var _ = subscriber.changed.whenComplete((done, failure) -> subscriber.cancel());
    client.watch(watch).subscribe(subscriber);
    return subscriber.changed;
  }

  @Override
  public void onNext(WatchSignal signal) {
    if (signal instanceof WatchSignal.Changes changes
        && changes.changes().stream().anyMatch(isAwaited)) {
      changed.complete(null);
    }
  }

  @Override
  public void onError(Throwable why) {
    if (why instanceof ClientException.Compacted) {
      changed.complete(null);
    } else {
      changed.completeExceptionally(why);
    }
  }

  @Override
  public void onComplete() {
    onError(new ClientException.Unavailable("the watch ended"));
  }
}
