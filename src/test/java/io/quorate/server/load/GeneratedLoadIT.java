package io.quorate.server.load;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorate.testkit.Scale;
import io.quorate.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Under any load that a seed draws, no member exits, a light client is served, and the account of
 * the heap is close to the live heap: after a full collection, the heap has grown by no more than
 * the account and a margin, and the account is at most four times that growth, plus the margin. Up
 * to five consecutive seeds share their members, so a failure may need the earlier ones, too.
 *
 * <p>The store always has the {@link CostlyValues}. They are compacted while the clients of the
 * loads hold their memory, and each member is defragmented afterwards.
 *
 * <ul>
 *   <li>{@code load.seeds}: seeds and ranges of seeds, instead of those of {@link Seeds}
 *   <li>{@code load.only}: runs only the load with this number, to find the cause of a failure
 *   <li>{@code load.launcher}, {@code load.heap}: the launcher and the heap of the members
 *   <li>{@code load.breaker}: their heap breaker; off, since it would hide uncounted memory
 *   <li>{@code load.account}: whether the account and its release are checked
 *   <li>{@code load.margin}: the margin in MiB
 * </ul>
 */
@Tag("load")
class GeneratedLoadIT {
  private static final String SEEDS = System.getProperty("load.seeds", "");
  private static final int FULL_SEEDS = 30;
  private static final int ONLY = Integer.getInteger("load.only", -1);

  @TempDir Path folder;
  private @Nullable Trial trial;
  private long firstSeedOfTrial;
  private long lastSeed;

  @TestFactory
  Stream<DynamicTest> membersSurviveAndServe() {
    return seeds()
        .mapToObj(seed -> ONLY < 0 ? Plan.draw(seed) : Plan.draw(seed).only(ONLY))
        .map(plan -> dynamicTest("seed " + plan.seed(), () -> run(plan)));
  }

  private static LongStream seeds() {
    if (!SEEDS.isEmpty()) {
      return Stream.of(SEEDS.split(",")).flatMapToLong(Seeds::range);
    } else if (Seeds.TIMED) {
      return Seeds.fresh(1, 1);
    }
    return Scale.FULL ? LongStream.rangeClosed(1, FULL_SEEDS) : Seeds.listed("load");
  }

  private void run(Plan plan) throws Exception {
    long begin = System.nanoTime();
    boolean isNew =
        trial == null || !trial.setup.equals(plan.setup()) || plan.seed() != lastSeed + 1;
    lastSeed = plan.seed();
    if (isNew) {
      stop();
      trial = new Trial(plan.setup(), Files.createTempDirectory(folder, "cluster"));
      firstSeedOfTrial = plan.seed();
    }
    System.out.println(plan);
    try {
      String line = "load " + (isNew ? "" : firstSeedOfTrial + "-") + plan.seed();
      String summary =
          Seeds.recording(
              line,
              () -> {
                if (isNew) {
                  trial.start();
                }
                return trial.run(plan);
              });
      System.out.printf("  passed in %.1f s: %s%n", (System.nanoTime() - begin) / 1e9, summary);
    } catch (Exception | AssertionError e) {
      String report =
          "%s%n%s%nreplay with -Dload.seeds=%d; these members have run since seed %d%n%s"
              .formatted(
                  e.getMessage(), plan, plan.seed(), firstSeedOfTrial, trial.cluster.report());
      stop();
      throw new AssertionError(report, e);
    }
  }

  @AfterEach
  void stop() throws IOException {
    if (trial != null) {
      trial.close();
      trial = null;
    }
  }
}
