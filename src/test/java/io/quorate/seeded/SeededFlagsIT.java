package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compat.EtcdFlags;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Proves that the tests in {@code compat/flags.txt} see the effects of their flags: each test
 * passes, and fails when its flag is ignored. A changed class in front of the others on the class
 * path ignores the flags of which there is a file.
 *
 * <p>{@code -Dseeded} selects flags whose names contain one of its texts, and {@code
 * -Dseeded.seconds} sets how much longer a test may take without its flag. An ignored flag means
 * its default, which may be the port of somebody else, so the tests run in a network of their own.
 * That takes {@code unshare} and {@code ip}.
 */
@Tag("member")
class SeededFlagsIT {
  private static final String ALONE = "ip link set lo up && exec \"$@\"";

  @TempDir Path folder;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void testsSeeTheEffectsOfTheirFlags() throws Exception {
    List<String> wanted = List.of(System.getProperty("seeded", "").split(","));
    List<String> flags =
        EtcdFlags.all().stream()
            .map(EtcdFlags.Row::flag)
            .filter(flag -> wanted.stream().anyMatch(flag::contains))
            .toList();
    assertThat(flags).as("the selected flags").isNotEmpty();
    Path ignored = Files.createDirectories(folder.resolve("ignored"));
    Path result = folder.resolve("result.txt");
    List<String> line = new ArrayList<>(List.of("unshare", "--net", "--map-root-user"));
    line.addAll(List.of("sh", "-c", ALONE, "sh"));
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The JVM arguments that surefire has set.
    line.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    line.addAll(List.of("-cp", changed(ignored) + File.pathSeparator + classPath()));
    line.addAll(List.of(FlagsRun.class.getName(), ignored.toString(), result.toString()));
    line.addAll(flags);
    Process child = new ProcessBuilder(line).inheritIO().start();
    try {
      assertThat(child.waitFor()).isZero();
    } finally {
      child.destroyForcibly();
    }
    assertThat(Files.readAllLines(result)).as("tests that do not see their flag").isEmpty();
  }

  private static String classPath() {
    return System.getProperty("java.class.path");
  }

  /** The folder of a class that ignores each flag of which {@code ignored} has a file. */
  private Path changed(Path ignored) throws IOException {
    String check = "    if (flag.support() != Flag.Support.IGNORED) {";
    String hasFile = "new java.io.File(\"" + ignored + "\", flag.key()).exists()";
    return SeededBug.parse(
            "ignored-flag.bug",
            List.of(
                "what: a flag is ignored",
                "file: io/quorate/flags/FlagValues.java",
                "-" + check,
                "+    if (" + hasFile + ") {",
                "+      return;",
                "+    }",
                "+" + check))
        .compile(Files.createDirectories(folder.resolve("changed")));
  }
}
