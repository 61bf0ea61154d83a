package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The classes that {@code quorate-test} puts on the class path need none of those that it hides.
 */
class SharedClassesTest {
  private static final String OF_THE_APPLICATION =
      "\\w+|(java|org\\.(junit|opentest4j|jspecify|springframework))\\..*"
          + "|io\\.quorate\\.(client\\.[A-Z].*|chaos\\.history\\.(Fact.*|Span))";

  @Test
  void dependOnlyOnEachOtherAndOnWhatTheApplicationHas() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("src/packages/test/shared.txt"))) {
      int slash = line.lastIndexOf('/');
      try (DirectoryStream<Path> matches =
          Files.newDirectoryStream(
              Path.of("target/classes", line.substring(0, slash)),
              line.substring(slash + 1) + "class")) {
        int before = files.size();
        matches.forEach(files::add);
        assertThat(files).as(line).hasSizeGreaterThan(before);
      }
    }
    JavaClasses shared = new ClassFileImporter().importPaths(files);
    assertThat(
            shared.stream()
                .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
                .map(dependency -> dependency.getTargetClass().getBaseComponentType().getName()))
        .isNotEmpty()
        .filteredOn(name -> !shared.contain(name) && !name.matches(OF_THE_APPLICATION))
        .isEmpty();
  }
}
