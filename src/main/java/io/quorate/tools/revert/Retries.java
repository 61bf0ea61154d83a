package io.quorate.tools.revert;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats calls that may be repeated, so that a revert outlasts an election or an overload. */
final class Retries {
  private static final int ATTEMPTS_MAX = 8;

  /** The pause grows by this with each attempt. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private Retries() {}

  static <T> T call(Supplier<T> call) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (ClientException e) {
        if (attempt == ATTEMPTS_MAX || !isTransient(e)) {
          throw e;
        }
        pause(PAUSE.multipliedBy(attempt));
      }
    }
  }

  private static boolean isTransient(ClientException failure) {
    return failure instanceof ClientException.Ambiguous
        || failure instanceof ClientException.Unavailable
        || is(failure, EtcdError.REQUEST_TOO_MANY_REQUESTS);
  }

  static boolean is(ClientException failure, EtcdError error) {
    return failure instanceof ClientException.Refused refused
        && refused.error().filter(error::equals).isPresent();
  }

  static void pause(Duration duration) {
    try {
      TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientException.Interrupted();
    }
  }
}
