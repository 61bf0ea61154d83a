package io.quorate.net.peer;

import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs refused connections and failed dials: the same reason for the same address at most once in
 * {@link #REPEAT_INTERVAL}. Remembers the last {@link #REMEMBERED_MAX} of them. Thread-safe.
 */
final class RefusalLog {
  static final Duration REPEAT_INTERVAL = Duration.ofSeconds(10);
  static final int REMEMBERED_MAX = 256;

  private static final Logger LOG = FieldLogger.of(RefusalLog.class);

  private record Cause(String address, Preface.@Nullable Refusal refusal, boolean inbound) {}

  private final Map<Cause, Long> lastLogged = new LinkedHashMap<>();
  private final LongSupplier nanos;

  /**
   * @param nanos the clock, in nanoseconds
   */
  RefusalLog(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Logs that this member refused a connection from {@code address}, which has no port. */
  void logInbound(String address, RefusedException refused) {
    if (shouldLog(new Cause(address, refused.refusal(), true))) {
      LOG.atWarn()
          .addKeyValue("remote-addr", address)
          .addKeyValue("error", refused.text())
          .log("refused a peer connection");
    }
  }

  /** Logs that the peer at {@code url} refused a connection. */
  void logOutbound(String url, RefusedException refused) {
    if (shouldLog(new Cause(url, refused.refusal(), false))) {
      LOG.atWarn()
          .addKeyValue("peer-url", url)
          .addKeyValue("error", refused.text())
          .log("peer connection was refused");
    }
  }

  /**
   * Logs that no connection to {@code url} was established.
   *
   * @param nobodyListens no reason for a warning: it is so whenever members start one by one
   */
  void logFailedDial(String url, String reason, boolean nobodyListens) {
    if (shouldLog(new Cause(url, null, false))) {
      LOG.atLevel(nobodyListens ? Level.INFO : Level.WARN)
          .addKeyValue("peer-url", url)
          .addKeyValue("error", reason)
          .log("cannot connect to the peer");
    }
  }

  private synchronized boolean shouldLog(Cause cause) {
    long now = nanos.getAsLong();
    Long last = lastLogged.get(cause);
    if (last != null && now - last < REPEAT_INTERVAL.toNanos()) {
      return false;
    }
    lastLogged.remove(cause);
    if (lastLogged.size() >= REMEMBERED_MAX) {
      lastLogged.remove(lastLogged.keySet().iterator().next());
    }
    lastLogged.put(cause, now);
    return true;
  }
}
