package io.quorate.client.wire;

import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.transport.Backoff;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection to the endpoint of a subchannel: dials it, pings it when it is silent, and
 * dials again when it is lost. It runs on the first I/O thread of the client; other threads may
 * call the listener methods and {@link #connection}.
 */
final class Reconnector implements Http2ClientConnection.Listener {
  /** The interval between checks for a silent connection. */
  private static final long KEEPALIVE_CHECK_MILLIS = 5_000;

  /**
   * A connection with exchanges in flight is pinged after this silence; members allow one ping in 5
   * s.
   */
  private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long the response to a ping may take. */
  private static final long PING_MILLIS_MAX = 3_000;

  /** A connection that lasted this long counts as stable. */
  private static final long STABLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private static final Backoff REDIAL_BACKOFF = new Backoff(50, 1_000);

  private final Subchannel subchannel;
  private final Dialer dialer;
  private final LoadBalancer balancer;

  /** The number of dials so far, by which the timeout of an earlier dial is recognized as stale. */
  private long dials;

  /** When the latest dial began, by the balancer's clock. */
  private long dialledNanos;

  /**
   * The number of consecutive dials that ended within {@link #STABLE_NANOS_MIN}. It determines the
   * back-off.
   */
  private int redials;

  /**
   * The connection that is established or being dialled; null between dials and after closing. Only
   * its events change the state.
   */
  private volatile @Nullable Http2ClientConnection connection;

  Reconnector(Subchannel subchannel, Dialer dialer, LoadBalancer balancer) {
    this.subchannel = subchannel;
    this.dialer = dialer;
    this.balancer = balancer;
  }

  @Nullable Http2ClientConnection connection() {
    return connection;
  }

  /** Starts to connect, and reconnects until the subchannel is closed. */
  void dial() {
    if (!subchannel.is(State.CLOSED)) {
      connection = dialer.dial(subchannel.endpoint(), this);
      dialledNanos = balancer.nanoTime();
      long number = ++dials;
      balancer.schedule(
          Dialer.DIAL_MILLIS_MAX,
          () -> {
            Http2ClientConnection dialled = connection;
            if (dials == number && subchannel.is(State.CONNECTING) && dialled != null) {
              dialled.execute(dialled::closeAsTooSlow);
            }
          });
    }
  }

  /**
   * Checks regularly whether {@code watched} is silent, as long as it is the present connection.
   */
  private void scheduleKeepalive(Http2ClientConnection watched) {
    balancer.schedule(
        KEEPALIVE_CHECK_MILLIS,
        () -> {
          if (watched == connection) {
            watched.execute(() -> {
              if (watched.pingIfSilent(KEEPALIVE_NANOS)) {
                balancer.schedule(
                    PING_MILLIS_MAX, () -> watched.execute(() -> enforceTimeout(watched)));
              }
            });
            scheduleKeepalive(watched);
          }
        });
  }

  private static void enforceTimeout(Http2ClientConnection watched) {
    if (watched.isPingUnanswered()) {
      watched.close("it does not respond to pings");
    }
  }

  private void redial() {
    // A stable connection is redialled at once; one that ended soon is redialled with back-off.
    boolean wasStable = balancer.nanoTime() - dialledNanos > STABLE_NANOS_MIN;
    redials = wasStable ? 0 : redials + 1;
    balancer.schedule(
        redials == 0 ? 0 : REDIAL_BACKOFF.delayMillis(redials, balancer.random()), this::dial);
  }

  @Override
  public void onReady(Http2ClientConnection from) {
    balancer.execute(() -> {
      if (from == connection && subchannel.is(State.CONNECTING)) {
        subchannel.onConnected(from);
        scheduleKeepalive(from);
      }
    });
  }

  /**
   * Calls in flight may finish, and so may snapshots, which cannot resume. Other streams move to
   * another connection, so that this one can end.
   */
  @Override
  public void onDraining(Http2ClientConnection from) {
    String why = "the member is shutting down";
    onLost(from, why);
    balancer.execute(() -> subchannel.cancelStreams(stream -> !stream.isSnapshot(), why));
  }

  @Override
  public void onClosed(Http2ClientConnection from, String why) {
    onLost(from, why);
  }

  /** The next call needs a new connection, even if exchanges are still in flight on this one. */
  private void onLost(Http2ClientConnection from, String why) {
    balancer.execute(() -> {
      if (from == connection) {
        connection = null;
        subchannel.onDisconnected(why, isColdStart());
        redial();
      }
    });
  }

  /** A cold JVM may be too slow for its first dial. */
  private boolean isColdStart() {
    return dials == 1
        && balancer.nanoTime() - dialledNanos
            >= TimeUnit.MILLISECONDS.toNanos(Dialer.DIAL_MILLIS_MAX);
  }

  void close() {
    Http2ClientConnection last = connection;
    connection = null;
    if (last != null) {
      last.execute(() -> last.close("the client has closed the connection"));
    }
  }
}
