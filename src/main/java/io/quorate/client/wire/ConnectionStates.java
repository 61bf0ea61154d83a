package io.quorate.client.wire;

import io.quorate.client.ConnectionState;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.flow.PullSubscription;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * The state of a channel, and a publisher of its changes. A slow subscriber gets only the latest
 * state. Thread-safe.
 */
public final class ConnectionStates implements Flow.Publisher<ConnectionState> {
  private final Set<StateSubscription> subscriptions = ConcurrentHashMap.newKeySet();
  private volatile ConnectionState current =
      new ConnectionState(Status.CONNECTING, "no endpoint was dialled yet");

  /** The present state. */
  public ConnectionState current() {
    return current;
  }

  void update(Status status, String detail) {
    synchronized (this) {
      if (current.status() == Status.CLOSED) {
        return;
      }
      current = new ConnectionState(status, detail);
    }
    for (StateSubscription subscription : subscriptions) {
      subscription.refresh();
    }
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ConnectionState> subscriber) {
    StateSubscription subscription = new StateSubscription(subscriber);
    subscriptions.add(subscription);
    subscription.signalSubscribe();
    subscription.refresh();
  }

  private final class StateSubscription extends PullSubscription<ConnectionState> {
    private volatile @Nullable Status emitted;

    StateSubscription(Flow.Subscriber<? super ConnectionState> subscriber) {
      super(subscriber);
    }

    void refresh() {
      if (current.status() == Status.CLOSED) {
        end(null);
      } else {
        drain();
      }
    }

    @Override
    protected @Nullable ConnectionState next() {
      ConnectionState now = current;
      return now.status() == emitted ? null : take(now);
    }

    private ConnectionState take(ConnectionState now) {
      emitted = now.status();
      return now;
    }

    @Override
    protected boolean isEmpty() {
      return current.status() == emitted;
    }

    @Override
    protected void onTerminated() {
      subscriptions.remove(this);
    }
  }
}
