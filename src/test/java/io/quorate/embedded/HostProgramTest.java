package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.embedded.runtime.FoldersInMemory;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that embed members, each in its own JVM. */
@Tag("artifacts")
class HostProgramTest {
  /** Libraries that projects do not get with an embedded member. */
  private static final String OPTIONAL_JARS =
      "pekko-(cluster|distributed|remote|discovery|pki|http-spray)|picocli|snakeyaml|HdrHistogram";

  @TempDir Path dir;

  /** Runs {@link HostProgram}, and kills it if it does not exit. */
  private String run(String classPath, List<String> jvmFlags, String... args) throws Exception {
    return run(HostProgram.class, classPath, jvmFlags, args);
  }

  private String run(Class<?> program, String classPath, List<String> jvmFlags, String... args)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(jvmFlags);
    command.addAll(List.of("-cp", classPath, program.getName()));
    command.addAll(Arrays.asList(args));
    Path output = dir.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS);
    process.destroyForcibly().waitFor();
    String text = Files.readString(output);
    assertThat(ended).as("ends without a close: " + text).isTrue();
    assertThat(process.exitValue()).as(text).isZero();
    assertThat(FoldersInMemory.of(process.toHandle())).isEmpty();
    return text;
  }

  private static String without(String jars) {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*/(" + jars + ")[^/]*\\.jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  @Test
  void worksWithoutFlagsOfTheJvmAndLogsToTheProgramsOwnBinding() throws Exception {
    String output = run(without("logback"), List.of("-Dslf4j.provider=" + HostLog.class.getName()));
    assertThat(output).contains("got [v]", "ready at [http://127.0.0.1:");
    assertThat(output).contains("host log: io.quorate.");
  }

  @Test
  void fieldsReachALogWhosePatternHasOnlyTheMessage() throws Exception {
    Files.writeString(
        dir.resolve("logback.xml"),
        """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%class{0}: %m%n</pattern></encoder>
          </appender>
          <root level="info"><appender-ref ref="out"/></root>
        </configuration>
        """);
    String output =
        run(
            LeanProgram.class,
            without(OPTIONAL_JARS),
            List.of("-Dlogback.configurationFile=logback.xml"),
            "--warning-apply-duration=1ns",
            "--warning-unary-request-duration=1ns");
    assertThat(output)
        .containsPattern("NodeMetrics: apply request took too long took=\\S+ expected-duration=")
        .containsPattern("request stats .*response type=\"/etcdserverpb.KV/Put");
  }

  @Test
  void namesPekkoModulesOfDifferentVersionsUnlessTheProgramAcceptsThem() throws Exception {
    Files.writeString(
        Files.createDirectories(dir.resolve("old/META-INF")).resolve("MANIFEST.MF"),
        """
        Implementation-Title: pekko-osgi
        Implementation-Version: 1.0.0
        Implementation-Vendor-Id: org.apache.pekko
        """);
    String classPath =
        System.getProperty("java.class.path") + File.pathSeparator + dir.resolve("old");
    assertThat(run(LeanProgram.class, classPath, List.of()))
        .containsPattern("refused: the Pekko modules .*pekko-bom_2.13.*pekko-osgi")
        .doesNotContain("cannot open the data");
    assertThat(run(LeanProgram.class, classPath, List.of("-Dpekko.fail-mixed-versions=off")))
        .contains("got v");
  }

  @Test
  void ignoresThePekkoSettingsOfTheProgram() throws Exception {
    Files.writeString(dir.resolve("application.conf"), "pekko.actor.provider = no.such.Class");
    String output =
        run(
            dir + File.pathSeparator + System.getProperty("java.class.path"),
            List.of(
                "-Dconfig.file=application.conf", "-Dquorate.conf=.", "-Dpekko.loglevel=nonsense"));
    assertThat(output).contains("got [v]");
  }

  @Test
  void leavesNoHookBehindAndNoFolderWhenTheProgramEndsWithoutClosing() throws Exception {
    String output =
        run(
            System.getProperty("java.class.path"),
            List.of("--add-opens=java.base/java.lang=ALL-UNNAMED"),
            "hooks");
    assertThat(output).contains("hooks left: []", "ready at [http://127.0.0.1:");
  }
}
