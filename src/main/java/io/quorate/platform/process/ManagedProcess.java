package io.quorate.platform.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The process of a member that a tool or a test runs, and may restart. Errors include the end of
 * its log, which contains the output of all starts. One thread at a time starts it and waits for
 * it; any thread may end it.
 */
public class ManagedProcess {
  /** The message of a member that has a leader and serves clients. */
  public static final String READY = "ready to serve client requests";

  private static final long POLL_MILLIS = 5;
  private static final int READ_BYTES = 4096;

  /** A state of the member to wait for. */
  public interface Condition {
    /** Whether the member has reached it. */
    boolean holds() throws IOException;
  }

  private final String name;
  private final Path logFile;
  private final Duration stopWithin;
  private long logOffset;
  private volatile @Nullable Process process;

  /** A stopped member, which may take {@code stopWithin} from a signal to its exit. */
  public ManagedProcess(String name, Path logFile, Duration stopWithin) {
    this.name = name;
    this.logFile = logFile;
    this.stopWithin = stopWithin;
  }

  /** Returns its name. */
  public String name() {
    return name;
  }

  /** Returns the file with its output. */
  public Path logFile() {
    return logFile;
  }

  /**
   * Starts it without waiting. It gets no {@code ETCD_} variable: those configure the user's own
   * members, and may name their data directory.
   */
  public void launch(ProcessBuilder builder) throws IOException {
    if (isAlive()) {
      throw new IllegalStateException(name + " is already running");
    }
    logOffset = Files.exists(logFile) ? Files.size(logFile) : 0;
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
    process = builder.redirectErrorStream(true).start();
    process().getOutputStream().close();
  }

  /**
   * Waits until it is in {@code state}, an adjective for messages.
   *
   * @throws IOException if it exits before, or is late; then it still runs
   */
  public void await(String state, Duration within, Condition condition) throws IOException {
    long deadline = System.nanoTime() + within.toNanos();
    boolean hasExited = false;
    while (!condition.holds()) {
      if (hasExited) {
        throw failure("exited before it was " + state + ", with status " + process().exitValue());
      }
      if (System.nanoTime() - deadline > 0) {
        throw failure("is not " + state + " within " + within);
      }
      // The condition is checked once more after the exit, to see the last output.
      hasExited = HostCommand.exitsWithin(process(), POLL_MILLIS);
    }
  }

  /** Waits until the last start has logged {@link #READY}, or fails as {@link #await} does. */
  public void awaitReady(Duration within) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(logFile.toFile(), "r")) {
      log.seek(logOffset);
      StringBuilder line = new StringBuilder();
      await("ready", within, () -> readsReady(log, line));
    }
  }

  /** Reads new output, and keeps an incomplete last line in {@code line}. */
  private static boolean readsReady(RandomAccessFile log, StringBuilder line) throws IOException {
    byte[] piece = new byte[READ_BYTES];
    for (int length = log.read(piece); length > 0; length = log.read(piece)) {
      line.append(new String(piece, 0, length, StandardCharsets.ISO_8859_1));
      if (line.indexOf(READY) >= 0) {
        return true;
      }
      line.delete(0, line.lastIndexOf("\n") + 1);
    }
    return false;
  }

  /** Kills it with SIGKILL and waits for its exit. Does nothing if it does not run. */
  public void kill() throws IOException {
    if (isAlive()) {
      process().destroyForcibly();
      awaitExit();
    }
  }

  /** Stops it with SIGTERM and returns how long that took. A paused member does not react. */
  public Duration terminate() throws IOException {
    long begin = System.nanoTime();
    process().destroy();
    awaitExit();
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  /** Sends SIGTERM, and SIGKILL if it does not stop in time. Completes at its exit. */
  public CompletableFuture<Process> stop() {
    Process child = process();
    child.destroy();
    return child
        .onExit()
        .orTimeout(stopWithin.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(late -> child.destroyForcibly().onExit());
  }

  private void awaitExit() throws IOException {
    if (!HostCommand.exitsWithin(process(), stopWithin.toMillis())) {
      throw failure("did not exit within " + stopWithin);
    }
  }

  /** Returns whether its process exists. */
  public boolean isAlive() {
    return process != null && process().isAlive();
  }

  /** Returns the pid of the last start. */
  public long pid() {
    return process().pid();
  }

  /** Returns the process of the last start. */
  public Process process() {
    Process child = process;
    if (child == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return child;
  }

  /** Returns the last whole lines of the log. */
  public String logTail() throws IOException {
    return "end of " + logFile + ":\n" + HostCommand.tail(logFile);
  }

  private IOException failure(String what) throws IOException {
    return new IOException(name + " " + what + "\n" + logTail());
  }
}
