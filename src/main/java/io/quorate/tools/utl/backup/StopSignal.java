package io.quorate.tools.utl.backup;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns SIGTERM and SIGINT into an interrupt of the thread that runs a command. The process exits
 * once the command has removed what it has begun, or after {@value #STOP_SECONDS_MAX} seconds.
 */
final class StopSignal {
  /** Less than the 30 s that Kubernetes gives a pod. */
  private static final long STOP_SECONDS_MAX = 20;

  /** The work of a command. */
  interface Work {
    void run() throws IOException;
  }

  private StopSignal() {}

  /** Runs {@code work} on this thread; returns the exit code 0. */
  static int interrupts(Work work) {
    Thread worker = Thread.currentThread();
    CountDownLatch ended = new CountDownLatch(1);
    Thread hook = new Thread(() -> stop(worker, ended), "utl-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      work.run();
      return 0;
    } catch (IOException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    } finally {
      ended.countDown();
      remove(hook);
    }
  }

  private static void stop(Thread worker, CountDownLatch ended) {
    worker.interrupt();
    try {
      ended.await(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // The hook is running.
    }
  }
}
