package io.quorate.compat;

import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A backup by {@code quorate utl backup}, in a folder that {@link #close} deletes. */
final class TemporaryBackup implements AutoCloseable {
  private final Path parent;
  private final Path target;

  /** Creates the folder in {@code parent}, which needs room for two copies of the store. */
  TemporaryBackup(Path parent) throws IOException {
    this.parent = parent;
    this.target = Files.createTempDirectory(parent, "backup");
  }

  /** Backs up {@code server} with the launcher {@code program}, and returns what that prints. */
  String make(String program, ServerProcess server) throws IOException, InterruptedException {
    List<String> line =
        List.of(
            program,
            "utl",
            "backup",
            "--endpoints=" + server.clientUrl(),
            "--target=" + target,
            "--work-dir=" + parent);
    Process tool = new ProcessBuilder(line).redirectErrorStream(true).start();
    String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (tool.waitFor() != 0) {
      throw new IOException(output);
    }
    return output.strip();
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> parts = Files.list(target)) {
      for (Path part : parts.toList()) {
        Files.delete(part);
      }
    }
    Files.delete(target);
  }
}
