package io.quorate.client.recipe;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Watch;
import io.quorate.client.Watcher;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Waits for a change after which a recipe reads its keys again. */
final class ChangeWatch {
  private ChangeWatch() {}

  /**
   * Completes at the first awaited change, or when it may have been compacted. Cancelling the
   * future ends the watch.
   */
  static CompletableFuture<Void> await(Client client, Watch watch, Predicate<Change> isAwaited) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    Watcher watcher =
        client.watch(
            watch,
            signal -> {
              if (signal.changes().stream().anyMatch(isAwaited)) {
                changed.complete(null);
              }
            },
            why -> {
              if (why instanceof ClientException.Compacted) {
                changed.complete(null);
              } else {
                changed.completeExceptionally(why);
              }
            });
    var _ = changed.whenComplete((_, _) -> watcher.close());
    return changed;
  }
}
