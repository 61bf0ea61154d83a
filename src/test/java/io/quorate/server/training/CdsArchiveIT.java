package io.quorate.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the archive that the build trains has the classes that a start loads. */
@Tag("member")
class CdsArchiveIT {
  private static final String ARCHIVED = "shared objects file";

  /** The loaded classes depend on which member leads and which lags. */
  private static final int UNARCHIVED_CLASSES_MAX = 20;

  @TempDir Path folder;

  @Test
  void archiveHasTheClassesThatAStartLoads() throws Exception {
    List<String> command =
        List.of(
            "env",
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
