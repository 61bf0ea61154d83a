package io.quorate.platform.process;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs programs of this machine. */
public final class HostCommand {
  private static final int OUTPUT_BYTES_MAX = 64 * 1024;
  private static final int TAIL_BYTES_MAX = 4096;

  /** Folders with programs for root, which PATH may lack. */
  private static final String MORE_FOLDERS = ":/usr/sbin:/sbin:/usr/bin:/bin";

  private HostCommand() {}

  /** Returns the path of a program, if it is installed. */
  public static Optional<Path> find(String program) {
    String path = System.getenv().getOrDefault("PATH", "") + MORE_FOLDERS;
    for (String folder : path.split(File.pathSeparator, -1)) {
      Path file = Path.of(folder, program);
      if (!folder.isEmpty() && Files.isExecutable(file)) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  /**
   * Runs a program to its end, and returns its standard output and error, of which it reads at most
   * {@value #OUTPUT_BYTES_MAX} bytes.
   *
   * @throws IOException with the output, if the status is not 0; also after a time-out, which kills
   *     the program
   */
  public static String run(Duration within, List<String> line) throws IOException {
    Process child = new ProcessBuilder(line).redirectErrorStream(true).start();
    try {
      child.getOutputStream().close();
      CompletableFuture<String> output =
          CompletableFuture.supplyAsync(() -> read(child.getInputStream()));
      if (!exitsWithin(child, within.toMillis())) {
        throw new IOException(String.join(" ", line) + ": not done within " + within);
      }
      String said = output.join();
      if (child.exitValue() != 0) {
        throw new IOException(
            String.join(" ", line) + ": status " + child.exitValue() + ": " + said.strip());
      }
      return said;
    } finally {
      child.destroyForcibly();
    }
  }

  /** Waits at most {@code millis} for {@code child} to exit, and returns whether it has. */
  public static boolean exitsWithin(Process child, long millis) throws IOException {
    try {
      return child.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns the last whole lines of a log, at most {@value #TAIL_BYTES_MAX} bytes. */
  public static String tail(Path file) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
      long from = Math.max(0, log.length() - TAIL_BYTES_MAX);
      log.seek(from);
      byte[] piece = new byte[TAIL_BYTES_MAX];
      String text = new String(piece, 0, Math.max(0, log.read(piece)), StandardCharsets.UTF_8);
      return from == 0 ? text : text.substring(text.indexOf('\n') + 1);
    }
  }

  private static String read(InputStream in) {
    try {
      return new String(in.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
