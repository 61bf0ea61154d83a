package io.quorate.compat;

import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.testkit.Scale;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A whole member in this JVM answers generated requests as the model does.
 *
 * <p>{@code -Dcompat.seeds=100} sets the number of seeds, {@code -Dcompat.seed=7} the first one,
 * {@code -Dcompat.requests} the number of requests for each.
 */
@Tag("slow")
class GeneratedRequestsTest {
  private static final int RESTARTS = 2;

  @TempDir Path folder;

  static LongStream seeds() {
    // Seed 7 fills the store, and seed 10 compacts a key that one transaction has written twice.
    if (!Scale.FULL
        && System.getProperty("compat.seed") == null
        && System.getProperty("compat.seeds") == null) {
      return LongStream.of(7, 10);
    }
    int first = Servers.intProperty("compat.seed", 7);
    return LongStream.range(first, first + Servers.intProperty("compat.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void memberAnswersAsTheModel(long seed) throws Exception {
    int requests = Servers.intProperty("compat.requests", 1200);
    try (InProcessServer member = new InProcessServer(folder, List.of())) {
      ModelCheck.run(
          new ModelCheck.Plan(seed, requests, RESTARTS, false), member, ResultComparison.EXACT);
    }
  }
}
