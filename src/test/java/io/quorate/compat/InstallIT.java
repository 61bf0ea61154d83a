package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Programs;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the artifacts into an empty local repository as documented, and tests with them from a
 * project outside this tree, {@code compat/installed}. Maven and Gradle choose versions
 * differently, so both build it. Either artifact may come first on the class path, so each test has
 * both orders.
 */
@Tag("artifacts")
@Timeout(value = 45, unit = TimeUnit.MINUTES) // A test builds the project and two programs.
class InstallIT {
  /** Includes the download of all libraries and plugins. */
  private static final Duration INSTALL_WITHIN = Duration.ofMinutes(15);

  private static final Duration TESTS_WITHIN = Duration.ofMinutes(10);

  private static final List<String> SERVER_FIRST = List.of("quorate", "quorate-client");
  private static final List<String> CLIENT_FIRST = List.of("quorate-client", "quorate");

  private static final List<String> ISOLATED = List.of("quorate-client", "quorate-test");
  private static final String CLASS_PATH = "class path: ";

  /** Shared, so that libraries are downloaded once. */
  @TempDir static Path folder;

  @Test
  void programsUseTheArtifactsOfThisTree() throws Exception {
    Path tree = Path.of("").toAbsolutePath();
    Path build = folder.resolve("build");
    List<String> serve =
        List.of("env", "QUORATE_DIST=" + build.resolve("dist"), tree + "/bin/quorate", "serve");
    install(tree, "-Dbuild.folder=" + build);
    assertIsComplete(folder.resolve("repository"), "quorate-client");
    assertIsComplete(folder.resolve("repository"), "quorate");
    assertThat(entries(installed(folder.resolve("repository"), "quorate", "-javadoc.jar")))
        .contains("io/quorate/embedded/Quorate.html", "io/quorate/junit/QuorateTest.html");
    assertThat(build.resolve("dist/archive")).doesNotExist();
    test(serve, SERVER_FIRST, CLIENT_FIRST);
    test(serve, ISOLATED, ISOLATED);
  }

  @Test
  void oneCommandInstallsTheClientAlone() throws Exception {
    Path repository = folder.resolve("client-repository");
    String options = "MAVEN_OPTS=-Dmaven.repo.local=" + repository;
    Path tree = Path.of("").toAbsolutePath();
    String java = "QUORATE_JAVA=" + System.getProperty("java.home");
    String launcher = tree + "/bin/quorate";
    run(INSTALL_WITHIN, folder, List.of("env", options, java, launcher, "install-client"));
    assertIsComplete(repository, "quorate-client");
    assertThat(entries(installed(repository, "quorate-client", "-javadoc.jar")))
        .noneMatch(name -> name.startsWith("io/quorate/embedded"));
    Path built = Path.of("target/client/quorate-client.jar");
    assertThat(entries(installed(repository, "quorate-client", ".jar")))
        .containsExactlyInAnyOrderElementsOf(entries(built));
    assertThat(repository.resolve("io/quorate/quorate")).doesNotExist();
    assertThat(repository.resolve("com/diffplug")).doesNotExist();
  }

  /** Checks the files that Maven Central asks for. */
  private static void assertIsComplete(Path repository, String artifact) throws IOException {
    assertThat(installed(repository, artifact, ".pom"))
        .content()
        .contains("<artifactId>" + artifact + "</artifactId>", "<licenses>");
    assertThat(entries(installed(repository, artifact, ".jar")))
        .contains("META-INF/LICENSE", "META-INF/NOTICE", "META-INF/proto/kv.proto");
    assertThat(entries(installed(repository, artifact, "-sources.jar")))
        .contains("io/quorate/client/Client.java");
    assertThat(entries(installed(repository, artifact, "-javadoc.jar")))
        .contains("io/quorate/client/Client.html", "io/quorate/base/Bytes.html")
        .noneMatch(name -> name.matches("io/quorate/(server|client/(wire|flow|shaded))/.*"));
    assertThat(installed(repository, artifact, "-cyclonedx.json"))
        .content()
        .contains("pkg:maven/io.quorate/" + artifact + "@", "pkg:maven/io.netty/netty-codec-http2@")
        .doesNotContain("pkg:maven/org.assertj");
  }

  private static Path installed(Path repository, String artifact, String ending) {
    String file = artifact + "-" + Version.QUORATE + ending;
    return repository.resolve(Path.of("io", "quorate", artifact, Version.QUORATE, file));
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  @Test
  void programsUseTheArtifactsOfAGitUrl() throws Exception {
    Path clone = folder.resolve("clone");
    String url = "file://" + Path.of("").toAbsolutePath();
    run(INSTALL_WITHIN, folder, List.of("git", "clone", "--quiet", url, clone.toString()));
    install(clone);
    test(List.of(clone + "/bin/quorate", "serve"), CLIENT_FIRST, SERVER_FIRST);
  }

  private static void install(Path sources, String... flags) throws Exception {
    List<String> command = maven("install", "-DskipTests");
    command.addAll(List.of(flags));
    run(INSTALL_WITHIN, sources, command);
  }

  /** Runs the tests of the project with a member that {@code serve} starts. */
  private static void test(List<String> serve, List<String> ofMaven, List<String> ofGradle)
      throws Exception {
    Path data = Files.createTempDirectory(folder, "server");
    try (ServerProcess server = ServerProcess.start(serve, data, List.of())) {
      String endpoint = "-Dendpoint=" + server.clientUrl();
      testWithMaven(ofMaven, endpoint);
      testWithGradle(ofGradle, endpoint);
    }
  }

  private static List<String> maven(String... args) {
    List<String> command =
        new ArrayList<>(List.of(Programs.require("mvn").toString(), "-B", "-ntp", repository()));
    command.addAll(List.of(args));
    return command;
  }

  /** Maven and Gradle know the same property. */
  private static String repository() {
    return "-Dmaven.repo.local=" + folder.resolve("repository");
  }

  private static void testWithMaven(List<String> order, String endpoint) throws Exception {
    String first = "-Dfirst=" + order.get(0);
    String version = "-Dquorate.version=" + Version.QUORATE;
    String second = "-Dsecond=" + order.get(1);
    String output = run(TESTS_WITHIN, project(), maven("test", first, second, version, endpoint));
    assertThat(output).contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0");
  }

  private static void testWithGradle(List<String> order, String endpoint) throws Exception {
    Path project = project();
    String built =
        run(
            TESTS_WITHIN,
            project,
            List.of(
                Programs.require("gradle").toString(),
                "--no-daemon",
                "--gradle-user-home=" + folder.resolve("gradle"),
                repository(),
                "-Pfirst=" + order.get(0),
                "-Psecond=" + order.get(1),
                "-PquorateVersion=" + Version.QUORATE,
                "classPath"));
    String classPath =
        built.lines().filter(line -> line.startsWith(CLASS_PATH)).findFirst().orElseThrow();
    String output =
        run(
            TESTS_WITHIN,
            project,
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                endpoint,
                "-cp",
                classPath.substring(CLASS_PATH.length()),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--scan-class-path=build/classes/java/test"));
    assertThat(output).contains("3 tests successful");
  }

  /** A new copy, so that nothing is left of another build. */
  private static Path project() throws IOException {
    return ThirdPartyClientsIT.copyOf("installed", Files.createTempDirectory(folder, "project"));
  }

  /** Returns the output of a command that succeeds. */
  private static String run(Duration within, Path in, List<String> command) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    ProgramRunner.Result result = ProgramRunner.run(command, in, output, "", within);
    assertThat(result.exit()).as(result.output()).isZero();
    return result.output();
  }
}
