package io.quorate.client.recipe;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.wire.Backoff;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Whether and when a recipe repeats a step. */
final class Retries {
  private static final Backoff BACKOFF = new Backoff(20, 1_000);

  /** Refusals that describe the state of the cluster, and not the request or its sender. */
  private static final Set<EtcdError> TEMPORARY =
      EnumSet.of(
          EtcdError.NO_SPACE,
          EtcdError.CORRUPT,
          EtcdError.REQUEST_TOO_MANY_REQUESTS,
          EtcdError.LEASE_NOT_FOUND,
          EtcdError.FUTURE_REV,
          EtcdError.NOT_LEADER,
          EtcdError.AUTH_OLD_REVISION);

  /** Part of the text with which Quorate refuses a lease until others have ended. */
  private static final String LEASE_QUOTA = "too many leases";

  private Retries() {}

  /** Whether no member has responded. */
  static boolean isUnanswered(Throwable failure) {
    return failure instanceof ClientException.Ambiguous
        || failure instanceof ClientException.Unavailable;
  }

  /** Whether the same program may succeed later, with a new lease if necessary. */
  static boolean isCurable(Throwable failure) {
    return isUnanswered(failure)
        || failure instanceof RecipeException.Lost
        || failure instanceof ClientException.Compacted
        || (failure instanceof ClientException.Refused refused && isTemporary(refused));
  }

  private static boolean isTemporary(ClientException.Refused refusal) {
    return refusal.error().filter(TEMPORARY::contains).isPresent()
        || String.valueOf(refusal.getMessage()).contains(LEASE_QUOTA);
  }

  /**
   * Runs {@code step}, which must not block, after the back-off for that many {@code failures} in a
   * row. It runs on the JDK's timer thread, since the application may occupy the common pool.
   */
  static void schedule(int failures, Runnable step) {
    long millis = BACKOFF.delayMillis(failures, ThreadLocalRandom.current());
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(step);
  }
}
