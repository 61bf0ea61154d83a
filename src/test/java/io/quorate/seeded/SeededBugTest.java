package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files of the seeded bugs. */
@Tag("slow")
class SeededBugTest {
  private static final Set<String> FIELDS =
      Set.of("what", "file", "members", "workload", "seeds", "found", "rings", "test", "chaos");

  private static final List<String> LINES =
      List.of("what: a", "file: io/quorate/net/grpc/A.java", "members: 3", "-  a();", "+  b();");

  private static SeededBug bug(String... more) {
    return SeededBug.parse(
        "some-name.bug", Stream.concat(LINES.stream(), Stream.of(more)).toList());
  }

  /** The rest of the build looks for few of the bugs, and would not notice outdated ones. */
  @Test
  void allCompile(@TempDir Path folder) throws IOException {
    List<SeededBug> left = new ArrayList<>(SeededBug.all());
    for (int round = 0; !left.isEmpty(); round++) {
      Map<String, SeededBug> oneOfEachClass = new TreeMap<>();
      left.forEach(bug -> oneOfEachClass.putIfAbsent(bug.changed(), bug));
      List<SeededBug> bugs = List.copyOf(oneOfEachClass.values());
      assertThat(SeededBug.compile(bugs, folder.resolve("round" + round))).isNotEmptyDirectory();
      left.removeAll(bugs);
    }
  }

  @Test
  void everyFileHasValidFields() throws IOException {
    for (SeededBug bug : SeededBug.all()) {
      assertThat(FIELDS).as(bug.name()).containsAll(bug.fields());
      assertThat(bug.what()).isNotBlank();
      assertThat(bug.members()).isBetween(1, 7);
      assertThat(bug.chaosFlags()).allMatch(flag -> flag.matches("--[a-z]+=[a-z0-9,-]+"));
      if (bug.isFor(SeededBug.Ring.SIMULATOR)) {
        assertThat(bug.firstSeed()).isLessThan(bug.lastSeed());
      }
    }
  }

  /** The chaos harness depends on timing, so it cannot be the only one to find a bug. */
  @Test
  void everyBugHasADeterministicTest() throws Exception {
    for (SeededBug bug : SeededBug.all()) {
      if (bug.isFor(SeededBug.Ring.SCRIPTS)) {
        String[] test = bug.test().split("#");
        assertThat(test).as("class and method in the test of %s", bug).hasSize(2);
        assertThat(Class.forName("io.quorate." + test[0], false, getClass().getClassLoader()))
            .as("the test of %s", bug)
            .hasDeclaredMethods(test[1]);
      } else {
        assertThat(bug.isFor(SeededBug.Ring.SIMULATOR)).as("a test finds %s", bug).isTrue();
      }
    }
  }

  @Test
  void manualCountsTheBugsThatSimulationsFind() throws IOException {
    List<SeededBug> simulated = SeededBug.foundBy(SeededBug.Ring.SIMULATOR);
    long raft = simulated.stream().filter(bug -> bug.changed().contains("/core/raft/")).count();
    long pods =
        SeededBug.foundBy(SeededBug.Ring.SCRIPTS).stream()
            .filter(bug -> bug.test().contains(".PodSimulationTest#"))
            .count();
    assertThat(Files.readString(Path.of("docs/internals/verification.md")))
        .containsIgnoringWhitespaces(
            ": %d, of which %d are in `core.raft`. `PodSimulationTest` finds %d,"
                .formatted(simulated.size(), raft, pods));
  }

  @Test
  void isForTheSimulatorUnlessItSaysOtherwise() {
    assertThat(bug().isFor(SeededBug.Ring.SIMULATOR)).isTrue();
    assertThat(bug("test: a.ATest#b").isFor(SeededBug.Ring.SIMULATOR)).isFalse();
    assertThat(bug("test: a.ATest#b").isFor(SeededBug.Ring.SCRIPTS)).isTrue();
    SeededBug others = bug("rings: scripts, harness");
    assertThat(others.isFor(SeededBug.Ring.SIMULATOR)).isFalse();
    assertThat(others.isFor(SeededBug.Ring.SCRIPTS)).isTrue();
    assertThat(others.isFor(SeededBug.Ring.HARNESS)).isTrue();
    assertThatThrownBy(() -> bug("rings: nobody").isFor(SeededBug.Ring.HARNESS))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void replacesLinesThatOccurOnce() {
    assertThat(bug().applied("{\n  a();\n}\n")).isEqualTo("{\n  b();\n}\n");
    assertThatThrownBy(() -> bug().applied("{\n  c();\n}\n")).isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> bug().applied("  a();\n  a();\n")).isInstanceOf(AssertionError.class);
  }

  @Test
  void hasTheFlagsOfItsFile() {
    assertThat(bug().chaosFlags()).isEmpty();
    assertThat(bug("chaos: --faults=compact --rate=800").chaosFlags())
        .containsExactly("--faults=compact", "--rate=800");
  }
}
