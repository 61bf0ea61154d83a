package io.quorate.client.pekko;

import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Watches that a key stays as it was written. */
final class KeyMonitor implements Flow.Subscriber<WatchSignal> {
  private final Put written;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  private KeyMonitor(Put written) {
    this.written = written;
  }

  /**
   * Completes with the reason once the key is deleted, has another value or lease, or cannot be
   * watched. Cancel it to end the watch.
   */
  static CompletableFuture<Throwable> watch(Client client, Put written) {
    KeyMonitor monitor = new KeyMonitor(written);
    // With a list, the watch outlasts compactions.
    client.watch(Watch.of(written.key()).withList()).subscribe(monitor);
    return monitor.ended;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    var _ = ended.whenComplete((reason, cancelled) -> subscription.cancel());
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(WatchSignal signal) {
    boolean isChanged =
        switch (signal) {
          case WatchSignal.Listing listing ->
              listing.isFirst() && listing.kvs().stream().noneMatch(this::isAsWritten);
          case WatchSignal.Changes changes ->
              changes.changes().stream()
                  .anyMatch(each -> each.isDelete() || !isAsWritten(each.kv()));
          case WatchSignal.Bookmark _, WatchSignal.Resync _ -> false;
        };
    if (isChanged) {
      onError(new IllegalStateException("its key was deleted or overwritten"));
    }
  }

  private boolean isAsWritten(KeyValue kv) {
    return kv.lease() == written.lease() && kv.value().equals(written.value());
  }

  @Override
  public void onError(Throwable failure) {
    ended.complete(failure);
  }

  @Override
  public void onComplete() {
    onError(new IllegalStateException("the watch of its key has ended"));
  }
}
