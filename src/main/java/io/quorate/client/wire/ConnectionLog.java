package io.quorate.client.wire;

import io.quorate.client.ConnectionState;
import io.quorate.client.wire.transport.Transport;
import java.lang.System.Logger.Level;
import java.util.concurrent.Flow;

/** Logs when a client cannot connect and when it can again, other stores, and blocked threads. */
public final class ConnectionLog implements Flow.Subscriber<ConnectionState>, Transport.Listener {
  /** A blocked I/O thread is reported after this time, and then at the interval below. */
  private static final long BLOCKED_MILLIS = 12 * Watchdog.TICK_MILLIS;

  private static final long BLOCKED_REPEAT_MILLIS = 240 * Watchdog.TICK_MILLIS;

  private boolean isDown;

  private ConnectionLog() {}

  /** Logs the events of {@code channel} until it is closed. */
  public static void follow(GrpcChannel channel) {
    ConnectionLog log = new ConnectionLog();
    channel.addListener(log);
    channel.whileBlocked(ConnectionLog::onBlocked);
    channel.states().subscribe(log);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(ConnectionState state) {
    if (state.status() == ConnectionState.Status.UNAVAILABLE && !isDown) {
      isDown = true;
      log(Level.WARNING, "cannot connect to the cluster, and keeps trying: ", state.detail());
    } else if (state.status() == ConnectionState.Status.READY && isDown) {
      isDown = false;
      log(Level.INFO, "connected to the cluster: ", state.detail());
    }
  }

  @Override
  public void onStoreReplaced(String why) {
    log(Level.WARNING, "the store was replaced; leases are lost, and watches start over: ", why);
  }

  @Override
  public void onOtherStore(Endpoint endpoint) {
    log(
        Level.WARNING,
        "ignoring an endpoint of another store with the same cluster ID: ",
        endpoint.toString());
  }

  private static void onBlocked(Watchdog.Stall stall) {
    if (stall.millis() % BLOCKED_REPEAT_MILLIS == BLOCKED_MILLIS) {
      Throwable stack = new Throwable("the stack of " + stall.thread().getName());
      stack.setStackTrace(stall.thread().getStackTrace());
      System.getLogger("io.quorate.client")
          .log(
              Level.WARNING,
              "callbacks must not block; calls and lease renewals are waiting: " + stall.describe(),
              stack);
    }
  }

  /** The detail may contain text of a server, which must not forge a line. */
  private static void log(Level level, String message, String detail) {
    System.getLogger("io.quorate.client").log(level, message + detail.replaceAll("\\p{Cc}", " "));
  }

  @Override
  public void onChannelClosed() {}

  @Override
  public void onError(Throwable failure) {}

  @Override
  public void onComplete() {}
}
