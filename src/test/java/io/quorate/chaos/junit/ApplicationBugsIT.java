package io.quorate.chaos.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.platform.process.ShellWords;
import io.quorate.testkit.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/** The default faults expose typical bugs of applications, and spare their corrected versions. */
@Tag("chaos")
class ApplicationBugsIT {
  /** As many as the example in the manual waits for. */
  private static final int FEW_FAULTS = 3;

  private static final Queue<String> FAILED = new ConcurrentLinkedQueue<>();
  private static volatile int faults;

  /** The applications share a cluster, but neither clients nor keys. */
  @ChaosTest
  static class AllApplications {
    @Test
    void run(Chaos chaos) throws Exception {
      List<SampleApplication> applications = SampleApplication.all(chaos.endpoints());
      try {
        applications.forEach(SampleApplication::start);
        chaos.awaitFaults(faults, Duration.ofMinutes(8));
        chaos.rest();
        for (SampleApplication each : applications) {
          if (!each.stopAndVerify()) {
            FAILED.add(each.name);
          }
        }
      } finally {
        applications.forEach(SampleApplication::close);
      }
    }
  }

  @Test
  void shortTestFindsEachBug() {
    assertFindsExactlyTheBugs(1, FEW_FAULTS);
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "3, 3", "4, 3", "5, 13"})
  @Timeout(600)
  void otherSeedsAndAWholeRoundFindEachBug(int seed, int count) {
    assertFindsExactlyTheBugs(seed, count);
  }

  private static void assertFindsExactlyTheBugs(int seed, int count) {
    FAILED.clear();
    faults = count;
    var results =
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(AllApplications.class))
            .configurationParameter(ChaosExtension.PROGRAM, ShellWords.join(Servers.underTest()))
            .configurationParameter(ChaosExtension.SEED, "" + seed)
            .execute()
            .testEvents()
            .finished()
            .map(event -> event.getRequiredPayload(TestExecutionResult.class));
    assertThat(results).containsExactly(TestExecutionResult.successful());
    assertThat(FAILED).containsExactly("faulty-Leader", "faulty-Orders", "faulty-Mirror");
  }
}
