package io.quorate.tools.bench;

import io.quorate.tools.bench.Connections.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Clients of which each sends its next request when the previous one is answered. */
final class ClosedLoop implements Load {
  private final Requests requests;

  /** Sends the next request of a client. */
  interface Sender extends Supplier<CompletionStage<?>> {}

  /** The requests of a case. */
  interface Requests {
    /** Prepares a client. The result completes when the connection is ready for its requests. */
    CompletionStage<Sender> prepare(Connection connection);
  }

  ClosedLoop(Requests requests) {
    this.requests = requests;
  }

  @Override
  public Measurement run(Connections connections, int clients, int count, Observer observer)
      throws IOException {
    AtomicInteger left = new AtomicInteger(count);
    List<CompletableFuture<Client>> prepared = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      Connection connection = connections.of(i);
      prepared.add(
          requests
              .prepare(connection)
              .thenApply(sender -> new Client(connection, sender, left))
              .toCompletableFuture());
    }
    List<Client> ready = new ArrayList<>();
    for (CompletableFuture<Client> each : prepared) {
      ready.add(Load.await(each, observer));
    }
    observer.onPrepared();
    long begin = System.nanoTime();
    // Only the I/O thread may change the histogram.
    ready.forEach(each -> each.connection.channel().execute(each::sendNext));
    for (Client each : ready) {
      Load.await(each.ended, () -> 1 - Math.max(0, left.get()) / (double) count, observer);
    }
    long nanos = System.nanoTime() - begin;
    return new Measurement(clients, count, count, nanos, connections.latencies());
  }

  private static final class Client implements BiConsumer<Object, Throwable> {
    final Connection connection;
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final Sender sender;
    private final AtomicInteger left;
    private long sentAt;

    Client(Connection connection, Sender sender, AtomicInteger left) {
      this.connection = connection;
      this.sender = sender;
      this.left = left;
    }

    void sendNext() {
      if (left.getAndDecrement() <= 0) {
        ended.complete(true);
        return;
      }
      sentAt = System.nanoTime();
      var _ = sender.get().whenComplete(this);
    }

    @Override
    public void accept(Object answer, Throwable failure) {
      if (failure != null) {
        left.set(0);
        ended.completeExceptionally(failure);
        return;
      }
      connection.latencies().recordValue(System.nanoTime() - sentAt);
      sendNext();
    }
  }
}
