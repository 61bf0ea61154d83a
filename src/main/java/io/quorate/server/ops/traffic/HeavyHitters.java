package io.quorate.server.ops.traffic;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.LoadTable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The load by name in bounded memory: the algorithm Space-Saving of Metwally, Agrawal and El
 * Abbadi, with evictions in batches. A name with more than 1/256 of the weight is never lost. Its
 * tally is a lower bound, and the rest of it is in the sum of all others. Not thread-safe.
 *
 * @param <N> the type of a name; comparable, so that colliding hashes do no harm
 */
final class HeavyHitters<N extends Comparable<N>> {
  /** At this size the lighter half is evicted. */
  static final int NAMES_MAX = 512;

  /**
   * @param credit the weight that the name may have had before it got this row
   */
  private record Row(long credit, Tally tally) {
    long rank() {
      return credit + tally.weight();
    }
  }

  private final Map<N, Row> rows = new HashMap<>();
  private final Tally other = new Tally();
  private long evictedRank;

  void add(N name, Tally load) {
    Row row = rows.get(name);
    if (row == null) {
      if (rows.size() == NAMES_MAX) {
        evictLighterHalf();
      }
      row = new Row(evictedRank, new Tally());
      rows.put(name, row);
    }
    row.tally().add(load);
  }

  private void evictLighterHalf() {
    long[] ranks = rows.values().stream().mapToLong(Row::rank).toArray();
    Arrays.sort(ranks);
    evictedRank = ranks[NAMES_MAX / 2];
    for (Iterator<Row> all = rows.values().iterator(); all.hasNext(); ) {
      Row row = all.next();
      if (row.rank() <= evictedRank) {
        other.add(row.tally());
        all.remove();
      }
    }
  }

  /** The {@code limit} heaviest names in all of {@code parts}, and the rest. */
  static <N extends Comparable<N>> LoadTable table(
      List<HeavyHitters<N>> parts, int limit, Function<N, ByteString> encoded) {
    Map<N, Tally> sums = new HashMap<>();
    Tally rest = new Tally();
    for (HeavyHitters<N> part : parts) {
      rest.add(part.other);
      part.rows.forEach(
          (name, row) -> sums.computeIfAbsent(name, none -> new Tally()).add(row.tally()));
    }
    List<Map.Entry<N, Tally>> sorted =
        sums.entrySet().stream()
            .sorted(
                Map.Entry.<N, Tally>comparingByValue(
                        Comparator.comparingLong(Tally::weight).reversed())
                    .thenComparing(Map.Entry.comparingByKey()))
            .toList();
    LoadTable.Builder table = LoadTable.newBuilder();
    for (Map.Entry<N, Tally> each : sorted) {
      if (table.getRowsCount() < limit) {
        table.addRows(each.getValue().row(encoded.apply(each.getKey())));
      } else {
        rest.add(each.getValue());
      }
    }
    return table.setOther(rest.row(ByteString.EMPTY)).build();
  }
}
