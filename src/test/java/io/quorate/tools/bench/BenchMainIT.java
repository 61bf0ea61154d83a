package io.quorate.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.junit.ClassPathProgram;
import io.quorate.platform.process.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("tools")
class BenchMainIT {
  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... args) {
    return BenchMain.execute(new PrintWriter(out), new PrintWriter(err), args);
  }

  @Test
  void measuresOneMemberAndLeavesOnlyTheResults() throws IOException {
    String program = "--program=" + ShellWords.join(ClassPathProgram.command());
    Path results = folder.resolve("results");
    int status =
        run(
            program,
            "--peers=",
            "--out=" + results,
            "--rounds=1",
            "--scale=0.001",
            "--only=put-1,list-1000");
    assertThat(err.toString()).contains("put-1: Quorate ").contains("saved as ");
    assertThat(status).isZero();
    assertThat(out.toString().lines())
        .anyMatch(line -> line.matches("\\| list-1000 \\| [0-9,.]+ \\| .* \\|"))
        .anyMatch(line -> line.startsWith("| anonymous memory afterwards"));
    assertThat(Files.readString(results.resolve("results.md"))).isEqualTo(out.toString());
    try (Stream<Path> files = Files.list(results)) {
      assertThat(files.map(each -> each.getFileName().toString())).containsExactly("results.md");
    }
  }

  @Test
  void failedCaseOfOneServerLeavesTheFiguresOfTheOther() throws IOException {
    String program = ShellWords.join(ClassPathProgram.command());
    Path results = folder.resolve("results");
    int status =
        run(
            "--program=" + program,
            "--etcd=" + program + " --max-request-bytes=100",
            "--out=" + results,
            "--rounds=1",
            "--only=young");
    String failure = "young on other Quorate failed: ";
    assertThat(err.toString()).contains("quorate bench: " + failure, "request is too large");
    assertThat(status).isOne();
    assertThat(Files.readAllLines(results.resolve("results.md")))
        .anyMatch(line -> line.matches("\\| young \\| – \\| [0-9,]+ \\| – \\| .*"))
        .anyMatch(line -> line.startsWith(failure));
  }

  private List<String> figuresOf(String... args) {
    List<String> line = new ArrayList<>(List.of(args));
    line.add("--program=" + ShellWords.join(ClassPathProgram.command()));
    line.addAll(List.of("--peers=", "--out=" + folder.resolve("results")));
    assertThat(run(line.toArray(String[]::new))).as(err::toString).isZero();
    return out.toString()
        .lines()
        .filter(each -> each.matches("\\| .* \\| [0-9,.]+ \\|"))
        .map(each -> each.split("\\|", -1)[1].strip())
        .toList();
  }

  @Test
  void measuresAMemberAtRestWithIdleClients() {
    assertThat(figuresOf("rest", "--puts=10", "--connections=3", "--watches=150", "--seconds=1"))
        .contains("start to the first answer, s", "anonymous memory at rest, MiB");
  }

  @Test
  void measuresTheLoadOfAControlPlane() {
    assertThat(
            figuresOf(
                "steady",
                "--members=1",
                "--objects=50",
                "--compressible",
                "--writes=20",
                "--windows=1",
                "--seconds=2"))
        .contains("p99 of writes, ms", "p50 of watch events, ms", "anonymous memory, MiB")
        .contains("written to disk, MiB/s");
  }

  @Test
  void measuresTheStepsOnAStore() {
    assertThat(figuresOf("large", "--keys=1200", "--value-bytes=8", "--rate=50", "--seconds=1"))
        .contains("list, s", "snapshot, p99 of writes, ms", "join, s", "restart, s", "delete, s")
        .contains("load, written to disk, MiB", "store's file, MiB");
  }

  @Test
  void measuresCatchingUpUnderUpdatesAndCompactions() {
    String line =
        "large --members=3 --keys=1200 --rate=20 --updates=20 --compact-seconds=1 --seconds=1"
            + " --absent-seconds=2 --only=count,lag,hash";
    assertThat(figuresOf(line.split(" ")))
        .contains("count, s", "lag, s", "lag, slowest write, ms", "hash, s")
        .noneMatch(name -> name.contains("failed"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--members=0 | --members is 1 to 7, not 0",
        "--rounds=x | Invalid value for option '--rounds': 'x' is not an int",
        "--scale=NaN | --scale must be positive and at most 100.0, not NaN",
        "--only=put-1,pit | --only has pit, which is not one of young, put-1,",
        "rest --seconds=0 | --seconds is 1 to 3600, not 0",
        "large --only=lost | --only has lost, which is not one of get, count, list,",
        "--unknown | Unknown option: '--unknown'",
        "--etcd=/nowhere/etcd | --etcd: Cannot run program \"/nowhere/etcd\"",
      })
  void refusesWrongFlagsInOneLine(String flag, String why) {
    assertThat(run(("--program=true --peers= " + flag).split(" "))).isEqualTo(2);
    assertThat(err.toString()).startsWith("quorate bench: " + why).hasLineCount(1);
    assertThat(out.toString()).isEmpty();
  }
}
