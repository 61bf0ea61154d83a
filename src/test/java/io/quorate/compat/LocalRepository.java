package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A local Maven repository in {@code folder}, whose only artifacts of Quorate are this build's. */
record LocalRepository(Path folder) {
  /** Includes the download of all libraries and plugins. */
  private static final Duration BUILD_WITHIN = Duration.ofMinutes(10);

  static LocalRepository create(Path folder) throws Exception {
    LocalRepository repository = new LocalRepository(folder);
    for (String name : List.of("client", "test")) {
      String artifact = "quorate-" + name;
      Path installed =
          Files.createDirectories(
              folder.resolve(Path.of("repository/io/quorate", artifact, Version.QUORATE)));
      for (String ending : List.of(".jar", ".pom")) {
        Files.copy(
            Path.of("target", name, artifact + ending),
            installed.resolve(artifact + "-" + Version.QUORATE + ending));
      }
    }
    return repository;
  }

  /** Returns the output of a build that succeeds. */
  String maven(Path project, String... arguments) throws Exception {
    String maven = Programs.onPath("mvn").orElse(Path.of("mvnw").toAbsolutePath()).toString();
    List<String> command =
        new ArrayList<>(
            List.of(maven, "-B", "-ntp", "-Dmaven.repo.local=" + folder.resolve("repository")));
    command.addAll(List.of(arguments));
    ProgramRunner.Result result =
        ProgramRunner.run(command, project, folder.resolve("maven.log"), "", BUILD_WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }
}
