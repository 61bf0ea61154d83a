package io.quorate.client.wire;

import io.quorate.client.wire.eligibility.Eligibility.State;
import io.quorate.client.wire.transport.Backoff;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection to the endpoint of a subchannel: dials it, pings it when it is silent, and
 * dials again when it is lost. It runs on the first I/O thread of the client; other threads may
 * call the listener methods and {@link #connection}.
 *
 * <p>A dial that takes too long is repeated, since its packets may be lost. Its link may only be
 * slow, so the oldest such dial continues beside the new ones, and the first to succeed wins.
 */
final class Reconnector implements Http2ClientConnection.Listener {
  /** The time from dialling to the SETTINGS frame of the server, after which a dial is overdue. */
  private static final long DIAL_MILLIS_MAX = 2_000;

  /** The interval between checks for a silent connection. */
  private static final long KEEPALIVE_CHECK_MILLIS = 5_000;

  /**
   * A connection with exchanges in flight is pinged after this silence; members allow one ping in 5
   * s.
   */
  private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long the response to a ping may take on a fast link. */
  private static final long PING_MILLIS_MAX = 3_000;

  /** A connection that lasted this long counts as stable. */
  private static final long STABLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private static final Backoff REDIAL_BACKOFF = new Backoff(50, 1_000);
  private static final String CLOSED = "the client has closed the connection";

  private final Subchannel subchannel;
  private final Dialer dialer;
  private final LoadBalancer balancer;

  /** The number of dials so far. */
  private long dials;

  /** When the dial of the present connection began, by the balancer's clock. */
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

  /** Null unless the subchannel is connecting. */
  private @Nullable OverdueDial overdue;

  private record OverdueDial(Http2ClientConnection http, long dialledNanos) {}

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
    if (!subchannel.is(State.CLOSED) && connection == null) {
      Http2ClientConnection dialled = dialer.dial(subchannel.endpoint(), this);
      connection = dialled;
      dialledNanos = balancer.nanoTime();
      dials++;
      balancer.schedule(DIAL_MILLIS_MAX, () -> enforceDialTimeout(dialled));
    }
  }

  private void enforceDialTimeout(Http2ClientConnection dialled) {
    if (isDialling(dialled)) {
      dialled.execute(() -> {
        String why = dialled.describeDelay();
        balancer.execute(() -> onTooSlow(dialled, why));
      });
    }
  }

  private boolean isDialling(Http2ClientConnection dialled) {
    return dialled == connection && subchannel.is(State.CONNECTING);
  }

  private void onTooSlow(Http2ClientConnection dialled, String why) {
    if (!isDialling(dialled)) {
      return;
    }
    if (overdue == null) {
      overdue = new OverdueDial(dialled, dialledNanos);
      balancer.schedule(
          balancer.overdueMillisMax(),
          () -> {
            if (isOverdue(dialled)) {
              closeOverdue();
            }
          });
    } else {
      close(dialled, why);
    }
    onLost(dialled, why);
  }

  private boolean isOverdue(Http2ClientConnection dialled) {
    return overdue != null && overdue.http() == dialled;
  }

  private void closeOverdue() {
    OverdueDial dropped = overdue;
    overdue = null;
    if (dropped != null) {
      close(dropped.http(), CLOSED);
    }
  }

  /** Makes the overdue dial the present one. */
  private void promote(OverdueDial winner) {
    Http2ClientConnection loser = connection;
    connection = winner.http();
    dialledNanos = winner.dialledNanos();
    overdue = null;
    close(loser, CLOSED);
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
                    Math.max(PING_MILLIS_MAX, subchannel.patienceMillis()),
                    () -> watched.execute(() -> enforceTimeout(watched)));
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
      if (overdue != null && overdue.http() == from) {
        promote(overdue);
      }
      if (isDialling(from)) {
        closeOverdue();
        subchannel.onConnected(from, balancer.nanoTime() - dialledNanos);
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
    balancer.execute(() -> onOverdueClosed(from, why));
    onLost(from, why);
  }

  /** On a slow link, only the overdue dial gets far enough to learn what is wrong. */
  private void onOverdueClosed(Http2ClientConnection from, String why) {
    if (isOverdue(from)) {
      overdue = null;
      subchannel.onDisconnected(why, false);
    }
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
        && balancer.nanoTime() - dialledNanos >= TimeUnit.MILLISECONDS.toNanos(DIAL_MILLIS_MAX);
  }

  void close() {
    Http2ClientConnection last = connection;
    connection = null;
    close(last, CLOSED);
    closeOverdue();
  }

  private static void close(@Nullable Http2ClientConnection http, String why) {
    if (http != null) {
      http.execute(() -> http.close(why));
    }
  }
}
