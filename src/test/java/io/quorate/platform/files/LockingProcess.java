package io.quorate.platform.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A process that tries to lock a file. */
public final class LockingProcess {
  private LockingProcess() {}

  /** Exits with 0 if it gets the lock on {@code args[0]}, else with 1. */
  public static void main(String... args) throws IOException {
    System.exit(ProcessLock.tryLock(Path.of(args[0])).isPresent() ? 0 : 1);
  }

  /** Whether another process can lock {@code file}. */
  public static boolean canLock(Path file) throws IOException, InterruptedException {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            LockingProcess.class.getName(),
            file.toString());
    return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
  }
}
