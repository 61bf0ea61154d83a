package io.quorate.tools.ctl.session;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Lets a command clean up when SIGINT or SIGTERM ends the process, and choose the exit code.
 * Without it the JVM ends with 130 or 143.
 */
public final class Interruption {
  private Interruption() {}

  /**
   * Does some work. Does not return after an interruption, since the cleanup ends the process, and
   * nobody should read that the work has failed.
   *
   * @param cleanup runs on a thread of its own if the process is interrupted meanwhile, and returns
   *     the exit code
   */
  public static <T> T during(Supplier<T> work, IntSupplier cleanup) {
    Thread hook = new Thread(() -> Runtime.getRuntime().halt(cleanup.getAsInt()), "interruption");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return work.get();
    } finally {
      remove(hook);
    }
  }

  /** Sleeps, and fails the command if its thread is interrupted. */
  public static void sleep(Duration time) {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "context canceled");
    }
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      awaitEnd(hook);
    }
  }

  private static void awaitEnd(Thread hook) {
    try {
      hook.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
