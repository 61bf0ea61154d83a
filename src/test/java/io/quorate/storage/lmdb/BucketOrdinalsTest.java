package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketOrdinalsTest implements BucketOrdinals.Buckets {
  private static final int BUCKETS = 10_000;

  private final TreeMap<Long, Integer> buckets = new TreeMap<>();
  private final long[] ordinalOf = new long[2 * BUCKETS];
  private long moves;

  @Override
  public long after(long ordinal) {
    return Objects.requireNonNullElse(buckets.higherKey(ordinal), BucketOrdinals.END);
  }

  @Override
  public void move(long from, long to) {
    moves++;
    put(to, buckets.remove(from));
  }

  private void put(long ordinal, int bucket) {
    assertThat(ordinal).isBetween(0L, BucketOrdinals.END - 1);
    assertThat(buckets.put(ordinal, bucket)).isNull();
    ordinalOf[bucket] = ordinal;
  }

  @ParameterizedTest
  @CsvSource({"1099511627776, true", "1099511627776, false", "9223372036854775806, true"})
  void insertionsAtOnePlaceKeepTheOrderAndMoveFewBuckets(long first, boolean ascending) {
    put(first, 0);
    List<Integer> expected = new ArrayList<>(List.of(0));
    for (int i = 1; i < 2 * BUCKETS; i++) {
      // The first half is appended, the second goes between its first two buckets.
      int before = i == BUCKETS || (i > BUCKETS && !ascending) ? 0 : i - 1;
      put(BucketOrdinals.freeAfter(this, ordinalOf[before]), i);
      expected.add(i < BUCKETS ? i : before == 0 ? 1 : i - BUCKETS + 1, i);
    }
    assertThat(List.copyOf(buckets.values())).isEqualTo(expected);
    assertThat(moves).isLessThan(20L * buckets.size());
  }
}
