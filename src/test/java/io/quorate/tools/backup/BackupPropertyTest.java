package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Scale;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every restore gives the state that was asked for, or fails. {@code -Dbackup.seeds=1-500} runs
 * other seeds of {@link BackupScenario}.
 */
@Tag("slow")
class BackupPropertyTest {
  private static final int STEPS = 36;

  /** The first seed alone finds the seeded bugs that name this test. */
  static LongStream seeds() {
    String[] range = System.getProperty("backup.seeds", "3-" + Scale.of(3, 5)).split("-", -1);
    return LongStream.rangeClosed(
        Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void restoresWhatWasAskedForOrFails(long seed, @TempDir Path temp) throws Exception {
    try (BackupScenario scenario = new BackupScenario(seed, temp)) {
      List<String> faults = scenario.run(STEPS);
      assertThat(faults).as("seed %d:%n%s%n", seed, String.join("\n", scenario.steps())).isEmpty();
    }
  }
}
