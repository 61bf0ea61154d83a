package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import io.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** How the release scripts refuse and fail. {@code release/check} tests what they build. */
@EnabledOnOs(OS.LINUX)
class ReleaseTest extends LauncherTree {
  private static final String COMMIT =
      "git add -A && git -c user.name=a -c user.email=a commit -qma";

  private Path parent;
  private Path folder;

  @BeforeEach
  void commitTree() throws Exception {
    Programs.require("git");
    parent = Files.createDirectory(temp.resolve("all releases")).toRealPath();
    folder = parent.resolve("this one");
    for (String file :
        List.of(
            "bin/release", ".ci/release/build", ".ci/release/publish", "k8s/chart/values.yaml")) {
      script(home.resolve(file), Files.readString(Path.of(file)));
    }
    script(home.resolve("k8s/image/root"), "#!/bin/sh\n");
    script(
        tools.resolve("helm"), "#!/bin/sh\nfor last; do :; done\necho chart > \"$last/a.tgz\"\n");
    script(tools.resolve("jq"), "#!/bin/sh\n");
    script(tools.resolve("mvn"), "#!/bin/sh\nLC_ALL=C\necho BUILD FAILURE in *\nexit 1\n");
    Files.writeString(home.resolve(".gitignore"), "target/\nignored\n");
    Files.writeString(home.resolve(".ci/last-release"), "1.2.2 0123abcd\n");
    writePom("1.2.3");
    shell("git init -q && " + COMMIT);
  }

  private void writePom(String version) throws IOException {
    Files.writeString(
        home.resolve("pom.xml"),
        "<version>" + version + "</version>\n<etcd.version>3.7.3</etcd.version>\n");
  }

  private static Map<String, String> path(Object first) {
    return Map.of("PATH", first + ":" + System.getenv("PATH"));
  }

  private void shell(String command) throws Exception {
    Run run = run(path(tools), "sh", "-c", "cd \"$0\" && " + command, home.toString());
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private Run release(Map<String, String> env) throws Exception {
    return run(env, home.resolve("bin/release").toString(), "all releases/this one");
  }

  private void assertRefused(Map<String, String> env, String why) throws Exception {
    List<Path> before = written();
    Run run = release(env);
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).hasLineCount(1).contains(why);
    assertThat(written()).isEqualTo(before);
  }

  private List<Path> written() throws IOException {
    try (Stream<Path> files = Files.walk(parent)) {
      return files.skip(1).sorted().toList();
    }
  }

  @Test
  void refusesChangedAndNewFiles() throws Exception {
    writePom("1.2.4");
    assertRefused(path(tools), "not committed");
    shell("git checkout -q . && git config status.showUntrackedFiles no && touch new");
    assertRefused(path(tools), "not committed");
  }

  @Test
  void namesMissingProgram() throws Exception {
    for (String program : List.of("bash", "dirname", "git", "realpath")) {
      Files.createSymbolicLink(tools.resolve(program), Programs.require(program));
    }
    Files.delete(tools.resolve("helm"));
    assertRefused(Map.of("PATH", tools.toString()), "helm is not found");
  }

  @Test
  void refusesSnapshotAndVersionThatArtifactsSpellDifferently() throws Exception {
    writePom("1.2.3-SNAPSHOT");
    shell(COMMIT);
    assertRefused(path(tools), "1.2.3-SNAPSHOT is a snapshot; run bin/set-version 1.2.3 and");
    writePom("1.2.3-rc1");
    shell(COMMIT);
    assertRefused(path(tools), "the version 1.2.3-rc1 is not like 1.2.3");
  }

  @Test
  void buildsOnlyAVersionAfterTheLastRelease() throws Exception {
    for (String version : List.of("1.2.2", "1.1.9")) {
      writePom(version);
      shell(COMMIT);
      assertRefused(path(tools), version + " is not newer than the release 1.2.2");
    }
    writePom("1.2.10");
    shell(COMMIT);
    assertThat(release(path(tools)).err()).contains("building the chart");
  }

  @Test
  void scriptsKnowTheFirstRowOfTheTableOfReleases() throws IOException {
    MatchResult last = releases().findFirst().orElseThrow();
    assertThat(Files.readString(Path.of(".ci/last-release")))
        .isEqualTo(last.group(1) + " " + last.group(2) + "\n");
  }

  /** The version, commit and date of each release. */
  private static Stream<MatchResult> releases() throws IOException {
    return Pattern.compile("(?m)^\\| (\\S+) \\| `(\\p{XDigit}{8})` \\| (\\S+) \\|$")
        .matcher(Files.readString(Path.of("docs/internals/release.md")))
        .results();
  }

  @Test
  void manifestsExamplesAndPagesHaveTheVersionOfThePom() throws Exception {
    Run check = run(Map.of(), Path.of("bin/set-version").toAbsolutePath().toString());
    assertThat(check.err()).isEmpty();
    assertThat(check.exitCode()).isZero();
  }

  @Test
  void changelogHasTheNextVersionAndThenTheTableOfReleases() throws IOException {
    Stream<String> next = Stream.of(Version.QUORATE.replace("-SNAPSHOT", "") + " (unreleased)");
    Stream<String> released = releases().map(row -> row.group(1) + " (" + row.group(3) + ")");
    assertThat(Files.readAllLines(Path.of("CHANGELOG.md")))
        .filteredOn(line -> line.startsWith("## "))
        .containsExactlyElementsOf(Stream.concat(next, released).map("## "::concat).toList())
        .map(heading -> heading.split(" ")[1])
        .doesNotHaveDuplicates();
  }

  @Test
  void buildsOnlyTheTagOfItsVersionAndCommit() throws Exception {
    String build = home.resolve(".ci/release/build").toString();
    script(home.resolve("bin/release"), "#!/bin/sh\necho built\n");
    script(home.resolve("release/check"), "#!/bin/sh\necho checked\n");
    shell("git tag v1.2.3 && git tag v1.2.4");
    assertThat(run(path(tools), build, "v1.2.3").out()).isEqualTo("built\nchecked\n");
    assertDidNothing(run(path(tools), build, "v1.2.4"), "but the version is 1.2.3");
    shell(COMMIT);
    assertDidNothing(run(path(tools), build, "v1.2.3"), "does not name the commit");
  }

  @Test
  void publishesOnlyAnIntactReleaseThatIsKnownToBeNew() throws Exception {
    shell(
        "mkdir -p target/release/maven && cd target/release && touch quorate-1.2.3.tar.gz"
            + " && echo '{\"org.opencontainers.image.ref.name\":\"3.7.3-q\"}' > index.json"
            + " && tar -cf quorate-1.2.3-etcd-image.tar index.json"
            + " && sha256sum quorate-* > SHA256SUMS");
    script(tools.resolve("skopeo"), "#!/bin/sh\ncat > /dev/null\necho skopeo $*\n");
    script(tools.resolve("helm"), "#!/bin/sh\necho 'image: \"a.invalid/quorate:1.2.3\"'\n");
    Run first = publish("a.invalid", "echo v1.2.30");
    assertThat(first.exitCode()).as(first.err()).isZero();
    assertThat(first.out())
        .contains("docker://a.invalid/quorate:1.2.3", "docker://a.invalid/etcd:3.7.3-q\n");

    assertDidNothing(publish("a.invalid", "echo v1.2.3"), "already published");
    assertDidNothing(publish("a.invalid", "echo HTTP 502 >&2; exit 1"), "HTTP 502");
    assertDidNothing(publish("b.invalid", ""), "the chart does not run b.invalid/quorate");
    shell("echo damage > target/release/quorate-1.2.3.tar.gz");
    assertDidNothing(publish("a.invalid", ""), "a checksum is wrong");
  }

  private Run publish(String registry, String gh) throws Exception {
    script(tools.resolve("gh"), "#!/bin/sh\n" + gh + "\n");
    Map<String, String> env = new HashMap<>(path(tools));
    env.put("QUORATE_REGISTRY", registry);
    env.put("GITHUB_SERVER_URL", "https://github.invalid");
    env.putAll(Map.of("GITHUB_REPOSITORY", "a/b", "GITHUB_ACTOR", "a", "GH_TOKEN", "token"));
    return run(env, home.resolve(".ci/release/publish").toString(), "v1.2.3");
  }

  private static void assertDidNothing(Run run, String why) {
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains(why);
    assertThat(run.out()).doesNotContain("built", "skopeo");
  }

  @Test
  void keepsExistingFolder() throws Exception {
    Files.writeString(Files.createDirectory(folder).resolve("mine"), "");
    assertRefused(path(tools), folder + " exists");
  }

  @Test
  void buildsOnlyWhatIsCommittedAndLeavesNothingAfterFailure() throws Exception {
    Files.writeString(home.resolve("ignored"), "");
    Run run = release(path(tools));
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains("stopped while building the archive", "target/release.log");
    assertThat(home.resolve("target/release.log"))
        .hasContent("BUILD FAILURE in bin conf k8s pom.xml");
    assertThat(written()).isEmpty();
  }

  @Test
  void leavesNothingWhenItIsStopped() throws Exception {
    script(tools.resolve("mvn"), "#!/bin/sh\nkill $PPID\n");
    assertThat(release(path(tools)).exitCode()).isEqualTo(143);
    assertThat(written()).isEmpty();
  }
}
