package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.seeded.SeededBug;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeds each bug of {@code src/test/seeded} into a copy of its class: the simulator must find it
 * within the seeds that the file names. {@code -Dseeded} selects some, as {@link SeededBug} says,
 * and {@code -Dseeded.last} lowers the last seed.
 */
@Tag("proof")
class SeededBugsTest {
  /**
   * The jars of the class path, without any class of Quorate. All bugs share them, so that the
   * native library of LMDB is loaded once.
   */
  private static URLClassLoader libraries;

  @TempDir Path folder;

  @BeforeAll
  static void openLibraries() throws IOException {
    libraries = loader(classPath(Files::isRegularFile), ClassLoader.getPlatformClassLoader());
  }

  @AfterAll
  static void closeLibraries() throws IOException {
    libraries.close();
  }

  static List<SeededBug> bugs() throws IOException {
    return SeededBug.foundBy(SeededBug.Ring.SIMULATOR);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theSimulatorFinds(SeededBug bug) throws Exception {
    Path classes = bug.compile(folder);
    long begin = System.nanoTime();
    String found = run(bug, classes);
    System.out.printf(
        Locale.ROOT, "| %s | %s | %.1f |%n", bug, found, (System.nanoTime() - begin) / 1e9);
    assertThat(found)
        .as("what seeds %d to %d find of: %s", bug.firstSeed(), bug.lastSeed(), bug)
        .isNotEmpty();
  }

  private static String run(SeededBug bug, Path classes) throws Exception {
    List<Path> quorate = new ArrayList<>(List.of(classes));
    quorate.addAll(classPath(Files::isDirectory));
    long lastSeed = Math.min(bug.lastSeed(), Long.getLong("seeded.last", Long.MAX_VALUE));
    // This loader loads every class of Quorate again, the copy first.
    try (URLClassLoader loader = loader(quorate, libraries)) {
      @SuppressWarnings("unchecked")
      Function<long[], String> search =
          (Function<long[], String>)
              loader.loadClass(SeededRun.class.getName()).getConstructor().newInstance();
      return search.apply(
          new long[] {
            bug.members(),
            Workload.valueOf(bug.workload()).ordinal(),
            bug.knownSeed(),
            bug.firstSeed(),
            lastSeed
          });
    }
  }

  private static List<Path> classPath(Predicate<Path> wanted) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(wanted)
        .toList();
  }

  private static URLClassLoader loader(List<Path> entries, ClassLoader parent) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path entry : entries) {
      urls.add(entry.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), parent);
  }
}
