package io.quorate.client.wire;

import io.quorate.client.CallListener;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Reports one call to the listeners of a client, and keeps their exceptions away from it. */
final class ObservedCall implements CallListener.Call {
  private final List<CallListener.Call> observers = new ArrayList<>();
  private final AtomicBoolean isEnded = new AtomicBoolean();

  ObservedCall(List<CallListener> listeners, String method) {
    for (CallListener listener : listeners) {
      guard(() -> observers.add(listener.onStart(method)));
    }
  }

  @Override
  public void onRetry(String endpoint, String reason) {
    if (!isEnded.get()) {
      observers.forEach(observer -> guard(() -> observer.onRetry(endpoint, reason)));
    }
  }

  @Override
  public void onEnd(@Nullable Throwable failure) {
    if (!isEnded.getAndSet(true)) {
      observers.forEach(observer -> guard(() -> observer.onEnd(failure)));
    }
  }

  private static void guard(Runnable report) {
    try {
      report.run();
    } catch (RuntimeException | LinkageError e) {
      System.getLogger("io.quorate.client")
          .log(System.Logger.Level.WARNING, "call listener threw an exception", e);
    }
  }
}
