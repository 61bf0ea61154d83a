package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Adds {@code quorate-test} to projects outside this tree whose libraries differ from a member's.
 */
@Tag("artifacts")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ProjectsIT {
  @TempDir static Path folder;
  private static LocalRepository repository;

  @BeforeAll
  static void install() throws Exception {
    repository = LocalRepository.create(folder);
  }

  @Test
  void plainProjectRunsEmbeddedAndChaosTests() throws Exception {
    testsPassAndNoLibraryChanges("plain", "6.1.3", 2);
  }

  @ParameterizedTest
  @CsvSource({
    "jetcd, 0.7.7, 1",
    "jetcd, 0.8.7, 1",
    "spring, 3.5.7, 2",
    "spring, 4.2.1, 2",
    "pekko, 1.2.1, 1"
  })
  void testsPassAndNoLibraryChanges(String library, String version, int tests) throws Exception {
    Path project = ThirdPartyClientsIT.copyOf("projects", folder.resolve(library + "-" + version));
    Files.write(
        Files.createDirectory(project.resolve(".mvn")).resolve("maven.config"),
        List.of(
            "-P" + library,
            "-Dlibrary=" + library,
            "-Dlibrary.version=" + version,
            "-Dquorate.version=" + Version.QUORATE));
    repository.maven(project, "dependency:list", "-DoutputFile=without");
    assertThat(
            repository.maven(project, "-Pquorate", "dependency:list", "-DoutputFile=with", "test"))
        .containsPattern("Tests run: " + tests + ", Failures: 0, Errors: 0, Skipped: 0\\R");

    // The lists have versions and scopes, in the order of the class path.
    List<String> with = new ArrayList<>(Files.readAllLines(project.resolve("with")));
    assertThat(with.removeIf(line -> line.matches(" *io.quorate:quorate-(client|test):.*:test.*")))
        .isTrue();
    assertThat(with).isEqualTo(Files.readAllLines(project.resolve("without")));
  }
}
