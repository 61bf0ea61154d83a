package io.quorate.server.ops.http;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The health checks that wait for a linearizable read. A member that stops or withdraws closes its
 * connections sooner than such a read times out, so it fails them first. The heap account limits
 * their number, as that of all requests. Thread-safe.
 */
public final class PendingChecks {
  private final IdentityHashMap<CompletableFuture<String>, Boolean> pending =
      new IdentityHashMap<>();
  private String refusal = "";

  /** Runs {@code check}, which completes with the reason of its failure or an empty string. */
  CompletionStage<String> run(Supplier<CompletionStage<String>> check) {
    CompletableFuture<String> result = new CompletableFuture<>();
    synchronized (this) {
      if (!refusal.isEmpty()) {
        return CompletableFuture.completedFuture(refusal);
      }
      pending.put(result, true);
    }
    check.get().thenAccept(why -> finish(result, why));
    return result;
  }

  private void finish(CompletableFuture<String> result, String why) {
    synchronized (this) {
      pending.remove(result);
    }
    result.complete(why);
  }

  /** Fails the checks that wait, and all further ones until {@link #resume}. */
  public void refuse(String reason) {
    List<CompletableFuture<String>> waiting;
    synchronized (this) {
      refusal = reason;
      waiting = List.copyOf(pending.keySet());
    }
    waiting.forEach(result -> finish(result, reason));
  }

  /** Lets checks read again. */
  public synchronized void resume() {
    refusal = "";
  }
}
