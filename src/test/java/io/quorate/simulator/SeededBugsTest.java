package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.seeded.SeededBug;
import io.quorate.testkit.Seeds;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeds each bug of {@code src/test/seeded} into a copy of its class: the simulator must find it
 * within the seeds that the file names, with a seed that passes without the bug. {@code -Dseeded}
 * selects some, as {@link SeededBug} says, {@code -Dseeded.last} lowers the last seed, and {@code
 * -Dseeded.record} writes the seed that found a bug to its file.
 */
@Tag("simulation")
class SeededBugsTest {
  /**
   * The jars of the class path, without any class of Quorate. All bugs share them, so that the
   * native library of LMDB is loaded once.
   */
  private static URLClassLoader libraries;

  /** The classes of Quorate without any bug, loaded in the same way as those with one. */
  private static URLClassLoader unpatched;

  private static final Set<String> PASSED = new HashSet<>();

  private record Finding(long seed, String violation) {}

  @TempDir Path folder;

  @BeforeAll
  static void openLibraries() throws IOException {
    libraries = loader(classPath(Files::isRegularFile), ClassLoader.getPlatformClassLoader());
    unpatched = loader(classPath(Files::isDirectory), libraries);
  }

  @AfterAll
  static void closeLibraries() throws IOException {
    unpatched.close();
    libraries.close();
  }

  static List<SeededBug> bugs() throws IOException {
    return SeededBug.foundBy(SeededBug.Ring.SIMULATOR);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @Timeout(value = 2, unit = TimeUnit.HOURS) // An outdated seed can take hundreds of runs.
  void theSimulatorFinds(SeededBug bug) throws Exception {
    Path classes = bug.compile(folder);
    long begin = System.nanoTime();
    Finding found = search(bug, classes);
    assertPassesUnpatched(bug, found.seed());
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %s | %.1f |%n",
        bug,
        found.seed(),
        found.violation(),
        (System.nanoTime() - begin) / 1e9);
    if (Boolean.getBoolean("seeded.record")) {
      bug.recordSeed(found.seed());
    }
  }

  private static Finding search(SeededBug bug, Path classes) throws Exception {
    List<Path> quorate = new ArrayList<>(List.of(classes));
    quorate.addAll(classPath(Files::isDirectory));
    long last = Math.min(bug.lastSeed(), Long.getLong("seeded.last", Long.MAX_VALUE));
    LongStream seeds =
        LongStream.concat(
            LongStream.of(bug.knownSeed()), LongStream.rangeClosed(bug.firstSeed(), last));
    // This loader loads every class of Quorate again, the copy first.
    try (URLClassLoader loader = loader(quorate, libraries)) {
      LongFunction<Optional<String>> run = simulation(bug, loader);
      for (long seed : seeds.distinct().toArray()) {
        Optional<String> violation = run.apply(seed);
        if (violation.isPresent()) {
          return new Finding(seed, violation.get());
        }
      }
    }
    throw new AssertionError("seeds %d to %d do not find %s".formatted(bug.firstSeed(), last, bug));
  }

  private static void assertPassesUnpatched(SeededBug bug, long seed) throws Exception {
    String line = bug.workload() + ":" + bug.members() + " " + seed;
    if (!PASSED.contains(line)) {
      Seeds.recording(
          line,
          () ->
              assertThat(simulation(bug, unpatched).apply(seed))
                  .as("the violation of %s without %s", line, bug)
                  .isEmpty());
      PASSED.add(line);
    }
  }

  @SuppressWarnings("unchecked")
  private static LongFunction<Optional<String>> simulation(SeededBug bug, ClassLoader loader)
      throws ReflectiveOperationException {
    return (LongFunction<Optional<String>>)
        loader
            .loadClass(SeededRun.class.getName())
            .getConstructor(String.class, int.class)
            .newInstance(bug.workload(), bug.members());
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
