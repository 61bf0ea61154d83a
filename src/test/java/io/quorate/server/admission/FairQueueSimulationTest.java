package io.quorate.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.SeededRandom;
import io.quorate.testkit.Scale;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A server under more load than it can take, with random calls that all come from one seed. */
class FairQueueSimulationTest {
  private static final int STEPS = 20_000;
  private static final int COST_MAX = 20;
  private static final int BUDGET = 50;
  private static final int CALLS_MAX = 200;
  private static final int WAIT_MAX = 5_000;

  private record Call(List<String> flow, int cost, long sinceStep, long grantedBefore) {}

  /** The costs of the running calls. */
  private static final class Server implements Budget {
    private final List<Integer> running = new ArrayList<>();
    private long used;

    @Override
    public boolean hasRoom() {
      return used < BUDGET;
    }

    @Override
    public void take(long cost) {
      used += cost;
      running.add((int) cost);
      assertThat(used).as("occupied").isLessThan(BUDGET + COST_MAX);
    }

    void finish(SeededRandom random) {
      if (!running.isEmpty()) {
        used -= running.remove(random.nextInt(running.size()));
      }
    }
  }

  private final FairQueue<Call> queue = new FairQueue<>(new FairQueue.Bounds(CALLS_MAX, WAIT_MAX));
  private final Server server = new Server();
  private final Map<String, Long> grantedByUser = new TreeMap<>();
  private final Map<String, Integer> waitingByUser = new TreeMap<>();
  private long granted;
  private int ended;

  private void add(List<String> flow, int cost, long step) {
    queue.add(flow, cost, new Call(flow, cost, step, granted), step);
    waitingByUser.merge(flow.get(0), 1, Integer::sum);
  }

  private void end(Call call, long step) {
    ended++;
    waitingByUser.merge(call.flow().get(0), -1, Integer::sum);
    assertThat(step - call.sinceStep()).as("wait of %s", call).isLessThanOrEqualTo(WAIT_MAX);
  }

  /**
   * Two greedy users always have waiting calls, one of them from ten clients. A modest one calls
   * now and then.
   */
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Scale.of(2, 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sharesEquallyAndStarvesNobody(long seed) {
    SeededRandom random = new SeededRandom(seed);
    int added = 0;
    for (long step = 0; step < STEPS; step++) {
      while (waitingByUser.getOrDefault("one", 0) < 20) {
        add(List.of("one", "0"), 1 + random.nextInt(COST_MAX), step);
        added++;
      }
      while (waitingByUser.getOrDefault("many", 0) < 20) {
        String client = Integer.toString(random.nextInt(10));
        add(List.of("many", client), 1 + random.nextInt(COST_MAX), step);
        added++;
      }
      if (random.chance(20) && waitingByUser.getOrDefault("modest", 0) == 0) {
        add(List.of("modest", "0"), 1 + random.nextInt(COST_MAX), step);
        added++;
      }
      server.finish(random);
      for (Call call : queue.admit(server)) {
        end(call, step);
        granted += call.cost();
        grantedByUser.merge(call.flow().get(0), (long) call.cost(), Long::sum);
        if (call.flow().get(0).equals("modest")) {
          // One call of each other user may go first, and those that began in the same step.
          assertThat(granted - call.cost() - call.grantedBefore())
              .as("granted to others before %s", call)
              .isLessThanOrEqualTo(4 * COST_MAX);
        }
      }
      for (Call call : queue.shed(step)) {
        end(call, step);
      }
      assertThat(queue.size()).isLessThanOrEqualTo(CALLS_MAX);
    }
    assertThat(ended + queue.size()).isEqualTo(added);
    // The bound of start-time fair queueing: the largest call of each.
    assertThat(Math.abs(grantedByUser.get("one") - grantedByUser.get("many")))
        .as("granted %s", grantedByUser)
        .isLessThanOrEqualTo(2 * COST_MAX);
    assertThat(grantedByUser.get("modest")).isPositive();
  }

  /** Whoever offers ever more calls loses them; a neighbour within its share loses none. */
  @ParameterizedTest
  @MethodSource("seeds")
  void shedsOnlyWhoAsksForTooMuch(long seed) {
    SeededRandom random = new SeededRandom(seed);
    int shed = 0;
    for (long step = 0; step < STEPS; step++) {
      for (int i = 0; i < 3; i++) {
        add(List.of("greedy", Integer.toString(i)), 1 + random.nextInt(COST_MAX), step);
      }
      if (random.chance(100)) {
        add(List.of("modest", "0"), 1 + random.nextInt(COST_MAX), step);
      }
      server.finish(random);
      queue
          .admit(server)
          .forEach(call -> waitingByUser.merge(call.flow().get(0), -1, Integer::sum));
      for (Call call : queue.shed(step)) {
        assertThat(call.flow().get(0)).isEqualTo("greedy");
        shed++;
      }
    }
    assertThat(shed).isGreaterThan(STEPS);
  }
}
