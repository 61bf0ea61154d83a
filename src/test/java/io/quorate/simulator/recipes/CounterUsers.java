package io.quorate.simulator.recipes;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.Counter;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Increments one counter through instances that last, and through many that write once. */
final class CounterUsers implements Users {
  private static final String NAME = Scene.ROOT + "counter";
  private static final int REQUESTS_MAX = 4;

  /** How many instances the counter remembers. */
  private static final int WRITERS_MAX = 64;

  private final Scene scene;
  private final Map<Program, Counter> counters = new HashMap<>();
  private final Set<Long> results = new HashSet<>();
  private int newcomers;

  /** The increments that have neither counted nor failed for certain. */
  private int open;

  CounterUsers(Scene scene) {
    this.scene = scene;
    this.newcomers = scene.oneOf(0, WRITERS_MAX + 10);
  }

  @Override
  public void act(Program program) {
    if (program.pending.stream().filter("increment"::equals).count() < REQUESTS_MAX) {
      increment(program);
    }
  }

  private void increment(Program program) {
    Counter counter =
        newcomers-- > 0 || scene.random.chance(300)
            ? Counter.of(program.client, NAME)
            : counters.computeIfAbsent(program, _ -> Counter.of(program.client, NAME));
    long writesBefore = writes();
    open++;
    program.expect(
        "increment",
        counter.increment(),
        (result, failure) -> {
          if (failure instanceof ClientException.Ambiguous) {
            scene.check(
                !program.isRunning() || writes() - writesBefore >= WRITERS_MAX,
                "an increment is ambiguous after %d other writes",
                writes() - writesBefore);
            return;
          }
          open--;
          scene.check(failure != null || results.add(result), "two increments return %d", result);
          if (failure == null && newcomers > 0 && program.isRunning()) {
            increment(program);
          }
        });
  }

  private Optional<MvccKeyValue> stored() {
    return scene.model.history().pair(Bytes.utf8(NAME), scene.model.revision());
  }

  private long writes() {
    return stored().map(MvccKeyValue::version).orElse(0L);
  }

  @Override
  public void verify() {
    long value = stored().map(kv -> Long.parseLong(kv.value().bytes().utf8())).orElse(0L);
    scene.check(
        value <= results.size() + open && results.stream().allMatch(it -> it > 0 && it <= value),
        "the counter is %d after %d increments and %d that may count",
        value,
        results.size(),
        open);
  }
}
