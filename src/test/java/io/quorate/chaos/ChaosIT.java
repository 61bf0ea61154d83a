package io.quorate.chaos;

import static io.quorate.chaos.check.Completeness.OPERATIONS_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.platform.process.ShellWords;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Short runs of the chaos harness against real members, with some of the faults that {@code
 * bin/quorate chaos run} injects.
 *
 * <p>Each fault occurs at least once. {@code -Dchaos.seconds=900} sets a longer duration, {@code
 * -Dchaos.seed} the seed.
 */
@Tag("chaos")
class ChaosIT {
  private static final int SECONDS = 1;
  private static final int KILLS = 5;
  private static final String FAULTS = "--faults=kill-leader,pause-leader,one-way,power-cut";

  /**
   * A paused leader of etcd revokes leases that its successor renews: see docs/develop/chaos.md.
   */
  private static final String FAULTS_OF_ETCD = "--faults=kill-leader,one-way,power-cut";

  @TempDir Path folder;

  private int run(List<String> program, String... more) {
    return run(1, program, more);
  }

  private int run(int rounds, List<String> program, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "run",
                "--program=" + ShellWords.join(program),
                "--time=" + Servers.intProperty("chaos.seconds", SECONDS) + "s",
                "--rounds=" + rounds,
                "--seed=" + Servers.intProperty("chaos.seed", 1),
                "--out=" + folder.resolve("run")));
    arguments.addAll(List.of(more));
    return ChaosMain.execute(arguments.toArray(String[]::new));
  }

  private Path file(String name) {
    return folder.resolve("run").resolve(name);
  }

  private History history() throws IOException {
    return HistoryFile.read(file("history.jsonl"));
  }

  /** The end of the history, which says why a run was inconclusive. */
  private String why() throws IOException {
    return history().of(Fact.End.class).toString();
  }

  @Test
  void quorateKeepsItsGuarantees() throws IOException {
    int status = run(Servers.underTest(), FAULTS);
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
    assertThat(Files.readString(file("report.html")))
        .contains("every guarantee held")
        .contains("no more holders than each of them accepts")
        .contains("a holder learns that its key is gone")
        .contains("a lost key comes back")
        .contains("gains and losses alternate");
    assertThat(history().of(Fact.LockUpdate.class))
        .extracting(Fact.LockUpdate::lock)
        .contains("lock/0", "semaphore/0", "rwlock/0", "latch/0");
    assertThat(history().of(Fact.Fault.class)).isNotEmpty();
    assertThat(ChaosMain.execute("check", file("history.jsonl").toString()))
        .isEqualTo(ChaosMain.HELD);
  }

  @Test
  void soleMemberLosesNothingWhenItIsKilled() throws IOException {
    int status = run(KILLS, Servers.underTest(), "--members=1", "--faults=kill-leader,compact");
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
    assertThat(history().of(Fact.Fault.class)).hasSizeGreaterThanOrEqualTo(2 * KILLS);
  }

  @Test
  void quorateAnswersGeneratedRequestsAsTheModel() throws IOException {
    String faults = "--faults=kill-leader,pause-leader,compact,snapshot";
    int status = run(Servers.underTest(), faults, "--workloads=grammar");
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
    assertThat(Files.readString(file("report.html")))
        .contains("every answer is that of the model")
        .contains("no call passes without a login")
        .contains("no healthy member enters quarantine");
  }

  @Test
  void etcdKeepsItsGuarantees() throws IOException {
    int status = run(Servers.etcd(), FAULTS_OF_ETCD);
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
  }

  @Test
  void runsUntilEnoughOperationsHaveCompleted() throws IOException {
    String[] slow = {"--members=1", "--faults=compact", "--workloads=register", "--rate=5"};
    int status = run(Servers.underTest(), slow);
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
    assertThat(history().of(Fact.Operation.class)).hasSizeLessThan(2 * OPERATIONS_MIN);
  }

  @Test
  void compactsAStoreWithFewRevisions() throws IOException {
    String[] slow = {"--members=1", "--faults=compact", "--workloads=register", "--rate=20"};
    int status = run(Servers.underTest(), slow);
    assertThat(status).as(why()).isEqualTo(ChaosMain.HELD);
    assertThat(history().of(Fact.Hash.class))
        .isNotEmpty()
        .allSatisfy(hash -> assertThat(hash.compacted()).isPositive());
  }

  @Test
  void isInconclusiveIfTheProgramIsNoMember() {
    assertThat(run(List.of("/bin/echo"))).isEqualTo(ChaosMain.INCONCLUSIVE);
    assertThat(run(List.of("/no/such/program"))).isEqualTo(ChaosMain.INCONCLUSIVE);
  }
}
