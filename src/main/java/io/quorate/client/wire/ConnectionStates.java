package io.quorate.client.wire;

import io.quorate.client.ConnectionState;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.flow.LatestValue;
import java.util.concurrent.Flow;

/**
 * The state of a channel, and a publisher of its changes. A slow subscriber gets only the latest
 * state. Thread-safe.
 */
public final class ConnectionStates implements Flow.Publisher<ConnectionState> {
  private volatile ConnectionState current =
      new ConnectionState(Status.CONNECTING, "no endpoint was dialled yet");

  @SuppressWarnings("EnumOrdinal") // Any number for each status will do.
  private final LatestValue<ConnectionState> states =
      new LatestValue<>(this, () -> current.status().ordinal(), this::current);

  /** The present state. */
  public ConnectionState current() {
    return current;
  }

  /** Reports a new state, unless the channel is closed. */
  public void update(Status status, String detail) {
    synchronized (this) {
      if (current.status() == Status.CLOSED) {
        return;
      }
      current = new ConnectionState(status, detail);
    }
    if (status == Status.CLOSED) {
      states.end(null);
    } else {
      states.changed();
    }
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ConnectionState> subscriber) {
    states.subscribe(subscriber);
  }
}
