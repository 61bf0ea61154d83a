package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.server.Version;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code bin/build.sh} compiles a checkout and trains the CDS archives. */
@Tag("slow")
class LauncherBuildTest extends LauncherTree {
  private static final String VERSION =
      """
      #!/bin/sh
      [ "$*" != '-B -v' ] || exec echo 'Apache Maven 3.10.0'
      """;

  /** Records the call, waits while the file hold exists, and creates a jar. */
  private static final String FAKE_MAVEN =
      VERSION
          + """
          echo "$*" >> "$(dirname "$0")/calls"
          echo '[INFO] Compiling 12 source files with javac'
          while [ -e "$(dirname "$0")/hold" ]; do sleep 0.05; done
          for arg in "$@"; do
            case $arg in
              -Dbuild.folder=*) folder=${arg#*=} ;;
            esac
          done
          mkdir -p "$folder/dist"
          echo jar > "$folder/dist/quorate.jar"
          """;

  private Map<String, String> env;

  @BeforeEach
  void makeCheckout() throws IOException {
    Files.copy(Path.of("pom.xml"), home.resolve("pom.xml"));
    script(tools.resolve("mvn"), FAKE_MAVEN);
    env = Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
  }

  private List<String> files(String folder) throws IOException {
    return Folders.names(home.resolve(folder));
  }

  private void awaitArchives() {
    await()
        .ignoreExceptions()
        .until(() ->
            archives()
                .equals(List.of("25.0.3+1-G1GC.aot", "25.0.3+1-ctl.aot", "25.0.3+1-utl.aot")));
  }

  @Test
  void missingJarIsOneLineWhereNothingMayBeBuilt() throws Exception {
    Path etcd = Files.createSymbolicLink(home.resolve("bin/etcd"), Path.of("quorate"));
    Run link = run(Map.of(), etcd.toString());
    Run forbidden = run(Map.of("QUORATE_NO_BUILD", "1"), launcher.toString(), "serve");
    Files.delete(home.resolve("pom.xml"));
    for (Run run : List.of(link, forbidden, run(Map.of(), launcher.toString(), "serve"))) {
      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.err().lines()).hasSize(1);
      assertThat(run.err()).contains("quorate.jar").contains("missing");
    }
  }

  @Test
  void buildsOnceWhenTwoStartTogether() throws Exception {
    Path hold = Files.createFile(tools.resolve("hold"));
    List<Process> both = new ArrayList<>();
    try {
      both.add(start(env, List.of(launcher.toString(), "serve", "--name=a")));
      awaitMessage(0, "quorate:   compiling 12 source files\n");
      both.add(start(env, List.of(launcher.toString(), "serve", "--name=b")));
      awaitMessage(1, "quorate: waiting for another build\n");
    } finally {
      Files.delete(hold);
    }
    for (Process process : both) {
      assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(result(both.get(0), outputs.get(0)).out()).endsWith("--name=a\n");
    assertThat(result(both.get(1), outputs.get(1)).out()).endsWith("--name=b\n");
    assertThat(Files.readAllLines(tools.resolve("calls")))
        .singleElement()
        .asString()
        .contains("-DskipTests -Ddist.only");
    awaitArchives();
    assertThat(files("target")).containsExactly("build.log", "dist");
    assertThat(run(env, launcher.toString(), "serve").out()).contains("-XX:AOTCache=");
  }

  private void awaitMessage(int process, String message) {
    Path err = outputs.get(process).redirectError().file().toPath();
    await().until(() -> Files.readString(err).contains(message));
  }

  @Test
  void takesOverTheLockOfADeadBuilder() throws Exception {
    Files.createDirectories(home.resolve("target/.lock"));
    Process dead = new ProcessBuilder("/bin/true").start();
    dead.waitFor();
    Files.writeString(home.resolve("target/.lock/pid"), dead.pid() + "\n");
    assertThat(run(env, launcher.toString(), "build").exitCode()).isZero();
    assertThat(files("target")).containsExactly("build.log", "dist");
    assertThat(archives()).hasSize(3);
  }

  @Test
  void installsTheClientWithoutADistributionOrArchives() throws Exception {
    script(tools.resolve("mvn"), FAKE_MAVEN + "echo \"$MAVEN_OPTS\"\n");
    Map<String, String> user = new HashMap<>(env);
    user.put("MAVEN_OPTS", "-Dmaven.repo.local=elsewhere");
    Run run = run(user, launcher.toString(), "install-client");
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err()).contains("installed io.quorate:quorate-client:" + Version.QUORATE + " ");
    assertThat(Files.readAllLines(tools.resolve("calls")))
        .singleElement()
        .asString()
        .contains("-DskipTests -Pclient");
    assertThat(home.resolve("target/build.log")).content().contains("maven.repo.local=elsewhere");
    assertThat(files("target")).containsExactly("build.log");
  }

  @Test
  void failedInstallationOfTheClientSaysWhy() throws Exception {
    script(tools.resolve("mvn"), VERSION + "exit 1\n");
    Run failed = run(env, launcher.toString(), "install-client");
    assertThat(failed.exitCode()).isEqualTo(1);
    assertThat(failed.err()).endsWith("/target/build.log\n").doesNotContain("installed");
    Files.delete(home.resolve("pom.xml"));
    Run withoutSources = run(env, launcher.toString(), "install-client");
    assertThat(withoutSources.exitCode()).isEqualTo(1);
    assertThat(withoutSources.err()).contains("there are no sources to build");
  }

  @Test
  void failedBuildNamesItsLogAndKeepsTheJar() throws Exception {
    makeJar();
    script(tools.resolve("mvn"), VERSION + "echo broken\nexit 1\n");
    Run run = run(env, launcher.toString(), "build");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .endsWith("the build failed, see " + home.toRealPath() + "/target/build.log\n");
    assertThat(Files.readString(home.resolve("target/build.log"))).isEqualTo("broken\n");
    assertThat(files("target")).containsExactly("build.log", "dist");
    assertThat(files("target/dist")).containsExactly("quorate.jar");
  }

  @Test
  void onlyAJarOfAnotherVersionIsBuiltAgain() throws Exception {
    makeJar();
    Files.writeString(home.resolve("target/dist/version.txt"), Version.text());
    assertThat(run(env, launcher.toString(), "ctl").err()).isEmpty();
    Path file = Files.writeString(home.resolve("target/dist/version.txt"), "1\n");
    assertThat(run(env, launcher.toString(), "ctl").err()).contains("building");
    assertThat(file).doesNotExist();
    awaitArchives();
  }

  @Test
  void commandDoesNotWaitForTheTraining() throws Exception {
    Path hold = Files.createFile(temp.resolve("hold"));
    Path java = temp.resolve("jdk/bin/java");
    String waits = "case $* in *quorate.train*) while [ -e '%s' ]; do sleep 0.05; done ;; esac\n";
    script(java, Files.readString(java) + waits.formatted(hold));
    try {
      assertThat(run(env, launcher.toString(), "ctl", "get", "k").out())
          .endsWith("get\nk\n")
          .doesNotContain("-XX:AOTCache=", "-Dquorate.train");
    } finally {
      Files.delete(hold);
    }
    awaitArchives();
    assertThat(run(env, launcher.toString(), "ctl").out()).contains("-XX:AOTCache=");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xshare:off", "-XX:SharedArchiveFile=own.jsa", "-XX:AOTCache=own.aot"})
  void archiveSettingInTheOptionsFileWins(String flag) throws Exception {
    makeJar();
    run(env, launcher.toString(), "archive");
    assertThat(run(env, launcher.toString(), "ctl").out()).contains("-ctl.aot");
    Files.writeString(home.resolve("conf/jvm.options"), "[ctl]\n" + flag);
    assertThat(run(env, launcher.toString(), "ctl").out())
        .contains(flag)
        .doesNotContain("-ctl.aot");
  }

  @ParameterizedTest
  @CsvSource({"3.8.7, true", "3.9.11, true", "3.10.3, false", "4.0.0, false"})
  void usesTheWrapperIfMavenIsTooOld(String version, boolean usesWrapper) throws Exception {
    script(tools.resolve("mvn"), FAKE_MAVEN.replace("3.10.0", version));
    script(home.resolve("mvnw"), FAKE_MAVEN);
    assertThat(run(env, launcher.toString(), "install-client").exitCode()).isZero();
    assertThat((usesWrapper ? home : tools).resolve("calls")).exists();
    assertThat((usesWrapper ? tools : home).resolve("calls")).doesNotExist();
  }

  @Test
  void archivesHaveNoMachineCodeWithAnyOptionsFile() throws Exception {
    makeJar();
    Files.writeString(home.resolve("conf/jvm.options"), "");
    Path java = jdk("training", "25").resolve("bin/java");
    Path seen = temp.resolve("seen");
    script(java, Files.readString(java) + "echo \"$*\" >> '" + seen + "'\n");
    run(Map.of("QUORATE_JAVA", java.toString()), launcher.toString(), "archive");
    assertThat(Files.readAllLines(seen))
        .filteredOn(line -> line.contains("-XX:-AOTAdapterCaching"))
        .hasSize(3)
        .allMatch(line -> line.matches(".*IgnoreUnrecognizedVMOptions.*AOTCacheOutput.*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"077", "000"})
  void otherUsersCanOnlyReadTheArchivesWithAnyUmask(String umask) throws Exception {
    makeJar();
    run(env, "sh", "-c", "umask $1 && \"$0\" archive", launcher.toString(), umask);
    assertThat(Files.getPosixFilePermissions(home.resolve("target/dist/archive")))
        .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void trainingSeesNoSettingsOfTheUserAndItsResultIsTested() throws Exception {
    makeJar();
    Path java = temp.resolve("jdk/bin/java");
    String record = "{ env; echo \"$*\"; } >> '" + temp.resolve("seen") + "'\n";
    String crash = "case $* in *AOTCache=*) exit 134 ;; esac\n";
    script(java, Files.readString(java) + record + crash);
    Map<String, String> user =
        Map.of("QUORATE_JAVA", java.toString(), "ETCD_NAME", "a", "QUORATE_JAVA_OPTS", "-Down");
    Run run = run(user, launcher.toString(), "archive");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).endsWith("wrote no archive; starts are slower without it\n");
    assertThat(archives()).isEmpty();
    assertThat(Files.readString(temp.resolve("seen")))
        .contains("-Dquorate.train=")
        .doesNotContain("ETCD_NAME", "-Down", "-Dquorate.conf");
  }
}
