package io.quorate.examples;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class Once {
  /** Claims a key that is never deleted. No other caller may use the same {@code owner}. */
  static CompletionStage<Boolean> create(Client client, String key, String owner) {
    return attempt(client, key, owner)
        .exceptionallyCompose(failure ->
            ClientException.unwrap(failure) instanceof ClientException.Ambiguous
                ? attempt(client, key, owner)
                    // Whatever stopped the second attempt, the first is still ambiguous.
                    .exceptionallyCompose(second -> CompletableFuture.failedStage(failure))
                : CompletableFuture.failedStage(failure));
  }

  private static CompletionStage<Boolean> attempt(Client client, String key, String owner) {
    return client
        .txn(Txn.when(Compare.absent(key)).then(Put.of(key, owner)).otherwise(Range.of(key)))
        .thenApply(txn -> txn.succeeded() || txn.range(0).kvs().get(0).valueText().equals(owner));
  }
}
