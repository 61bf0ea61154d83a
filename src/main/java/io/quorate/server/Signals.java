package io.quorate.server;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Handlers of SIGTERM and SIGINT. As in etcd, the process stops its member and then raises the
 * signal again with the default action, so that its parent sees a signal instead of an exit code.
 *
 * <p>The JDK has no supported API for this. It exports {@code sun.misc.Signal}; this class uses it
 * by reflection, since the compiler warns of direct use.
 */
public final class Signals {
  /** A signal that ends the process. */
  public enum Signal {
    TERM(15, "terminated"),
    INT(2, "interrupt");

    private static final int EXIT_CODE_BASE = 128;
    private final int number;
    private final String text;

    Signal(int number, String text) {
      this.number = number;
      this.text = text;
    }

    /** Its name in etcd's log. */
    String text() {
      return text;
    }

    /** The exit code that shells report for it. */
    int exitCode() {
      return EXIT_CODE_BASE + number;
    }
  }

  private static final long KILL_MILLIS_MAX = 500;

  private final CompletableFuture<Signal> received = new CompletableFuture<>();

  private Signals() {}

  /** Replaces the JVM's handlers of both signals. */
  static Signals install() {
    Signals signals = new Signals();
    try {
      for (Signal signal : Signal.values()) {
        on(signal.name(), () -> signals.received.complete(signal));
      }
      // Linking the C library would delay the start.
      var _ = CompletableFuture.runAsync(signals::installReserved);
    } catch (ReflectiveOperationException | RuntimeException e) {
      // With -Xrs, or on another JVM, a signal ends the process at once.
    }
    return signals;
  }

  private void installReserved() {
    try {
      ReservedSignals reserved = new ReservedSignals();
      Runnable interrupted = () -> received.complete(Signal.INT);
      if (constant("SIG_IGN").equals(on("INT", interrupted))) {
        reserved.stopIgnoring(Signal.INT.number);
        on("INT", interrupted);
      }
      on("ALRM", reserved::onQuit);
      reserved.turnQuitIntoAlarm();
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      // The conventions of the JVM remain.
    }
  }

  private static Object on(String signal, Runnable action) throws ReflectiveOperationException {
    return handle(
        signal,
        Proxy.newProxyInstance(
            Signals.class.getClassLoader(),
            new Class<?>[] {Class.forName("sun.misc.SignalHandler")},
            (proxy, method, args) -> {
              action.run();
              return null;
            }));
  }

  private static Object constant(String name) throws ReflectiveOperationException {
    return Class.forName("sun.misc.SignalHandler").getField(name).get(null);
  }

  /** Completes with the first signal received. */
  CompletionStage<Signal> received() {
    return received;
  }

  /**
   * Ends the process by {@code signal}, and returns only if that fails. The JDK refuses to raise a
   * signal without a handler, so a shell sends it.
   */
  static void reraise(Signal signal) {
    try {
      handle(signal.name(), constant("SIG_DFL"));
      String command = "kill -" + signal.name() + " " + ProcessHandle.current().pid();
      new ProcessBuilder("/bin/sh", "-c", command)
          .start()
          .waitFor(KILL_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (ReflectiveOperationException | IOException | RuntimeException e) {
      // The caller then exits with an exit code.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the previous handler. */
  private static Object handle(String signal, Object handler) throws ReflectiveOperationException {
    Class<?> type = Class.forName("sun.misc.Signal");
    Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
    Object named = type.getConstructor(String.class).newInstance(signal);
    return type.getMethod("handle", type, handlerType).invoke(null, named, handler);
  }
}
