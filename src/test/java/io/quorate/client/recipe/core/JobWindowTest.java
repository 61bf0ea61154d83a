package io.quorate.client.recipe.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeResult;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains generated backlogs through a window, against a sorted set in place of the store. */
class JobWindowTest {
  private static final Interval JOBS = new JobKeys("q").jobs();

  private final NavigableSet<Bytes> store = new TreeSet<>();

  /** The keys that a member would have visited to answer the reads. */
  private long counted;

  private RangeResult read(Interval keys) {
    SortedSet<Bytes> found = store.subSet(keys.key(), keys.end());
    int count = found.size();
    counted += count;
    List<KeyValue> kvs = found.stream().limit(JobWindow.PAGE).map(JobWindowTest::kv).toList();
    return new RangeResult(1, kvs, count, count > kvs.size());
  }

  private static KeyValue kv(Bytes key) {
    return new KeyValue(key, Bytes.EMPTY, 1, 1, 1, 0);
  }

  private void change(JobWindow window, Change.Kind kind, Bytes key) {
    var _ = kind == Change.Kind.PUT ? store.add(key) : store.remove(key);
    window.apply(new Change(kind, kv(key), Optional.empty()));
  }

  private static Bytes job(long position) {
    return JobKeys.in(JOBS, JobKeys.digits(position) + "-p");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void alwaysHoldsTheFirstKeys(long seed) {
    Random random = new Random(seed);
    long last = 0;
    store.add(JobKeys.in(JOBS, "foreign"));
    JobWindow.Extent extent = new JobWindow.Extent();
    JobWindow window = new JobWindow(JOBS, extent);
    Optional<RangeResult> page = Optional.empty();
    for (int step = 0; step < 8_000; step++) {
      int draw = random.nextInt(1_000);
      if (draw < 2) {
        window = new JobWindow(JOBS, extent);
        page = Optional.empty();
      } else if (draw < 4) {
        last += 1L << random.nextInt(40);
        for (int burst = random.nextInt(2_000); burst > 0; burst--) {
          change(window, Change.Kind.PUT, job(last += 1 + random.nextInt(100)));
        }
      } else if (draw < 100) {
        change(window, Change.Kind.PUT, job(random.nextLong(last + 1)));
      } else if (draw < 300 && page.isPresent()) {
        window.add(page.get());
        page = Optional.empty();
      } else if (!store.isEmpty()) {
        change(window, Change.Kind.DELETE, store.first());
      }
      Optional<Interval> wanted = window.fit(3);
      page = wanted.isPresent() ? wanted.map(this::read) : page;
      assertThat(List.copyOf(window.keys))
          .isEqualTo(store.stream().limit(window.keys.size()).toList());
      if (page.isEmpty()) {
        assertThat(window.keys.size()).isBetween(Math.min(3, store.size()), 6 * JobWindow.PAGE);
      }
    }
  }

  @Test
  void countsASteadyBacklogOnlyOnceEvenIfItsConsumersComeAndGo() {
    int jobs = 30_000;
    Random random = new Random(1);
    LongStream.range(0, jobs).forEach(i -> store.add(job(1_000 * i + random.nextInt(1_000))));
    JobWindow.Extent extent = new JobWindow.Extent();
    while (!store.isEmpty()) {
      JobWindow window = new JobWindow(JOBS, extent);
      for (int i = 0; i < 500 && !store.isEmpty(); i++) {
        for (var page = window.fit(1); page.isPresent(); page = window.fit(1)) {
          window.add(read(page.get()));
        }
        change(window, Change.Kind.DELETE, window.keys.first());
      }
    }
    assertThat(counted).isLessThan(4L * jobs);
  }
}
