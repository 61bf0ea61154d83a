package io.quorate.platform.threads;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Confines a bug in the code that serves a call to the connection of that call. If it ended the
 * member, the client would retry on the next member, and end that one too.
 *
 * <p>Every thread that enters the code of a call does so through {@link #execute}. Code that
 * changes shared state, such as that of Raft, the store or the watch hub, must stay outside, since
 * its failure has to end the member. Thread-safe.
 */
public final class ConnectionGuard implements Executor {
  private final String remote;
  private final Runnable abort;
  private final BooleanSupplier isStopping;
  private volatile boolean hasFailed;

  /**
   * @param remote the client's address and port
   * @param abort closes the connection immediately; thread-safe
   * @param isStopping whether the port stops, and with it the threads and the store behind it
   */
  public ConnectionGuard(String remote, Runnable abort, BooleanSupplier isStopping) {
    this.remote = remote;
    this.abort = abort;
    this.isStopping = isStopping;
  }

  /** The guard of a call without a connection. */
  public static ConnectionGuard detached() {
    return new ConnectionGuard("", () -> {}, () -> false);
  }

  /** Runs {@code task} on this thread, and closes the connection if it throws. */
  @Override
  public void execute(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      close(failure);
    }
  }

  /**
   * Reports a bug whose call is ended with a status. An {@link Error} also closes the connection,
   * since it may have interrupted any code.
   */
  public void report(Throwable failure) {
    if (failure instanceof Error) {
      close(failure);
    } else {
      count(failure);
    }
  }

  /** Reports what a codec has caught, unless malformed input can cause it. */
  public void reportOfCodec(Throwable failure) {
    if (failure instanceof Error) {
      close(failure);
    }
  }

  /** Whether the connection is closing because of a bug, and must get no further responses. */
  public boolean hasFailed() {
    return hasFailed;
  }

  private void close(Throwable failure) {
    hasFailed = true;
    try {
      count(failure);
    } finally {
      abort.run();
    }
    if (failure instanceof Error error && concernsProcess(error)) {
      throw error;
    }
  }

  private void count(Throwable failure) {
    LinkageErrors.notice(failure);
    if (failure instanceof Error || !isStopping.getAsBoolean()) {
      InternalErrors.OF_PROCESS.add(remote, failure, System.nanoTime());
    }
  }

  /** A lack of memory or code, or a fault of the JVM or of a mapped file. */
  private static boolean concernsProcess(Error error) {
    return error instanceof LinkageError
        || (error instanceof VirtualMachineError && !(error instanceof StackOverflowError));
  }
}
