package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Programs;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Proves that each check of the build can fail. Runs the real pom.xml on a small tree with one
 * mistake each for the formatter, Error Prone, NullAway and the warnings of the compiler.
 */
@Tag("artifacts")
class BuildChecksTest {
  private static final long MAVEN_SECONDS_MAX = 300;
  private static final String COMPILE = "compiler:compile@default-compile";

  @TempDir Path tree;

  private String build(String goal, String body) throws Exception {
    Files.copy(Path.of("pom.xml"), tree.resolve("pom.xml"));
    Files.copy(
        Path.of(".mvn/jvm.config"),
        Files.createDirectory(tree.resolve(".mvn")).resolve("jvm.config"));
    Path sources = Files.createDirectories(tree.resolve("src/main/java/a"));
    Files.writeString(
        sources.resolve("package-info.java"),
        "/** A. */\n@NullMarked\npackage a;\n\nimport org.jspecify.annotations.NullMarked;\n");
    Files.writeString(
        sources.resolve("A.java"),
        "package a;\n\nfinal class A {\n  private A() {}\n\n" + body + "}\n");
    Path log = tree.resolve("log");
    ProcessBuilder maven =
        new ProcessBuilder(Programs.require("mvn").toString(), "-B", "-ntp", "-Plint", goal)
            .directory(tree.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .redirectInput(new File("/dev/null"));
    // Maven ends before its code would be compiled well.
    maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = maven.start();
    try {
      assertThat(process.waitFor(MAVEN_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    return process.exitValue() + "\n" + Files.readString(log);
  }

  @Test
  void rejectsNullsAndBugPatterns() throws Exception {
    String log =
        build(
            COMPILE,
            "  static Object none() {\n    return null;\n  }\n\n"
                + "  static String text(int[] a) {\n    return a.toString();\n  }\n");
    assertThat(log)
        .startsWith("1\n")
        .contains("[NullAway] returning @Nullable expression")
        .contains("[ArrayToString]");
  }

  @Test
  void rejectsWarnings() throws Exception {
    String log =
        build(COMPILE, "  static java.util.List raw(java.util.List a) {\n    return a;\n  }\n");
    assertThat(log)
        .startsWith("1\n")
        .contains("found raw type")
        .contains("warnings found and -Werror specified");
  }

  @Test
  void rejectsOtherFormats() throws Exception {
    String log = build("spotless:check@format", "  static int one() { return 1 ; }\n");
    assertThat(log).startsWith("1\n").contains("had format violations");
  }
}
