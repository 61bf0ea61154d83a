package io.quorate.examples.tasks;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Mutex;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Common tasks as complete methods. {@link TaskLinesTest} counts the lines between the marks of a
 * task; lines that several tasks share count for each of them.
 */
final class Tasks {
  private Tasks() {}

  // begin connect
  static Client connect(List<String> endpoints, Path authority, String user, String password) {
    return Client.at(endpoints).caCertificate(authority).user(user, password).open();
  }

  // end

  // begin put-get
  static CompletionStage<String> putAndGet(Client client, String key, String value) {
    return client
        .put(key, value)
        .thenCompose(written -> client.get(key))
        .thenApply(found -> found.map(KeyValue::valueText).orElse("nothing"));
  }

  // end

  // begin list
  /** Lists all keys at one revision, page by page. */
  static void list(Client client, String prefix, Consumer<KeyValue> sink, Consumer<String> end) {
    client.stream(Range.prefix(prefix))
        .subscribe(new Each<>(sink, failure -> end.accept("failed"), () -> end.accept("done")));
  }

  // end

  // begin compare-and-swap
  static CompletionStage<Boolean> replace(Client client, KeyValue seen, String value) {
    return client
        .txn(
            Txn.when(Compare.unchanged(seen.key(), seen.modRevision()))
                .then(Put.of(seen.keyText(), value)))
        .thenApply(TxnResult::succeeded);
  }

  // end

  // begin watch
  /** Reports a gap and resumes at the compact revision after a compaction. */
  static void watch(
      Client client, String prefix, long from, Consumer<WatchSignal> sink, Runnable gap) {
    client.watch(
        Watch.prefix(prefix).at(from),
        sink,
        failure -> {
          if (failure instanceof ClientException.Compacted compacted) {
            gap.run();
            // The revision is 0 if the store was replaced.
            watch(client, prefix, Math.max(1, compacted.revision()), sink, gap);
          }
        });
  }

  // end

  // begin list-then-watch
  /** Lists again automatically if changes were compacted before they were delivered. */
  static void listThenWatch(Client client, String prefix, Consumer<WatchSignal> sink) {
    client.watch(Watch.prefix(prefix).withList(), sink, failure -> {});
  }

  // end

  // begin lease
  static CompletionStage<Lease> announce(
      Client client, String key, Duration ttl, Consumer<LeaseState.Lost> lost) {
    return client
        .lease(ttl)
        .thenCompose(lease -> {
          lease.lost().thenAccept(lost);
          return client.put(Put.of(key, "here").withLease(lease.id())).thenApply(written -> lease);
        });
  }

  // end

  // begin lock
  static <T> CompletionStage<T> locked(
      Client client, String name, Supplier<CompletionStage<T>> work) {
    return Mutex.of(client, name, Duration.ofSeconds(10)).withLock(held -> work.get());
  }

  // end

  // begin election
  /** Campaigns with {@code word}, does the work of the leader, and resigns. */
  static <T> CompletionStage<T> lead(
      Client client, String name, String word, Supplier<CompletionStage<T>> work) {
    var leads = Election.of(client, name, Duration.ofSeconds(10)).campaign(word);
    CompletionStage<T> done = leads.thenCompose(leadership -> work.get());
    done.whenComplete((result, failure) -> leads.thenAccept(Election.Leadership::resign));
    // A copy, so that cancelling it neither resigns during the work nor prevents the resignation.
    return done.thenApply(result -> result);
  }

  // end

  // begin close
  /** Ends its calls, watches and leases too. */
  static void close(Client client) {
    client.close();
  }

  // end

  // begin list
  record Each<T>(Consumer<T> next, Consumer<Throwable> failed, Runnable done)
      implements Flow.Subscriber<T> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(T value) {
      next.accept(value);
    }

    @Override
    public void onError(Throwable failure) {
      failed.accept(failure);
    }

    @Override
    public void onComplete() {
      done.run();
    }
  }
  // end
}
