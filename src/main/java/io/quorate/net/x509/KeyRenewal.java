package io.quorate.net.x509;

import java.security.Security;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Asks the remote side of a TLS 1.3 connection for new keys before the JDK does. Beyond its limit,
 * the JDK asks once for each record that it reads until the answer arrives (JDK-8329548), and Go
 * closes a connection after 16 such requests in a row. The JDK renews the keys for sending
 * properly, and has no limit for TLS 1.2. Not thread-safe.
 */
public final class KeyRenewal {
  private static final Pattern LIMIT = Pattern.compile("(?i)KeyUpdate (2\\^)?([1-9][0-9]*)");

  private static final long INTERVAL_BYTES =
      intervalBytes(Objects.requireNonNullElse(Security.getProperty("jdk.tls.keyLimits"), ""));

  private long receivedBytes;

  /** Half of the lowest of the JDK's {@code limits}. The rest is for data that is under way. */
  static long intervalBytes(String limits) {
    return LIMIT
            .matcher(limits)
            .results()
            .mapToLong(limit -> {
              double number = Double.parseDouble(limit.group(2));
              return (long) (limit.group(1) == null ? number : Math.pow(2, number));
            })
            .min()
            .orElse(Long.MAX_VALUE)
        / 2;
  }

  /** Counts bytes of records that have arrived. */
  public void received(long bytes) {
    receivedBytes += bytes;
  }

  /** Requests new keys if it is time. Returns whether {@code engine} now has a request to send. */
  public boolean requestIfDue(SSLEngine engine) throws SSLException {
    if (receivedBytes <= INTERVAL_BYTES
        || engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      return false;
    }
    receivedBytes = 0;
    // Other providers and versions would take the call for a renegotiation.
    boolean canRenew =
        engine.getClass().getName().startsWith("sun.security.ssl.")
            && engine.getSession().getProtocol().equals("TLSv1.3")
            && !engine.isInboundDone()
            && !engine.isOutboundDone();
    if (canRenew) {
      engine.beginHandshake();
    }
    return canRenew;
  }
}
