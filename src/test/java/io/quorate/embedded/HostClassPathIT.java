package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.server.Version;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Programs with the class path that Maven resolves for a project that depends on this one. */
@Tag("artifacts")
class HostClassPathIT {
  private static final Duration WITHIN = Duration.ofMinutes(5);
  private static final String PEKKO = "org.apache.pekko:";
  private static final String OLDER = "1.2.1";
  private static final String QUORATE = "io.quorate:quorate:" + Version.QUORATE + ":pom";

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>host</groupId><artifactId>%s</artifactId><version>1</version>
        <packaging>pom</packaging>%s
      </project>
      """;

  @TempDir Path folder;

  @BeforeEach
  void needsMaven() {
    Programs.require("mvn");
  }

  @Test
  void bringsNoLibraryOfOtherCommands() throws Exception {
    String classPath = resolve(List.of(), QUORATE);
    assertThat(classPath)
        .doesNotContain("spray", "pekko-discovery", "pekko-cluster", "pekko-remote", "pekko-pki")
        .doesNotContain("picocli", "snakeyaml", "HdrHistogram", "awssdk", "mvnpm", "webjars");
    assertThat(java(classPath, LeanProgram.class.getName(), "--auto-tls")).contains("got v");
  }

  @Test
  void runsChaosTests() throws Exception {
    String classPath =
        resolve(
            List.of("org.junit:junit-bom:" + Test.class.getPackage().getImplementationVersion()),
            QUORATE,
            "org.junit.jupiter:junit-jupiter:",
            "org.junit.platform:junit-platform-testkit:");
    assertThat(java(classPath, WithChaos.class.getName())).contains("succeeded: 1");
  }

  @Test
  void runsWithAnOlderPekko() throws Exception {
    String classPath = resolve(List.of(PEKKO + "pekko-bom_2.13:" + OLDER), QUORATE);
    assertThat(classPath).contains("pekko-persistence_2.13-" + OLDER);
    assertThat(java(classPath, WithPekkoHttp.class.getName())).contains("got v");
  }

  @Test
  void runsWithTheOlderPekkoHttpOfTheProgram() throws Exception {
    String classPath =
        resolve(
            List.of(PEKKO + "pekko-bom_2.13:" + OLDER, "com.google.protobuf:protobuf-bom:4.37.1"),
            PEKKO + "pekko-grpc-runtime_2.13:1.1.1",
            QUORATE);
    assertThat(classPath).contains("pekko-http_2.13-1.1.0");
    assertThat(java(classPath, WithPekkoHttp.class.getName())).contains("got v");
  }

  @Test
  void namesTheModulesOfAnotherVersion() throws Exception {
    String classPath = resolve(List.of(), PEKKO + "pekko-actor_2.13:" + OLDER, QUORATE);
    assertThat(java(classPath, LeanProgram.class.getName()))
        .containsPattern("refused: the Pekko modules .*pekko-bom_2.13.*pekko-persistence");
  }

  /** Starts a system with Pekko HTTP, which checks the versions of its modules, and a member. */
  static final class WithPekkoHttp {
    public static void main(String[] args) throws Exception {
      ActorSystem system = ActorSystem.create("host");
      try {
        Http.get(system).defaultClientHttpsContext();
        LeanProgram.main(args);
      } finally {
        system.terminate();
      }
    }
  }

  /** Runs the chaos test of the manual. */
  static final class WithChaos {
    public static void main(String[] args) {
      var events =
          EngineTestKit.engine("junit-jupiter")
              .selectors(selectClass("io.quorate.examples.OrdersIT"))
              .execute();
      events.allEvents().failed().debug();
      System.out.println("succeeded: " + events.testEvents().succeeded().count());
    }
  }

  /**
   * Resolves coordinates {@code group:artifact:version[:type]}. Quorate's POM is a module of the
   * same build, so nothing is built or installed.
   */
  private String resolve(List<String> boms, String... dependencies) throws Exception {
    StringBuilder host = new StringBuilder("<dependencyManagement><dependencies>");
    boms.forEach(bom -> host.append(dependency(bom + ":pom", "<scope>import</scope>")));
    host.append("</dependencies></dependencyManagement><dependencies>");
    List.of(dependencies).forEach(each -> host.append(dependency(each, "")));
    write("host", POM.formatted("host", host + "</dependencies>"));
    write(
        "quorate",
        Files.readString(Path.of("pom.xml")).replace("<packaging>jar<", "<packaging>pom<"));
    write(
        "",
        POM.formatted("all", "<modules><module>quorate</module><module>host</module></modules>"));
    run(
        List.of(
            "mvn",
            "-B",
            "-q",
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
            "-Dmdep.outputFile=class-path.txt"));
    return String.join(
        File.pathSeparator,
        Path.of("target/classes").toAbsolutePath().toString(),
        Path.of("target/test-classes").toAbsolutePath().toString(),
        Files.readString(folder.resolve("host/class-path.txt")));
  }

  private static String dependency(String coordinates, String more) {
    List<String> tags = List.of("groupId", "artifactId", "version", "type");
    String[] parts = coordinates.split(":");
    StringBuilder xml = new StringBuilder("<dependency>");
    for (int i = 0; i < parts.length; i++) {
      xml.append("<%1$s>%2$s</%1$s>".formatted(tags.get(i), parts[i]));
    }
    return xml + more + "</dependency>";
  }

  private void write(String module, String pom) throws Exception {
    Files.writeString(Files.createDirectories(folder.resolve(module)).resolve("pom.xml"), pom);
  }

  private String java(String classPath, String... args) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", classPath));
    command.addAll(List.of(args));
    return run(command);
  }

  private String run(List<String> command) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(command, folder, folder.resolve("output.txt"), "", WITHIN);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }
}
