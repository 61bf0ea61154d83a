package io.quorate.platform.threads;

import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import org.slf4j.Logger;

/** Counts and logs the bugs that serving a client has met. Thread-safe. */
public final class InternalErrors {
  /** Those of all ports of this process. */
  public static final InternalErrors OF_PROCESS = new InternalErrors();

  /** Clients retry, and a stack trace may have a thousand lines. */
  static final Duration LOG_INTERVAL_MIN = Duration.ofSeconds(10);

  private static final Logger LOG = FieldLogger.of(InternalErrors.class);

  // Guarded by this.
  private long count;
  private long loggedNanos;

  /** Counts {@code error}, and returns whether it was logged. */
  boolean add(String remote, Throwable error, long nowNanos) {
    long total;
    synchronized (this) {
      total = ++count;
      if (total > 1 && nowNanos - loggedNanos < LOG_INTERVAL_MIN.toNanos()) {
        return false;
      }
      loggedNanos = nowNanos;
    }
    LOG.atError()
        .addKeyValue("remote-addr", remote)
        .addKeyValue("total", total)
        .setCause(error)
        .log("internal error while serving a client");
    return true;
  }

  /** How many there have been. */
  public synchronized long count() {
    return count;
  }
}
