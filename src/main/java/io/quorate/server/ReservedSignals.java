package io.quorate.server;

import io.quorate.platform.os.CFunction;
import java.io.File;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Takes over the signals for which the JVM refuses a handler: those that were ignored at the start,
 * as SIGINT is for a shell's background commands, and SIGQUIT.
 *
 * <p>SIGQUIT must end a member, but {@code jcmd} and monitoring agents send it too, to attach. Only
 * Java code can tell these apart, and it cannot run in a signal handler. So the handler is the C
 * function {@code alarm}, which takes the signal's number for a delay, and raises SIGALRM three
 * seconds later.
 */
final class ReservedSignals {
  private static final int SIGQUIT = 3;
  private static final long SIG_DFL = 0;

  /** That of a Go program. */
  private static final int QUIT_EXIT_CODE = 2;

  /** An older request to attach was left by a tool that has been killed. */
  private static final Duration ATTACH_AGE_MAX = Duration.ofMinutes(1);

  /** How long the JVM gets to receive a signal that is passed on. */
  private static final Duration DELIVERY_MAX = Duration.ofSeconds(1);

  private final int process = (int) ProcessHandle.current().pid();
  private final CFunction setHandler = CFunction.named("signal");
  private long jvmHandler;

  void stopIgnoring(int signal) {
    setHandler.call(signal, SIG_DFL);
  }

  /** From now on, {@link #onQuit} must be the handler of SIGALRM. */
  synchronized void turnQuitIntoAlarm() {
    jvmHandler = setHandler.call(SIGQUIT, CFunction.named("alarm").address());
  }

  /** Prints all threads and exits, as etcd does, unless a tool is attaching. */
  synchronized void onQuit() {
    if (isAttaching(".")
        || isAttaching("/tmp")
        || isAttaching(System.getProperty("java.io.tmpdir"))) {
      setHandler.call(SIGQUIT, jvmHandler);
      CFunction.named("kill").call(process, SIGQUIT);
      LockSupport.parkNanos(DELIVERY_MAX.toNanos());
      turnQuitIntoAlarm();
      return;
    }
    dumpThreads(System.err);
    Runtime.getRuntime().halt(QUIT_EXIT_CODE);
  }

  private static void dumpThreads(PrintStream err) {
    StringBuilder dump = new StringBuilder("SIGQUIT: quit\n");
    Thread.getAllStackTraces()
        .forEach((thread, frames) -> {
          dump.append("\nthread %s [%s]:\n".formatted(thread.getName(), thread.getState()));
          Arrays.stream(frames).forEach(frame -> dump.append('\t').append(frame).append('\n'));
        });
    err.print(dump);
    err.flush();
  }

  private boolean isAttaching(String folder) {
    long requested = new File(folder, ".attach_pid" + process).lastModified();
    return System.currentTimeMillis() - requested < ATTACH_AGE_MAX.toMillis();
  }
}
