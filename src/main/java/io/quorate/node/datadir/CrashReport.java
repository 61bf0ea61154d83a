package io.quorate.node.datadir;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The fatal error log of a JVM that crashed: {@code hs_err_pid<pid>.log} in its working directory,
 * or in the directory for temporary files if it could not write there.
 *
 * @param file the error log
 */
record CrashReport(Path file) {
  private static final String THREAD = "---------------  T H R E A D";
  private static final String PROCESS = "---------------  P R O C E S S";

  /** Stack frames of the crashed thread: compiled, interpreted, of the VM, or native. */
  private static final Pattern FRAME = Pattern.compile("[JjAVvC] .*");

  /** Only these first lines are read; the frames of the crashed thread come long before. */
  private static final int LINES_MAX = 2_000;

  private static final Pattern PID = Pattern.compile("\\d{1,19}");

  /**
   * Finds the report of process {@code pid}.
   *
   * @param workingDir the working directory of the process
   * @param since the start of the process; an older report belongs to an earlier process with the
   *     same id
   */
  static Optional<CrashReport> of(String pid, String workingDir, Instant since) {
    if (!PID.matcher(pid).matches()) {
      return Optional.empty();
    }
    for (String dir : List.of(workingDir, System.getProperty("java.io.tmpdir"))) {
      try {
        Path file = Path.of(dir).resolve("hs_err_pid" + pid + ".log");
        if (Files.isRegularFile(file)
            && !Files.getLastModifiedTime(file).toInstant().isBefore(since)) {
          return Optional.of(new CrashReport(file));
        }
      } catch (IOException | InvalidPathException e) {
        // Treated as absent: the report is only a hint, and its lack must not prevent a start.
      }
    }
    return Optional.empty();
  }

  /** Whether a frame of the crashed thread contains {@code name}. */
  boolean isWithin(String name) {
    try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      boolean isInThread = false;
      for (int i = 0; i < LINES_MAX; i++) {
        String line = lines.readLine();
        if (line == null || line.startsWith(PROCESS)) {
          return false;
        }
        isInThread |= line.startsWith(THREAD);
        if (isInThread && FRAME.matcher(line).matches() && line.contains(name)) {
          return true;
        }
      }
    } catch (IOException e) {
      // Treated as absent, too.
    }
    return false;
  }
}
