package io.quorate.client.pekko;

import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Watches that a key stays as it was written. */
record KeyMonitor(Put written) {
  /**
   * Completes with the reason once the key is deleted, has another value or lease, or cannot be
   * watched. Cancel it to end the watch.
   */
  static CompletableFuture<Throwable> watch(Client client, Put written) {
    KeyMonitor monitor = new KeyMonitor(written);
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    Consumer<WatchSignal> check =
        signal -> {
          if (monitor.isChanged(signal)) {
            ended.complete(new IllegalStateException("its key was deleted or overwritten"));
          }
        };
    // With a list, the watch outlasts compactions.
    Watcher watcher = client.watch(Watch.of(written.key()).withList(), check, ended::complete);
    var _ = ended.whenComplete((_, _) -> watcher.close());
    return ended;
  }

  private boolean isChanged(WatchSignal signal) {
    return switch (signal) {
      case WatchSignal.Listing listing ->
          listing.isFirst() && listing.kvs().stream().noneMatch(this::isAsWritten);
      case WatchSignal.Changes changes ->
          changes.changes().stream().anyMatch(each -> each.isDelete() || !isAsWritten(each.kv()));
      case WatchSignal.Bookmark _, WatchSignal.Resync _ -> false;
    };
  }

  private boolean isAsWritten(KeyValue kv) {
    return kv.lease() == written.lease() && kv.value().equals(written.value());
  }
}
