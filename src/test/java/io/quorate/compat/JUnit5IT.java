package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a separate Maven project that embeds members in tests with JUnit 5. */
@Tag("artifacts")
class JUnit5IT {
  private static final Duration RUN_WITHIN = Duration.ofMinutes(5);

  @TempDir Path folder;

  @Test
  void membersRunInTestsOfJUnit5() throws Exception {
    Path mvn = Programs.require("mvn");
    Path project = ThirdPartyClientsIT.copyOf("junit5", folder.resolve("junit5"));
    Path jar = Path.of("target", "dist", "quorate.jar").toAbsolutePath();
    assertThat(jar).exists();
    ProgramRunner.Result result =
        ProgramRunner.run(
            List.of(
                mvn.toString(),
                "-B",
                "test",
                "-Dquorate.jar=" + jar,
                "-Dmaven.test.additionalClasspath=" + librariesOf(jar)),
            project,
            folder.resolve("output.txt"),
            "",
            RUN_WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
    assertThat(result.output()).contains("Tests run: 6, Failures: 0, Errors: 0, Skipped: 0");
  }

  private static String librariesOf(Path jar) throws IOException {
    try (Stream<Path> files = Files.walk(jar.resolveSibling("lib"))) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".jar"))
          .sorted()
          .collect(Collectors.joining(","));
    }
  }
}
