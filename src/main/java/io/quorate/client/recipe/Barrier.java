package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.driver.Operation;
import java.util.concurrent.CompletionStage;

/**
 * A barrier: one program holds it, and others wait until it is released. It is held while its key
 * exists. Source: {@code Barrier} of etcd's {@code client/v3/experimental/recipes}, which uses the
 * same key. The key has no lease, so the barrier stays held if its holder dies.
 */
public final class Barrier {
  private final Client client;
  private final Bytes key;

  private Barrier(Client client, Bytes key) {
    this.client = client;
    this.key = key;
  }

  /** The barrier with this name, which is its key, in UTF-8. Sends no request. */
  public static Barrier of(Client client, String name) {
    return new Barrier(client, Bytes.utf8(name));
  }

  /**
   * Holds the barrier.
   *
   * @return whether it was released before. Fails with {@link ClientException.Ambiguous} if the
   *     outcome is unknown; it is not retried, since another program may have released the barrier
   *     meanwhile
   */
  public CompletionStage<Boolean> hold() {
    return RecipeFuture.of(
        client.txn(Txn.when(Compare.absent(key)).then(Put.of(key, Bytes.EMPTY))),
        TxnResult::succeeded);
  }

  /** Releases the barrier; returns whether it was held. Fails as {@link #hold()}. */
  public CompletionStage<Boolean> release() {
    return RecipeFuture.of(client.delete(Delete.of(key)), response -> response.deleted() > 0);
  }

  /**
   * Completes once the barrier is released, immediately if it is not held. The wait has no time
   * limit and survives failures of members and connections. Cancel the stage to stop waiting.
   */
  public CompletionStage<Void> await() {
    return Operation.<Void>start(
        client,
        "barrier " + key,
        call ->
            call.scope()
                .watch(
                    Watch.of(key).withList(),
                    signal -> {
                      if (isRelease(signal)) {
                        call.succeed(null);
                      }
                    }));
  }

  /** A release counts even if the barrier is held again already. */
  private static boolean isRelease(WatchSignal signal) {
    return signal instanceof WatchSignal.Listing listing
        ? listing.kvs().isEmpty()
        : signal.changes().stream().anyMatch(Change::isDelete);
  }
}
