package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the launcher keeps clear of known faults of some versions of Java. */
class LauncherJavaFaultsTest extends LauncherTree {
  private static final String COMPACT_HEADERS = "-XX:+UseCompactObjectHeaders";
  private static final List<String> COMMANDS =
      List.of("serve", "ctl", "utl", "console", "chaos", "bench");

  private final Map<String, String> env = new HashMap<>();

  @BeforeEach
  void install() throws Exception {
    makeJar();
    useJava("25.0.3");
  }

  private void useJava(String version) throws Exception {
    env.put("QUORATE_JAVA", jdk(version, version).toString());
  }

  private List<String> flags(String command) throws Exception {
    Run run = run(env, launcher.toString(), command);
    assertThat(run.err()).isEmpty();
    return run.out().lines().toList();
  }

  private List<String> collectors(String command) throws Exception {
    return flags(command).stream().filter(flag -> flag.matches("-XX:[+]Use.*GC")).toList();
  }

  private void useOptionsOfAnEarlierRelease() throws Exception {
    Files.copy(
        Path.of("src/test/resources/released/jvm-0.6.0.options"),
        home.resolve("conf/jvm.options"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  @ParameterizedTest
  @CsvSource({"25.0.3, false", "26.0.2, false", "27, true"})
  void compactHeadersNeedAJavaThatCopiesArraysCorrectly(String version, boolean areOn)
      throws Exception {
    useJava(version);
    for (String command : List.of("serve", "ctl", "utl")) {
      assertThat(flags(command).contains(COMPACT_HEADERS)).as(command).isEqualTo(areOn);
    }
    useOptionsOfAnEarlierRelease();
    assertThat(flags("serve").contains(COMPACT_HEADERS)).isEqualTo(areOn);
  }

  @Test
  void compactHeadersOfOtherProgramsAreNotInherited() throws Exception {
    // The launcher would remove any flag with which "java -version" prints something.
    script(
        temp.resolve("25.0.3/bin/java"),
        """
        #!/bin/sh
        case $* in *' -version') ;; *) echo "$JAVA_TOOL_OPTIONS" ;; esac
        """);
    env.put("JAVA_TOOL_OPTIONS", COMPACT_HEADERS + " -Da=b");
    assertThat(flags("utl")).containsExactly("-Da=b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"25", "25.0.2"})
  void noCommandGetsAFaultyG1(String version) throws Exception {
    useJava(version);
    for (String command : COMMANDS) {
      assertThat(collectors(command)).as(command).containsExactly("-XX:+UseSerialGC");
    }
    useOptionsOfAnEarlierRelease();
    assertThat(collectors("serve")).containsExactly("-XX:+UseSerialGC");
    Files.writeString(home.resolve("conf/jvm.options"), "");
    assertThat(collectors("utl")).containsExactly("-XX:+UseSerialGC");
  }

  @Test
  void anotherChosenCollectorStays() throws Exception {
    useJava("25.0.2");
    env.put("QUORATE_GC", "ParallelGC");
    assertThat(collectors("serve")).containsExactly("-XX:+UseParallelGC");
    env.remove("QUORATE_GC");
    Files.writeString(home.resolve("conf/jvm.options"), "[serve]\n-XX:+UseZGC\n");
    assertThat(collectors("serve")).containsExactly("-XX:+UseZGC");
    env.put("QUORATE_JAVA_OPTS", "-XX:+UseZGC");
    assertThat(collectors("utl")).containsExactly("-XX:+UseZGC");
  }

  @ParameterizedTest
  @CsvSource({"serve, QUORATE_GC, G1GC", "utl, QUORATE_JAVA_OPTS, -XX:-UseSerialGC -XX:+UseG1GC"})
  void aFaultyG1ThatAVariableNamesIsRefused(String command, String name, String value)
      throws Exception {
    env.put(name, value);
    assertThat(collectors(command)).contains("-XX:+UseG1GC");
    useJava("25.0.2");
    Run run = run(env, launcher.toString(), command);
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("G1 of Java 25.0.2+1 corrupts data", "25.0.3 or newer");
  }

  private boolean usesArchive(String command) throws Exception {
    return flags(command).stream().anyMatch(flag -> flag.startsWith("-XX:AOTCache="));
  }

  private void train() throws Exception {
    assertThat(run(env, launcher.toString(), "archive").exitCode()).isZero();
    assertThat(usesArchive("ctl")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"quorate.jar, 2000", "quorate.jar, -2000", "lib/netty-a.jar, 2000"})
  void noArchiveOutlivesAJar(String name, long laterMillis) throws Exception {
    Path lib = Files.createDirectories(home.resolve("target/dist/lib"));
    Files.createFile(lib.resolve("netty-a.jar"));
    train();
    Path jar = lib.resolveSibling(name);
    Files.setLastModifiedTime(
        jar, FileTime.fromMillis(Files.getLastModifiedTime(jar).toMillis() + laterMillis));
    for (String command : List.of("serve", "ctl", "utl")) {
      assertThat(usesArchive(command)).as(command).isFalse();
    }
    // Training with one Java must not revive the archives of another.
    useJava("26");
    train();
    useJava("25.0.3");
    assertThat(usesArchive("ctl")).isFalse();
  }

  @Test
  void noArchiveOutlivesItsReleaseOrMissesANewJar() throws Exception {
    Path version = home.resolve("target/dist/version.txt");
    Files.writeString(version, "etcd Version: 1\nQuorate Version: 2\n");
    train();
    Files.writeString(version, "etcd Version: 1\nQuorate Version: 3\n");
    assertThat(usesArchive("ctl")).isFalse();
    train();
    Files.createFile(Files.createDirectory(version.resolveSibling("lib")).resolve("netty-b.jar"));
    assertThat(usesArchive("ctl")).isFalse();
  }
}
