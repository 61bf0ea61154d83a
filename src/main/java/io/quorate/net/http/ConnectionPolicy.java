package io.quorate.net.http;

import io.quorate.base.Check;
import io.quorate.net.sockets.ConnectionLimit;
import java.time.Duration;

/**
 * What a port allows its connections.
 *
 * @param streamsMax how many HTTP/2 streams one connection may have open; {@link Integer#MAX_VALUE}
 *     for no limit but memory
 * @param firstRequest how long a client may take to begin its first request
 * @param pings when clients may ping, and are pinged
 * @param reusePort whether other processes may listen at the same port
 * @param limit how many connections may be open
 */
public record ConnectionPolicy(
    int streamsMax, Duration firstRequest, Pings pings, boolean reusePort, ConnectionLimit limit) {
  /** How long etcd waits for the headers of a request. */
  public static final Duration FIRST_REQUEST = Duration.ofMinutes(5);

  /** The defaults of etcd. */
  public static final ConnectionPolicy DEFAULT =
      new ConnectionPolicy(
          Integer.MAX_VALUE,
          FIRST_REQUEST,
          new Pings(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20)),
          false,
          ConnectionLimit.CLIENT);

  /**
   * Pings over HTTP/2.
   *
   * @param clientInterval the shortest interval at which a client may ping; 0 for any
   * @param interval after how long a silent client is pinged; 0 for never
   * @param timeout how long it may take to answer before it counts as dead; also how long a full
   *     pipeline of HTTP/1 may wait behind a silent response; 0 for no limit
   */
  public record Pings(Duration clientInterval, Duration interval, Duration timeout) {}

  public ConnectionPolicy {
    Check.that(streamsMax > 0, "limit of %d streams", streamsMax);
  }
}
