package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorate.base.WaitLimit;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.server.load.Load.Transport;
import io.quorate.testkit.Scale;
import io.quorate.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * At any size and count, an answer is whole and equals the model's, or is a documented refusal. No
 * member exits, and the small calls of a neighbor succeed throughout.
 *
 * <ul>
 *   <li>{@code sweep.seeds}: seeds and ranges of seeds, instead of those of {@link Seeds}
 *   <li>{@code sweep.only}: runs only the case with this number
 * </ul>
 */
@Tag("load")
class SizeSweepIT {
  private static final String SEEDS = System.getProperty("sweep.seeds", "");
  private static final int ONLY = Integer.getInteger("sweep.only", -1);
  private static final int FULL_SEEDS = 16;
  private static final int CASES_PER_SEED = 12;
  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(40);

  /** A slow client waits for so many rounds of its neighbors, so no verdict depends on time. */
  private static final int PAUSE_ROUNDS = 5;

  @TempDir Path folder;
  private final Map<Capacity, Bounds> bounds = new EnumMap<>(Capacity.class);
  private final AtomicInteger rounds = new AtomicInteger();

  @Test
  void deletionsBetweenAnyTwoBoundsReachTheirWatches() throws Exception {
    long seed = seeds().findFirst().orElseThrow();
    List<Sweep> cases = Sweep.betweenBounds(new Dice(seed), boundsOf(Capacity.DEFAULT));
    run(seed, new Plan.Setup(1, false, false), Capacity.DEFAULT, List.of(), cases);
  }

  @Test
  void aLargeTransactionReachesJsonWatches() throws Exception {
    List<Sweep> cases =
        List.of(Sweep.ofVitastor(Transport.WEB_SOCKET), Sweep.ofVitastor(Transport.HTTP1));
    run(0, new Plan.Setup(1, false, false), Capacity.RAISED, List.of(), cases);
  }

  @TestFactory
  Stream<DynamicTest> answersAreWholeAtEverySize() {
    return seeds().mapToObj(seed -> dynamicTest("seed " + seed, () -> run(seed)));
  }

  private static LongStream seeds() {
    if (!SEEDS.isEmpty()) {
      return Stream.of(SEEDS.split(",")).flatMapToLong(Seeds::range);
    } else if (Seeds.TIMED) {
      return Seeds.fresh(1, 1);
    }
    return Scale.FULL ? LongStream.rangeClosed(1, FULL_SEEDS) : Seeds.listed("sweep");
  }

  private Bounds boundsOf(Capacity capacity) throws IOException, InterruptedException {
    if (!bounds.containsKey(capacity)) {
      bounds.put(capacity, Bounds.of(capacity));
    }
    return bounds.get(capacity);
  }

  /** Capacities and cluster sizes take turns, so that a range of seeds has them all. */
  private void run(long seed) throws Exception {
    Dice dice = new Dice(seed);
    Capacity capacity = Capacity.values()[Math.floorMod(seed, Capacity.values().length)];
    Plan.Setup setup = new Plan.Setup(seed % 3 == 1 ? 3 : 1, false, dice.percent(25));
    List<String> flags = dice.percent(25) ? List.of("--admission-control") : List.of();
    List<Sweep> cases = new ArrayList<>();
    for (int i = 0; i < CASES_PER_SEED; i++) {
      cases.add(Sweep.draw(dice, capacity, boundsOf(capacity)));
    }
    Seeds.recording("sweep " + seed, () -> run(seed, setup, capacity, flags, cases));
  }

  private int run(
      long seed, Plan.Setup setup, Capacity capacity, List<String> more, List<Sweep> cases)
      throws Exception {
    List<String> flags = Stream.concat(capacity.flags().stream(), more.stream()).toList();
    String title = "seed %d: %s, %s, %s".formatted(seed, capacity, setup, more);
    System.out.println(title);
    List<LightClient> neighbors = new ArrayList<>();
    try (Cluster cluster =
        new Cluster(
            setup, capacity.heapMib + "m", flags, Files.createTempDirectory(folder, "cluster"))) {
      cluster.start();
      for (Member member : cluster.members) {
        neighbors.add(new LightClient(member, ""));
      }
      for (int i = 0; i < cases.size(); i++) {
        try {
          if (ONLY < 0 || ONLY == i) {
            System.out.println("  " + i + ": " + run(cases.get(i), capacity, cluster, neighbors));
          }
        } catch (Exception | AssertionError e) {
          throw new AssertionError(
              "%s%n%s%n%s%nreplay with -Dsweep.seeds=%d -Dsweep.only=%d%n%s"
                  .formatted(e.getMessage(), title, cases.get(i), seed, i, cluster.report()),
              e);
        }
      }
    } finally {
      neighbors.forEach(LightClient::close);
    }
    return cases.size();
  }

  /** Runs a case beside the neighbors, and returns a summary. */
  private String run(Sweep sweep, Capacity capacity, Cluster cluster, List<LightClient> neighbors)
      throws Exception {
    long begin = System.nanoTime();
    try (Caller operator = new Caller(cluster.members.get(0), "")) {
      long revision =
          RangeResponse.parseFrom(operator.call("Range", "key: 'a'")).getHeader().getRevision();
      SweepRun run = new SweepRun(sweep, capacity, cluster.members, revision, this::pause);
      CompletableFuture<Long> last = Daemons.call("sweep", run::run);
      try {
        await("the end of the case")
            .atMost(WaitLimit.MAX.multipliedBy(3))
            .pollInSameThread()
            .pollInterval(BETWEEN_ROUNDS)
            .until(() -> serve(neighbors) && last.isDone());
        operator.call("Compact", "revision: " + last.get());
      } catch (Exception e) {
        throw new AssertionError("in " + run.step() + ": " + e, e);
      }
      for (LightClient neighbor : neighbors) {
        neighbor.round();
      }
      for (Member member : cluster.members) {
        assertThat(member.metrics().sum("quorate_internal_errors_total"))
            .as("internal errors")
            .isZero();
      }
      return "%s, %s, %d watches: %.1f s %s"
          .formatted(
              sweep.varies(),
              sweep.data(),
              sweep.live().count(),
              (System.nanoTime() - begin) / 1e9,
              run.refusals);
    }
  }

  private boolean serve(List<LightClient> neighbors) throws IOException {
    for (LightClient neighbor : neighbors) {
      neighbor.roundWithoutRevision();
    }
    return rounds.incrementAndGet() > 0;
  }

  private void pause() {
    int end = rounds.get() + PAUSE_ROUNDS;
    Caller.until("the neighbors' rounds", () -> rounds.get() >= end);
  }
}
