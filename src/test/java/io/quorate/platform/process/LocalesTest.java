package io.quorate.platform.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.base.WaitLimit;
import io.quorate.embedded.Quorate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts the programs without the launcher, from a shell that can pass any bytes. In the output
 * each character is one byte.
 */
@Tag("member")
class LocalesTest {
  /** Has Latin-1, and translated messages where the C library has them. */
  private static final String GERMAN = "de_DE.ISO-8859-1";

  private static final String PRELUDE =
      """
      utf8=$(printf '\\303\\244') latin=$(printf '\\344')
      quiet='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
      quick='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
      run() { "$JAVA" -XX:+IgnoreUnrecognizedVMOptions $quiet $quick "$@"; }
      ctl() { run io.quorate.tools.ctl.CtlMain "$@"; }
      utl() { run io.quorate.tools.utl.UtlMain "$@"; }
      serve() { run io.quorate.server.Main --log-level=x "$@"; }
      """;

  @TempDir static Path dir;
  private static Quorate member;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/cmdline")), "needs Linux");
    member = Quorate.start();
    sh("C", "localedef -i de_DE -f ISO-8859-1 ./" + GERMAN);
  }

  @AfterAll
  static void stop() {
    if (member != null) {
      member.close();
    }
  }

  private static String sh(String locale, String script) throws Exception {
    assumeTrue(!locale.equals(GERMAN) || Files.exists(dir.resolve(GERMAN + "/LC_CTYPE")));
    assumeTrue(!locale.equals("C.UTF-8") || Files.exists(Path.of("/usr/lib/locale/C.utf8")));
    Path out = dir.resolve("out");
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", PRELUDE + script);
    builder.directory(dir.toFile()).redirectErrorStream(true).redirectOutput(out.toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                "/usr/bin:/bin",
                "LANG",
                locale,
                "LOCPATH",
                dir + ":/usr/lib/locale",
                "JAVA",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "CLASSPATH",
                System.getProperty("java.class.path"),
                "ETCDCTL_ENDPOINTS",
                member.endpoints().get(0).toString(),
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    return Files.readString(out, ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"C", "xx_XX.UTF-8", "C.UTF-8", GERMAN})
  void ctlStoresTheBytesOfItsArguments(String locale) throws Exception {
    assertThat(sh(locale, "ctl put --user '' $LANG$latin $utf8$latin; ctl get --prefix $LANG"))
        .contains("OK\n", locale + "\u00e4\n\u00c3\u00a4\u00e4\n");
  }

  @Test
  void ctlReadsTheBytesOfItsVariables() throws Exception {
    assertThat(sh("C", "export ETCDCTL_WATCH_RANGE_END=$utf8$latin; ctl watch"))
        .endsWith("ETCDCTL_WATCH_RANGE_END=\"\u00c3\u00a4\\xe4\"\n");
  }

  @Test
  void argumentsWhoseBytesAreLostAreRefused() throws Exception {
    assertThat(sh("C", "echo io.quorate.tools.ctl.CtlMain put k $utf8 > args; run @args"))
        .startsWith("Error: argument 3 is not ASCII")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"C", GERMAN})
  void pathsThatTheLocaleWouldChangeAreRefused(String locale) throws Exception {
    String script = "ctl snapshot save $utf8; utl verify $utf8; ETCD_DATA_DIR=$utf8 serve";
    assertThat(sh(locale, script).lines())
        .hasSize(3)
        .allMatch(line -> line.contains("is not ASCII") && line.contains("set LC_ALL"));
  }

  @Test
  void pathsThatAreNotUtf8AreRefused() throws Exception {
    assertThat(sh("C.UTF-8", "utl verify $latin; serve --data-dir $latin").lines())
        .hasSize(2)
        .allMatch(line -> line.contains("is not valid UTF-8"));
  }

  @Test
  void workingDirectoryThatTheLocaleWouldChangeIsRefused() throws Exception {
    assertThat(sh("C", "(mkdir $utf8; cd $utf8; serve); rmdir $utf8"))
        .contains("the path of the working directory is not ASCII")
        .hasLineCount(1);
  }

  @Test
  void programOfALockGetsItsArgumentsAndTheLocaleOfTheUser() throws Exception {
    String lock = "run -Dquorate.locale=POSIX io.quorate.tools.ctl.CtlMain lock l -- ";
    assertThat(sh("C.UTF-8", lock + "sh -c 'echo $0 $LC_ALL' $utf8"))
        .isEqualTo("\u00c3\u00a4 POSIX\n");
  }

  @Test
  void brokenPipeIsNoErrorInAnyLanguage() throws Exception {
    // Descriptor 4 writes to a pipe that has lost its only reader.
    String script = "mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; ctl version >&4; echo $?";
    assertThat(sh(GERMAN, script)).isEqualTo("141\n");
  }
}
