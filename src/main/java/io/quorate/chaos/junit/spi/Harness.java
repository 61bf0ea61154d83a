package io.quorate.chaos.junit.spi;

import io.quorate.chaos.nemesis.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A cluster of processes and its nemesis. An {@link IOException} says why a test is inconclusive.
 */
public interface Harness {
  /** The name of the report of a failed test, in its {@link #folder}. */
  String REPORT = "report.html";

  /** Creates harnesses without starting their members. */
  interface Factory {
    Harness create(Settings settings, Listener listener) throws IOException;
  }

  /** The name of a test, and the values of its annotation. */
  record Settings(String test, List<String> program, int members, Set<Kind> faults, long seed) {}

  /** Receives each fault when it has ended. Each class loader has its own type for faults. */
  interface Listener {
    void onFault(
        long begin, long end, String kind, List<String> targets, boolean isProven, String evidence);
  }

  /** The directory with the history and the members' files. */
  Path folder();

  /** The client URLs for the application. */
  List<String> endpoints();

  /** The client URLs for one instance of the application. Thread-safe. */
  List<String> endpoints(String instance) throws IOException;

  /** Records an event of the test. Thread-safe. */
  void event(String instance, String text);

  /** The time from which the nanoseconds of faults count. */
  Instant epoch();

  /** Starts the members and waits until the cluster is healthy. */
  void start() throws IOException, InterruptedException;

  /** Injects faults until another thread calls {@link #stopFaults}. */
  void injectFaults() throws IOException, InterruptedException;

  void stopFaults();

  /** Waits until the cluster is healthy, and then stops writing to it. */
  void awaitRecovery() throws IOException, InterruptedException;

  /** Whether a call has arrived at one of the {@link #endpoints}. */
  boolean hasSeenCall();

  /** Stops the cluster. After a failure, it writes the report and keeps the folder. */
  void close(Optional<String> failure) throws IOException;
}
