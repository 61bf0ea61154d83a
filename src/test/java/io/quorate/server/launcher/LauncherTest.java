package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.server.Version;
import io.quorate.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the launcher finds Java, and chooses the program and its jars. */
class LauncherTest extends LauncherTree {
  @Test
  void answersVersionWithoutJavaOrJar() throws Exception {
    Map<String, String> nothing = Map.of("PATH", "");
    Files.writeString(home.resolve("quorate.jar"), "jar");
    Files.writeString(home.resolve("version.txt"), "etcd Version: 1\nQuorate Version: 2\n");
    assertThat(run(nothing, launcher.toString(), "--version"))
        .isEqualTo(new Run(0, "etcd Version: 1\nQuorate Version: 2\n", ""));
    Files.copy(Path.of("pom.xml"), home.resolve("pom.xml"));
    Run expected = new Run(0, Version.text(), "");
    assertThat(run(nothing, launcher.toString(), "--version")).isEqualTo(expected);
    assertThat(run(nothing, launcher.toString(), "serve", "--version")).isEqualTo(expected);
  }

  @Test
  void execsTheServerUnderItsOwnPid() throws Exception {
    makeJar();
    Path jdk = jdk("jdk 25", "25.0.4");
    Process process =
        start(
            Map.of("QUORATE_JAVA", jdk.toString()),
            List.of(launcher.toString(), "serve", "--data-dir", "a b", ""));
    assertThat(process.waitFor(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    Run run = result(process, outputs.get(0));
    assertThat(run.err()).isEmpty();
    assertThat(run.out().lines()).contains("pid=" + process.pid());
    assertThat(run.out()).endsWith("\nio.quorate.server.Main\n--data-dir\na b\n\n");
  }

  @Test
  void linkCalledEtcdServes() throws Exception {
    makeJar();
    Path jdk = jdk("jdk", "25.0.3");
    Path link = Files.createSymbolicLink(tools.resolve("hop"), launcher);
    Files.createSymbolicLink(tools.resolve("etcd"), link.getFileName());
    Map<String, String> env =
        Map.of("PATH", tools + ":" + PATH, "QUORATE_JAVA", jdk.resolve("bin/java").toString());
    assertThat(run(env, "/bin/sh", "-c", "exec etcd --name x").out())
        .endsWith("io.quorate.server.Main\n--name\nx\n");
    Files.copy(Path.of("pom.xml"), home.resolve("pom.xml"));
    assertThat(run(env, tools.resolve("etcd").toString(), "--version").out())
        .startsWith("etcd Version: 3.7.5\n");
  }

  @Test
  void linkCalledEtcdctlRunsCtl() throws Exception {
    makeJar();
    Path etcdctl = Files.createSymbolicLink(tools.resolve("etcdctl"), launcher);
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    String dist = home.toRealPath() + "/target/dist/";
    String own = "-cp\n" + dist + "quorate.jar";
    assertThat(run(env, etcdctl.toString(), "get", "a b", "--keys-only").out())
        .endsWith(own + "\nio.quorate.tools.ctl.CtlMain\nget\na b\n--keys-only\n");

    Files.createFile(Files.createDirectories(Path.of(dist, "lib")).resolve("lmdbjava.jar"));
    assertThat(run(env, etcdctl.toString(), "put", "snow", "rain").out()).contains(own + "\n");
    for (String offline : List.of("save", "status", "restore")) {
      assertThat(run(env, etcdctl.toString(), "snapshot", "-w", "json", offline, "a").out())
          .contains("lmdbjava.jar\nio.quorate.tools.ctl.CtlMain\n");
    }
  }

  @Test
  void linkCalledEtcdutlRunsUtlWithTheFlagsForJava() throws Exception {
    makeJar();
    Path etcdutl = Files.createSymbolicLink(tools.resolve("etcdutl"), launcher);
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "QUORATE_JAVA_OPTS", "-Da=b -Dc=d");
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
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a /bin/sh that keeps its name")
  void processOfALinkToItIsCalledEtcd() throws Exception {
    makeJar();
    Path java = jdk("jdk", "25.0.3").resolve("bin/java");
    Files.delete(java);
    // A shell that complains about the flags of Java begins with its own name.
    Files.createSymbolicLink(java, Path.of("/bin/sh"));
    Path etcd = Files.createSymbolicLink(tools.resolve("etcd"), launcher);
    Map<String, String> env = Map.of("QUORATE_JAVA", temp.resolve("jdk").toString());
    assertThat(run(env, etcd.toString()).err()).startsWith(etcd + ": ");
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
    makeArchiveNameVisible(path, "99.1.0+1-G1GC.aot");
  }

  @Test
  void unpackedJdkDoesNotReplaceAnInstalledOne() throws Exception {
    makeJar();
    jdk(".sdkman/candidates/java/100", "100");
    String path = jdk("jdk99", "99") + "/bin:" + PATH;
    run(Map.of("PATH", path, "HOME", temp.toString()), launcher.toString(), "archive");
    assertThat(home.resolve("target/dist/archive/99+1-G1GC.aot")).exists();
  }

  private void makeArchiveNameVisible(String path, String name) throws Exception {
    run(Map.of("PATH", path), launcher.toString(), "archive");
    assertThat(home.resolve("target/dist/archive").resolve(name)).exists();
  }

  @Test
  void prefersJavaHomeUnlessItIsTooOld() throws Exception {
    makeJar();
    String path = jdk("jdk99", "99") + "/bin:" + PATH;
    for (String version : List.of("25.0.4", "24.0.2")) {
      String javaHome = jdk("home" + version, version).toString();
      run(Map.of("PATH", path, "JAVA_HOME", javaHome), launcher.toString(), "archive");
    }
    assertThat(archives())
        .containsExactly(
            "25.0.4+1-G1GC.aot",
            "25.0.4+1-ctl.aot",
            "25.0.4+1-utl.aot",
            "99+1-G1GC.aot",
            "99+1-ctl.aot",
            "99+1-utl.aot");
  }

  @Test
  void refusesAGivenJavaThatIsTooOldOrMissing() throws Exception {
    makeJar();
    Path old = jdk("old", "24.0.2");
    Run tooOld = run(Map.of("QUORATE_JAVA", old.toString()), launcher.toString(), "serve");
    assertThat(tooOld.exitCode()).isEqualTo(1);
    assertThat(tooOld.err())
        .isEqualTo(
            "quorate: QUORATE_JAVA is Java 24; install Java 25 or newer, and set it to that\n");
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
        Files.readString(launcher)
            .replaceAll(" (/usr|/opt|/Library|~)/[^ ]*(jvm|[jJ]ava|jdk)[^ ]*", " /none"));
    Path bare = Files.createDirectories(temp.resolve("bare"));
    for (String program : List.of("sh", "readlink", "sed")) {
      Files.createSymbolicLink(bare.resolve(program), Programs.require(program));
    }
    Run none = run(Map.of("PATH", bare.toString()), launcher.toString(), "serve");
    assertThat(none.exitCode()).isEqualTo(1);
    assertThat(none.err())
        .isEqualTo("quorate: no Java found; install Java 25 or newer, or set JAVA_HOME\n");
    String path = jdk("jdk8", "1.8.0_402") + "/bin:" + bare;
    assertThat(run(Map.of("PATH", path), launcher.toString(), "serve").err())
        .isEqualTo(
            "quorate: the newest Java found is 8 in "
                + temp.resolve("jdk8").toRealPath()
                + "; install Java 25 or newer\n");
    Path wrapper = temp.resolve("wrappers/java");
    script(wrapper, "#!/bin/sh\necho '    java.home = " + jdk("jdk 25", "25.0.4") + "' >&2\n");
    Run wrapped =
        run(Map.of("PATH", wrapper.getParent() + ":" + path), launcher.toString(), "serve");
    assertThat(wrapped.err()).isEmpty();
    assertThat(wrapped.out()).contains("io.quorate.server.Main");
  }

  @Test
  void runsFromAnUnpackedArchive() throws Exception {
    Files.writeString(home.resolve("quorate.jar"), "jar");
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    assertThat(run(env, launcher.toString(), "serve").out())
        .contains("\nCLASSPATH=" + home.toRealPath() + "/quorate.jar\n");
  }

  @ParameterizedTest
  @CsvSource({
    "serve, server.Main, a netty-b",
    "ctl, tools.ctl.CtlMain, netty-b",
    "utl, tools.utl.UtlMain, a netty-b s3/c",
    "chaos, chaos.ChaosMain, a netty-b",
    "bench, tools.bench.BenchMain, a netty-b"
  })
  void eachCommandGetsItsJarsInOrder(String command, String main, String jars) throws Exception {
    makeJar();
    Path dist = home.toRealPath().resolve("target/dist");
    for (String jar : List.of("signed/d", "s3/c", "netty-b", "a")) {
      script(dist.resolve("lib/" + jar + ".jar"), "jar");
    }
    StringBuilder classPath = new StringBuilder(dist + "/quorate.jar");
    for (String jar : jars.split(" ")) {
      classPath.append(':').append(dist.resolve("lib/" + jar + ".jar"));
    }
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    Run run = run(env, launcher.toString(), command, "a b", "", "*");
    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains((command.equals("serve") ? "\nCLASSPATH=" : "\n-cp\n") + classPath + "\n")
        .endsWith("\nio.quorate." + main + "\na b\n\n*\n");
  }

  @Test
  void offersOnlyTheVerbsThereAre() throws Exception {
    String help = run(Map.of(), launcher.toString(), "--help").out();
    assertThat(help).contains("serve", "ctl", "utl", "bench", "build");
    assertThat(run(Map.of(), launcher.toString(), "nonsense").exitCode()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve", "ctl", "utl", "console", "chaos", "bench"})
  void realJavaTakesTheFlags(String command) throws Exception {
    makeJar();
    Run run =
        run(Map.of("QUORATE_JAVA", System.getProperty("java.home")), launcher.toString(), command);
    // The jar is invalid; the JVM reports that only after it has accepted all flags.
    assertThat(run.err()).startsWith("Error: Could not find or load main class io.quorate.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve", "ctl", "utl", "console", "chaos", "bench"})
  void realJavaTakesTheOptionsFileOfAnEarlierRelease(String command) throws Exception {
    Files.copy(
        Path.of("src/test/resources/released/jvm-0.6.0.options"),
        home.resolve("conf/jvm.options"),
        StandardCopyOption.REPLACE_EXISTING);
    realJavaTakesTheFlags(command);
    assertThat(
            run(
                    Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString()),
                    launcher.toString(),
                    command)
                .out()
                .lines())
        .contains("--enable-native-access=ALL-UNNAMED");
  }

  @Test
  void namesTheSettingThatForbidsExecutableMemory() throws Exception {
    makeJar();
    Path jdk = jdk("jdk", "25.0.3");
    String refusal =
        "Failed to mark memory page as executable - check if grsecurity/PaX is enabled";
    script(jdk.resolve("bin/java"), "#!/bin/sh\necho '" + refusal + "'; exit 1");
    assertThat(run(Map.of("QUORATE_JAVA", jdk.toString()), launcher.toString(), "serve").err())
        .contains("remove MemoryDenyWriteExecute=yes")
        .hasLineCount(1);
  }
}
