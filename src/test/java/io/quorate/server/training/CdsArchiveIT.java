package io.quorate.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the archive of {@code quorate archive} has the classes that a start loads. */
@Tag("clusters")
class CdsArchiveIT {
  private static final String ARCHIVED = "shared objects file";

  /** The loaded classes depend on which member leads and which lags. */
  private static final int UNARCHIVED_CLASSES_MAX = 20;

  @TempDir Path folder;

  private Path dist;

  @BeforeEach
  void archive() throws Exception {
    dist = folder.resolve("dist");
    Path built = Path.of("target/dist");
    try (Stream<Path> files = Files.walk(built)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        if (!file.startsWith(built.resolve("archive"))) {
          Files.copy(file, dist.resolve(built.relativize(file)));
        }
      }
    }
    Process process =
        new ProcessBuilder("env", "QUORATE_DIST=" + dist, "bin/quorate", "archive")
            .inheritIO()
            .start();
    assertThat(process.waitFor()).isZero();
  }

  @Test
  void archiveHasTheClassesThatAStartLoads() throws Exception {
    List<String> command =
        List.of(
            "env",
            "QUORATE_DIST=" + dist,
            "QUORATE_JAVA_OPTS=-Xlog:class+load:file=" + folder + "/classes-%p.log",
            Path.of("bin/quorate").toAbsolutePath().toString(),
            "serve");
    List<ServerProcess> servers = ServerProcess.cluster(3, command, folder, List.of());
    try {
      ServerProcess.startAll(servers);
    } finally {
      servers.forEach(ServerProcess::close);
    }
    List<Path> logs = logs();
    assertThat(logs).hasSize(3);
    for (Path log : logs) {
      List<String> loaded = Files.readAllLines(log);
      // No archive can hold the serializable lambdas that Pekko's API takes.
      List<String> added =
          loaded.stream()
              .filter(line -> !line.contains(ARCHIVED) && !line.contains("$$Lambda"))
              .toList();
      assertThat(added.stream().filter(line -> line.contains(" io.quorate.")).toList())
          .as("classes of Quorate that are not archived")
          .hasSizeLessThan(UNARCHIVED_CLASSES_MAX);
    }
  }

  private List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.getFileName().toString().startsWith("classes-")).toList();
    }
  }
}
