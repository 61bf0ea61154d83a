package io.quorate.chaos.cluster;

import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The adjustable wall clock of a member. The preloaded libfaketime adds an offset that it reads
 * from a file. The monotonic clock, which measures time-outs, stays correct. A new offset takes
 * effect within about {@link #EFFECTIVE_WITHIN}.
 */
public final class FaketimeClock {
  /** The largest offset in either direction. */
  public static final Duration STEP_MAX = Duration.ofDays(366);

  /** How often a process reads the file. Reading it on each call would be slow. */
  public static final Duration EFFECTIVE_WITHIN = Duration.ofSeconds(1);

  private static final String LIBRARY = "libfaketimeMT.so.1";
  private static final Path SHARED = Path.of("/dev/shm");
  private static final List<String> FOLDERS =
      List.of("/usr/lib", "/usr/lib64", "/usr/local/lib", "/usr/local/lib64");

  private final Path file;

  FaketimeClock(Path file) {
    this.file = file;
  }

  /** Returns why the clock of a program is not adjustable here, in one line, or empty if it is. */
  public static Optional<String> missing(MemberProgram program) {
    if (program.kind() == MemberProgram.Kind.ETCD) {
      return Optional.of("etcd reads the time from the kernel, bypassing preloaded libraries");
    }
    return library().isPresent()
        ? Optional.empty()
        : Optional.of(
            "an adjustable clock needs " + LIBRARY + " of libfaketime, which is not installed");
  }

  /**
   * Returns the path of the library, if it is installed. Distributions have it in different
   * folders.
   */
  static Optional<Path> library() {
    for (String folder : FOLDERS) {
      for (String pattern : List.of("faketime", "*-linux-gnu*")) {
        Optional<Path> found = library(Path.of(folder), pattern);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<Path> library(Path folder, String pattern) {
    if (!Files.isDirectory(folder)) {
      return Optional.empty();
    }
    try (DirectoryStream<Path> inner = Files.newDirectoryStream(folder, pattern)) {
      for (Path each : inner) {
        for (Path place : List.of(each, each.resolve("faketime"))) {
          if (Files.exists(place.resolve(LIBRARY))) {
            return Optional.of(place.resolve(LIBRARY));
          }
        }
      }
    } catch (IOException unreadable) {
      // An unreadable folder counts as missing.
    }
    return Optional.empty();
  }

  /**
   * Returns the environment of a member with this clock. The offset is 0 unless it was set before.
   */
  Map<String, String> environment(Path library) throws IOException {
    if (!Files.exists(file)) {
      step(Duration.ZERO);
    }
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file.toAbsolutePath().toString(),
        "FAKETIME_CACHE_DURATION", Long.toString(EFFECTIVE_WITHIN.toSeconds()),
        "FAKETIME_DONT_FAKE_MONOTONIC", "1");
  }

  /**
   * Deletes the semaphore and the shared memory that the library leaves after the exit of a
   * process.
   */
  static void cleanUp(long pid) throws IOException {
    for (String name : List.of("faketime_shm_", "sem.faketime_sem_")) {
      Files.deleteIfExists(SHARED.resolve(name + pid));
    }
  }

  /**
   * Sets the offset of the clock.
   *
   * @param ahead how far it is ahead of the correct time; negative if it is behind
   */
  public void step(Duration ahead) throws IOException {
    if (ahead.abs().compareTo(STEP_MAX) > 0) {
      throw new IllegalArgumentException("a step of " + ahead + ", at most " + STEP_MAX);
    }
    Path next = file.resolveSibling("clock.tmp");
    Files.writeString(next, String.format(Locale.ROOT, "%+.3f%n", ahead.toMillis() / 1000.0));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
