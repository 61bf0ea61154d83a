package io.quorate.net.peer;

import io.quorate.base.Check;
import java.time.Duration;

/**
 * The timeouts of peer connections. All are positive.
 *
 * @param backoffMin the pause before a broken connection is dialled again; it doubles up to {@code
 *     backoffMax} while the attempts fail
 * @param backoffMax the longest pause
 * @param connectTimeout how long each address of a host may take to accept a TCP connection
 * @param prefaceTimeout how long the preface of the other side may take without TLS
 * @param keepAlive how long a connection may be idle before a keep-alive is sent
 * @param idleTimeout how long nothing may arrive before the connection is closed; checked every
 *     quarter of it
 * @param probeTimeout how long to probe whether the process of a peer has ended: after the peer has
 *     closed a connection, it is dialled again at once
 * @param redial how long a connection that is being opened may be silent before another one is
 *     dialled beside it
 */
public record LinkTiming(
    Duration backoffMin,
    Duration backoffMax,
    Duration connectTimeout,
    Duration prefaceTimeout,
    Duration keepAlive,
    Duration idleTimeout,
    Duration probeTimeout,
    Duration redial) {
  /** The timeouts of members. */
  public static final LinkTiming DEFAULT =
      new LinkTiming(
          Duration.ofMillis(50),
          Duration.ofMillis(500),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofMillis(250),
          Duration.ofMillis(1500));

  /**
   * How many times as long the preface may take behind a handshake. A new JVM needs seconds of CPU
   * time for its first ones. If it has little, each attempt that is given up only adds to its work.
   */
  private static final int TLS_FACTOR = 12;

  /** How many times as long a member waits to redial before its first handshake. */
  private static final int COLD_FACTOR = 6;

  /** How many times the longest pause lies between two checks of unreachable URLs. */
  private static final int URL_CHECK_FACTOR = 10;

  /** Checks that keep-alives prevent idle timeouts. */
  public LinkTiming {
    Check.that(
        idleTimeout.compareTo(keepAlive) > 0,
        "idle time-out %s, keep-alive %s",
        idleTimeout,
        keepAlive);
  }

  /** A member that has yet to complete its first handshake may itself cause the silence. */
  Duration redialAfter(boolean isWarm) {
    return isWarm ? redial : redial.multipliedBy(COLD_FACTOR);
  }

  /** How long the other side may take from the start of a connection to its preface. */
  Duration openTimeout(boolean tls) {
    return tls ? prefaceTimeout.multipliedBy(TLS_FACTOR) : prefaceTimeout;
  }

  /** How often the URLs of a peer are dialled while {@link Callbacks} stand in for them. */
  Duration urlCheckInterval() {
    return backoffMax.multipliedBy(URL_CHECK_FACTOR);
  }
}
