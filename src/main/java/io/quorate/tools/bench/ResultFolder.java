package io.quorate.tools.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder for the results of a run.
 *
 * @param path the folder
 * @param isNew whether the run has created it
 */
record ResultFolder(Path path, boolean isNew) {
  private static final String TABLES = "results.md";
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss");

  /**
   * Creates the folder, or uses an existing one without results. By default its name is the time.
   */
  static ResultFolder create(@Nullable Path given) throws IOException {
    Path path =
        given == null
            ? Path.of("bench-" + TIME.format(LocalDateTime.now(ZoneId.systemDefault())))
            : given;
    if (Files.exists(path.resolve(TABLES))) {
      throw new IllegalArgumentException("--out: " + path + " already has results");
    }
    boolean isNew = !Files.exists(path);
    if (!isNew && !Files.isDirectory(path)) {
      throw new IllegalArgumentException("--out: " + path + " is not a directory");
    }
    return new ResultFolder(Files.createDirectories(path).toAbsolutePath(), isNew);
  }

  /** Writes the tables, and returns their file. */
  Path write(Results results) throws IOException {
    return Files.writeString(path.resolve(TABLES), MarkdownReport.of(results));
  }

  /** Deletes the folder if the run has created it and left nothing there. */
  void deleteIfEmpty() throws IOException {
    if (isNew && Files.exists(path)) {
      try (Stream<Path> files = Files.list(path)) {
        if (files.findAny().isPresent()) {
          return;
        }
      }
      Files.deleteIfExists(path);
    }
  }
}
