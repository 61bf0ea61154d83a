package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** How {@code bin/release} refuses and fails. {@code compat/release} tests what it builds. */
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
    script(home.resolve("bin/release"), Files.readString(Path.of("bin/release")));
    script(home.resolve("k8s/image/root"), "#!/bin/sh\n");
    script(
        tools.resolve("helm"), "#!/bin/sh\nfor last; do :; done\necho chart > \"$last/a.tgz\"\n");
    script(tools.resolve("jq"), "#!/bin/sh\n");
    script(tools.resolve("mvn"), "#!/bin/sh\nLC_ALL=C\necho BUILD FAILURE in *\nexit 1\n");
    Files.writeString(home.resolve(".gitignore"), "target/\nignored\n");
    Files.writeString(home.resolve("CHANGELOG.md"), "## 1.2.3 (unreleased)\n\n## 1.2.2\n");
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
  void refusesVersionThatIsReleasedOrHasNoChanges() throws Exception {
    writePom("1.2.2");
    shell(COMMIT);
    assertRefused(path(tools), "CHANGELOG.md has 1.2.2 as released");
    writePom("1.2.4");
    shell(COMMIT);
    assertRefused(path(tools), "CHANGELOG.md has no section \"1.2.4 (unreleased)\"");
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
    Stream<String> released =
        Pattern.compile("(?m)^\\| (\\S+) \\| `\\p{XDigit}{8}` \\| (\\S+) \\|$")
            .matcher(Files.readString(Path.of("docs/internals/release.md")))
            .results()
            .map(row -> row.group(1) + " (" + row.group(2) + ")");
    assertThat(Files.readAllLines(Path.of("CHANGELOG.md")))
        .filteredOn(line -> line.startsWith("## "))
        .containsExactlyElementsOf(Stream.concat(next, released).map("## "::concat).toList())
        .map(heading -> heading.split(" ")[1])
        .doesNotHaveDuplicates();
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
        .hasContent("BUILD FAILURE in CHANGELOG.md bin conf k8s pom.xml");
    assertThat(written()).isEmpty();
  }

  @Test
  void leavesNothingWhenItIsStopped() throws Exception {
    script(tools.resolve("mvn"), "#!/bin/sh\nkill $PPID\n");
    assertThat(release(path(tools)).exitCode()).isEqualTo(143);
    assertThat(written()).isEmpty();
  }
}
