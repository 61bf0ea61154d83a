package io.quorate.chaos.cluster;

import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads {@code /proc} and sends signals. */
final class Processes {
  private static final Duration SIGNAL_WITHIN = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 10;

  /** The index of the start time after the name, in clock ticks. */
  private static final int START_FIELD = 19;

  private Processes() {}

  static Path folder(long pid) {
    return Path.of("/proc", Long.toString(pid));
  }

  /**
   * Returns the fields of a {@code stat} file after the process name, which may contain any
   * character. The first one is the state.
   */
  static List<String> fields(String stat) {
    return List.of(stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1));
  }

  /** Returns the states of all threads of a process; empty if it does not exist. */
  static List<String> states(long pid) throws IOException {
    List<String> states = new ArrayList<>();
    try (DirectoryStream<Path> tasks = Files.newDirectoryStream(folder(pid).resolve("task"))) {
      for (Path task : tasks) {
        stat(task).ifPresent(fields -> states.add(fields.get(0)));
      }
    } catch (NoSuchFileException e) {
      // The process has exited, and all threads with it.
      states.clear();
    }
    return states;
  }

  /** Returns the start time of a process in clock ticks. With the pid it identifies the process. */
  static Optional<String> began(long pid) throws IOException {
    return stat(folder(pid)).map(fields -> fields.get(START_FIELD));
  }

  private static Optional<List<String>> stat(Path folder) throws IOException {
    try {
      return Optional.of(fields(Files.readString(folder.resolve("stat"))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      // A thread may exit while its file is read.
      if (Files.exists(folder)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns whether a process has exited. It may still be a zombie. */
  static boolean isGone(long pid) throws IOException {
    return Set.of("Z", "X").containsAll(states(pid));
  }

  /** Waits for the exit of a process that need not be a child. */
  static void awaitGone(long pid, Duration within) throws IOException {
    long deadline = System.nanoTime() + within.toNanos();
    while (!isGone(pid)) {
      if (System.nanoTime() > deadline) {
        throw new IOException("process " + pid + " did not exit within " + within);
      }
      sleep(POLL_MILLIS);
    }
  }

  /** Sleeps during a cleanup, which an interrupt shortens but must not abort. */
  static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends a signal, named as for {@code kill}, to several processes at once. */
  static void signal(String name, List<Long> pids) throws IOException {
    if (!pids.isEmpty()) {
      List<String> line = new ArrayList<>(List.of("sh", "-c", "kill -s \"$@\"", "sh", name));
      pids.forEach(pid -> line.add(Long.toString(pid)));
      HostCommand.run(SIGNAL_WITHIN, line);
    }
  }
}
