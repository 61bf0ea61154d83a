package io.quorate.client.driver;

import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the state of a watch into steps, and into a wait of its recipe. */
final class Feed implements Watch.Monitor {
  private final Scope scope;
  private final Watch.Monitor monitor;
  private @Nullable Scope wait;

  Feed(Scope scope, Watch.Monitor monitor) {
    this.scope = scope;
    this.monitor = monitor;
  }

  void onSignal(WatchSignal signal, Consumer<WatchSignal> next) {
    if (signal instanceof WatchSignal.Listing listing && listing.isLast()) {
      endWait();
    }
    next.accept(signal);
  }

  @Override
  public void onStart(Runnable requestBookmark) {
    scope.event(() -> monitor.onStart(requestBookmark));
  }

  @Override
  public void onInterrupted() {
    ConnectionState state = scope.client().connectionState();
    String detail = state.status() == ConnectionState.Status.READY ? "" : ": " + state.detail();
    scope.event(() -> {
      waitFor(new ClientException.Unavailable("its watch has lost its member" + detail));
      monitor.onInterrupted();
    });
  }

  @Override
  public void onCaughtUp() {
    scope.event(() -> {
      endWait();
      monitor.onCaughtUp();
    });
  }

  @Override
  public void onListFailed(ClientException.Unavailable why) {
    scope.event(() -> {
      waitFor(why);
      monitor.onListFailed(why);
    });
  }

  private void waitFor(Throwable why) {
    Scope next = scope.waitFor(why);
    endWait();
    wait = next;
  }

  private void endWait() {
    if (wait != null) {
      wait.end();
      wait = null;
    }
  }
}
