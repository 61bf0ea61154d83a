package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the launcher finds Java, builds the jar, and chooses the program. */
class LauncherTest extends LauncherTree {
  /** Records the call, and creates a jar in the given directory. */
  private static final String FAKE_MAVEN =
      """
      #!/bin/sh
      echo called >> "$(dirname "$0")/calls"
      sleep 0.3
      for arg in "$@"; do
        case $arg in
          -Dbuild.folder=*) folder=${arg#*=} ;;
        esac
      done
      mkdir -p "$folder/dist"
      echo jar > "$folder/dist/quorate.jar"
      """;

  @Test
  void answersVersionFromAFileWithoutJavaOrJar() throws Exception {
    Map<String, String> nothing = Map.of("PATH", "");
    String expected = Files.readString(Path.of("conf/version.txt"));
    assertThat(run(nothing, launcher.toString(), "--version").out()).isEqualTo(expected);
    assertThat(run(nothing, launcher.toString(), "serve", "--version").out()).isEqualTo(expected);
    assertThat(expected).startsWith("etcd Version: 3.7.3\nQuorate Version: ");
  }

  @Test
  void execsTheServerUnderItsOwnPid() throws Exception {
    makeJar();
    Path jdk = jdk("jdk 21", "21.0.1");
    Process process =
        start(
            Map.of("QUORATE_JAVA", jdk.toString()),
            List.of(launcher.toString(), "serve", "--data-dir", "a b", ""));
    assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    Run run = result(process, outputs.get(0));
    assertThat(run.err()).isEmpty();
    assertThat(run.out().lines()).contains("pid=" + process.pid());
    assertThat(run.out())
        .endsWith(
            "-cp\n"
                + home.toRealPath()
                + "/target/dist/quorate.jar\nio.quorate.server.Main\n--data-dir\na b\n\n");
  }

  @Test
  void linkCalledEtcdServes() throws Exception {
    makeJar();
    Path jdk = jdk("jdk", "17");
    Path link = Files.createSymbolicLink(tools.resolve("hop"), launcher);
    Files.createSymbolicLink(tools.resolve("etcd"), link.getFileName());
    Map<String, String> env =
        Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk.resolve("bin/java").toString());
    assertThat(run(env, "/bin/sh", "-c", "exec etcd --name x").out())
        .endsWith("io.quorate.server.Main\n--name\nx\n");
    assertThat(run(env, tools.resolve("etcd").toString(), "--version").out())
        .startsWith("etcd Version: 3.7.3\n");
  }

  @Test
  void linkCalledEtcdctlRunsCtl() throws Exception {
    makeJar();
    Path etcdctl = Files.createSymbolicLink(tools.resolve("etcdctl"), launcher);
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "17").toString());
    String dist = home.toRealPath() + "/target/dist/";
    String own = "-cp\n" + dist + "quorate-ctl.jar";
    assertThat(run(env, etcdctl.toString(), "get", "a b", "--keys-only").out())
        .endsWith(own + "\nio.quorate.tools.ctl.CtlMain\nget\na b\n--keys-only\n");
  }

  @Test
  void linkCalledEtcdutlRunsUtlWithTheFlagsForJava() throws Exception {
    makeJar();
    Path etcdutl = Files.createSymbolicLink(tools.resolve("etcdutl"), launcher);
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "17").toString(), "QUORATE_JAVA_OPTS", "-Da=b -Dc=d");
    assertThat(run(env, etcdutl.toString(), "--data-dir", "a b", "snapshot").out())
        .contains("\n-Da=b\n-Dc=d\n-cp\n")
        .endsWith("io.quorate.tools.utl.UtlMain\n--data-dir\na b\nsnapshot\n");
  }

  @ParameterizedTest
  @CsvSource({"quorate, grpc-proxy", "quorate, gateway", "etcd, grpc-proxy", "etcd, gateway"})
  void proxiesOfEtcdAreRefusedInOneLine(String name, String verb) throws Exception {
    Path link = Files.createSymbolicLink(tools.resolve(name), launcher);
    String why = "%s is not part of Quorate; etcd's own \"etcd %s\" works in front of its members";
    assertThat(run(Map.of(), link.toString(), verb, "start"))
        .isEqualTo(new Run(1, "", "quorate: " + why.formatted(verb, verb) + "\n"));
  }

  @Test
  void processOfALinkToItIsCalledEtcd() throws Exception {
    makeJar();
    Path java = jdk("jdk", "17").resolve("bin/java");
    Files.delete(java);
    // A shell that complains about the flags of Java begins with its own name.
    Files.createSymbolicLink(java, Path.of("/bin/sh"));
    Path etcd = Files.createSymbolicLink(tools.resolve("etcd"), launcher);
    Map<String, String> env = Map.of("QUORATE_JAVA", temp.resolve("jdk").toString());
    assertThat(run(env, etcd.toString()).err()).startsWith("etcd: ");
  }

  @Test
  void choosesTheNewestJavaByItsReleaseFile() throws Exception {
    makeJar();
    Path old = jdk("jdk8", "1.8.0_402");
    Path newer = jdk("jdk99", "99.0.2");
    Path newest = jdk("jdk99u", "99.1.0");
    Files.createDirectories(temp.resolve("links"));
    Files.createSymbolicLink(temp.resolve("links/java"), newest.resolve("bin/java"));
    String path = old + "/bin:" + newer + "/bin:" + temp.resolve("links") + ":" + PATH;
    Run run = run(Map.of("PATH", path), launcher.toString(), "serve");
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("--sun-misc-unsafe-memory-access=allow");
    makeArchiveNameVisible(path, "99.1.0+1-G1GC.aot");
  }

  private void makeArchiveNameVisible(String path, String name) throws Exception {
    run(Map.of("PATH", path), launcher.toString(), "archive");
    assertThat(home.resolve("target/dist/archive").resolve(name)).exists();
  }

  @Test
  void prefersJavaHomeUnlessItIsTooOld() throws Exception {
    makeJar();
    Path home17 = jdk("home17", "17.0.9");
    Path home8 = jdk("home8", "1.8.0");
    Path jdk99 = jdk("jdk99", "99");
    String path = jdk99 + "/bin:" + PATH;
    assertThat(
            run(Map.of("PATH", path, "JAVA_HOME", home17.toString()), launcher.toString(), "serve")
                .out())
        .doesNotContain("--sun-misc-unsafe-memory-access=allow");
    assertThat(
            run(Map.of("PATH", path, "JAVA_HOME", home8.toString()), launcher.toString(), "serve")
                .out())
        .contains("--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void refusesAGivenJavaThatIsTooOldOrMissing() throws Exception {
    makeJar();
    Path home8 = jdk("home8", "11.0.2");
    Run tooOld = run(Map.of("QUORATE_JAVA", home8.toString()), launcher.toString(), "serve");
    assertThat(tooOld.exitCode()).isEqualTo(1);
    assertThat(tooOld.err()).isEqualTo("quorate: QUORATE_JAVA is Java 11, at least 17 is needed\n");
    Run missing = run(Map.of("QUORATE_JAVA", "/nowhere"), launcher.toString(), "serve");
    assertThat(missing.err())
        .isEqualTo("quorate: QUORATE_JAVA is /nowhere, where there is no java\n");
  }

  @Test
  void saysWhichJavaIsMissing() throws Exception {
    makeJar();
    // A copy of the launcher that finds only what the test has made.
    Files.writeString(
        launcher,
        Files.readString(launcher).replaceAll("/(usr|opt|Library)/[^ ]*(jvm|java|jdk)[^ ]*", ""));
    Path bare = Files.createDirectories(temp.resolve("bare"));
    for (String program : List.of("sh", "readlink")) {
      Files.createSymbolicLink(bare.resolve(program), Path.of("/usr/bin", program));
    }
    Run none = run(Map.of("PATH", bare.toString()), launcher.toString(), "serve");
    assertThat(none.exitCode()).isEqualTo(1);
    assertThat(none.err())
        .isEqualTo("quorate: no Java found; install Java 17 or newer, or set JAVA_HOME\n");
    String path = jdk("jdk8", "1.8.0_402") + "/bin:" + bare;
    assertThat(run(Map.of("PATH", path), launcher.toString(), "serve").err())
        .isEqualTo(
            "quorate: the newest Java found is 8 in "
                + temp.resolve("jdk8").toRealPath()
                + ", but at least 17 is needed\n");
    Path wrapper = temp.resolve("wrappers/java");
    script(wrapper, "#!/bin/sh\necho '    java.home = " + jdk("jdk 21", "21.0.1") + "' >&2\n");
    Run wrapped =
        run(Map.of("PATH", wrapper.getParent() + ":" + path), launcher.toString(), "serve");
    assertThat(wrapped.err()).isEmpty();
    assertThat(wrapped.out()).contains("io.quorate.server.Main");
  }

  @Test
  void runsFromAnUnpackedArchive() throws Exception {
    Files.writeString(home.resolve("quorate.jar"), "jar");
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "17").toString());
    assertThat(run(env, launcher.toString(), "serve").out())
        .endsWith("-cp\n" + home.toRealPath() + "/quorate.jar\nio.quorate.server.Main\n");
  }

  @Test
  void utlRunsFromTheJarOfMembers() throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "17").toString(), "QUORATE_HEAP", "1g");
    Run utl = run(env, launcher.toString(), "utl", "snapshot", "a b", "");
    assertThat(utl.err()).isEmpty();
    assertThat(utl.out())
        .endsWith(
            "-cp\n"
                + home.toRealPath()
                + "/target/dist/quorate.jar:"
                + home.toRealPath()
                + "/target/dist/lib/quorate-s3.jar\n"
                + "io.quorate.tools.utl.UtlMain\nsnapshot\na b\n\n");
    // Like a member, it needs access to direct buffers for LMDB. Standard error is a file in this
    // test.
    assertThat(utl.out().lines())
        .contains(
            "-Xmx1g",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "-Dquorate.terminal=false");
  }

  @ParameterizedTest
  @CsvSource({"chaos, io.quorate.chaos.ChaosMain", "bench, io.quorate.tools.bench.BenchMain"})
  void harnessHasItsOwnJar(String verb, String main) throws Exception {
    makeJar();
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "17").toString());
    Run missing = run(env, launcher.toString(), verb, "--x");
    assertThat(missing.exitCode()).isEqualTo(1);
    assertThat(missing.err()).contains("quorate-chaos.jar is missing");
    Path dist = home.toRealPath().resolve("target/dist");
    Files.writeString(dist.resolve("quorate-chaos.jar"), "jar");
    assertThat(run(env, launcher.toString(), verb, "--x").out())
        .endsWith(
            "-cp\n"
                + dist.resolve("quorate.jar")
                + ":"
                + dist.resolve("quorate-chaos.jar")
                + "\n"
                + main
                + "\n--x\n");
  }

  @Test
  void missingJarIsOneLineWhereNothingMayBeBuilt() throws Exception {
    Path etcd = Files.createSymbolicLink(home.resolve("bin/etcd"), Path.of("quorate"));
    for (Run run :
        List.of(
            run(Map.of(), etcd.toString()),
            run(Map.of("QUORATE_NO_BUILD", "1"), launcher.toString(), "serve"),
            run(Map.of(), launcher.toString(), "serve"))) {
      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.err().lines()).hasSize(1);
      assertThat(run.err()).contains("quorate.jar").contains("missing");
    }
  }

  @Test
  void buildsOnceWhenTwoStartTogether() throws Exception {
    Files.writeString(home.resolve("pom.xml"), "");
    script(tools.resolve("mvn"), FAKE_MAVEN);
    Map<String, String> env =
        Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk("jdk", "21").toString());
    Process first = start(env, List.of(launcher.toString(), "serve", "--name=a"));
    await().until(() -> Files.exists(home.resolve("target/.lock/pid")));
    Run second = run(env, launcher.toString(), "serve", "--name=b");
    assertThat(first.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    Run one = result(first, outputs.get(0));
    assertThat(one.out()).endsWith("--name=a\n");
    assertThat(second.out()).endsWith("--name=b\n");
    assertThat(one.err().lines()).hasSize(1);
    assertThat(one.err()).contains("building");
    assertThat(second.err()).isEmpty();
    assertThat(Files.readString(tools.resolve("calls")).lines()).hasSize(1);
    assertThat(one.out()).contains("-XX:SharedArchiveFile=");
    try (var left = Files.list(home.resolve("target"))) {
      assertThat(left.map(path -> path.getFileName().toString()))
          .containsExactlyInAnyOrder("dist", "build.log");
    }
  }

  @Test
  void takesOverTheLockOfADeadBuilder() throws Exception {
    Files.writeString(home.resolve("pom.xml"), "");
    script(tools.resolve("mvn"), FAKE_MAVEN);
    Files.createDirectories(home.resolve("target/.lock"));
    Process dead = new ProcessBuilder("/bin/true").start();
    dead.waitFor();
    Files.writeString(home.resolve("target/.lock/pid"), dead.pid() + "\n");
    Run run =
        run(
            Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk("jdk", "21").toString()),
            launcher.toString(),
            "serve");
    assertThat(run.exitCode()).isZero();
    assertThat(home.resolve("target/.lock")).doesNotExist();
  }

  @Test
  void failedBuildNamesItsLogAndLeavesNoLock() throws Exception {
    Files.writeString(home.resolve("pom.xml"), "");
    script(tools.resolve("mvn"), "#!/bin/sh\necho broken\nexit 1\n");
    Run run =
        run(
            Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk("jdk", "21").toString()),
            launcher.toString(),
            "serve");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).endsWith("the build failed, see " + home + "/target/build.log\n");
    assertThat(Files.readString(home.resolve("target/build.log"))).isEqualTo("broken\n");
    assertThat(home.resolve("target/.lock")).doesNotExist();
  }

  @Test
  void jarOfAnotherVersionIsBuiltAnew() throws Exception {
    makeJar();
    Files.writeString(home.resolve("target/dist/version.txt"), "etcd Version: 1\n");
    Files.writeString(home.resolve("pom.xml"), "");
    script(tools.resolve("mvn"), FAKE_MAVEN);
    Run run =
        run(
            Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk("jdk", "21").toString()),
            launcher.toString(),
            "serve");
    assertThat(run.err()).contains("building");
  }

  @Test
  void offersOnlyTheVerbsThereAre() throws Exception {
    String help = run(Map.of(), launcher.toString(), "--help").out();
    assertThat(help).contains("serve", "ctl", "utl", "bench", "build");
    assertThat(run(Map.of(), launcher.toString(), "nonsense").exitCode()).isEqualTo(2);
  }

  @Test
  void everyRealJavaTakesItsFlags() throws Exception {
    makeJar();
    Run run =
        run(
            Map.of("QUORATE_JAVA", System.getProperty("java.home")),
            launcher.toString(),
            "serve",
            "--version=x");
    // The jar is invalid; the JVM reports that only after it has accepted all flags.
    assertThat(run.err()).contains("io.quorate.server.Main");
    assertThat(run.err().getBytes(StandardCharsets.UTF_8)).isNotEmpty();
  }
}
