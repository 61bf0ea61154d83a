package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What can be checked of the examples without building them, as {@link ExamplesIT} does. */
class ExampleProjectsTest {
  static final List<String> NAMES = List.of("scheduler", "pekko", "spring", "reactive");

  private static final int README_LINES_MAX = 12;

  @Test
  void everyExampleIsTested() {
    assertThat(new File("examples").listFiles(File::isDirectory))
        .extracting(File::getName)
        .containsExactlyInAnyOrderElementsOf(NAMES);
  }

  @ParameterizedTest
  @FieldSource("NAMES")
  void dependsOnThisVersion(String example) {
    assertThat(Path.of("examples", example, "pom.xml"))
        .content()
        .contains("<quorate.version>" + Version.QUORATE + "</quorate.version>")
        .containsPattern("quorate-client</artifactId>\\s*<version>\\$\\{quorate.version}<")
        .containsPattern(">quorate-test</artifactId>\\s*<version>\\$\\{quorate.version}<");
  }

  @ParameterizedTest
  @FieldSource("NAMES")
  void hasAShortReadmeThatRunsItsJar(String example) throws IOException {
    assertThat(Files.readAllLines(Path.of("examples", example, "README.md")))
        .hasSizeLessThanOrEqualTo(README_LINES_MAX)
        .anyMatch(line -> line.startsWith("java -jar target/" + example + ".jar"));
  }
}
