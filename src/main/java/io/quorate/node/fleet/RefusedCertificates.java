package io.quorate.node.fleet;

import io.quorate.net.tls.TlsContext;
import io.quorate.platform.log.FieldLogger;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * Logs why the fleet has refused a certificate, which Pekko does not tell. Members dial again and
 * again, so a reason appears at most once in {@link #REPEAT_INTERVAL}. Thread-safe.
 */
final class RefusedCertificates {
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(10);

  /** The most lines in that time. */
  private static final int REASONS_MAX = 16;

  private static final Logger LOG = FieldLogger.of(RefusedCertificates.class);

  /** When each reason was logged, in nanoseconds. */
  private final Map<String, Long> logged = new HashMap<>();

  /** An engine that logs if {@code engine} refuses a certificate, which either call may report. */
  SSLEngine watch(SSLEngine engine) {
    return new ForwardingEngine(engine) {
      @Override
      public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
          throws SSLException {
        try {
          return super.wrap(from, offset, length, to);
        } catch (SSLException e) {
          throw noticed(e);
        }
      }

      @Override
      public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
          throws SSLException {
        try {
          return super.unwrap(from, to, offset, length);
        } catch (SSLException e) {
          throw noticed(e);
        }
      }
    };
  }

  synchronized void log(SSLException refusal) {
    String reason = TlsContext.describeFailure(refusal);
    long now = System.nanoTime();
    logged.values().removeIf(then -> now - then >= REPEAT_INTERVAL.toNanos());
    if (logged.size() < REASONS_MAX && logged.putIfAbsent(reason, now) == null) {
      LOG.atWarn().addKeyValue("error", reason).log("the fleet rejected a certificate");
    }
  }

  private SSLException noticed(SSLException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        log(failure);
        break;
      }
    }
    return failure;
  }
}
