package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.Load;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.TopResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * One table of Top, added up over members. It adds rates, since members may have counted for
 * different times.
 *
 * @param rows the heaviest rows, in descending order
 * @param other the sum of all other rows
 */
public record LoadSum(List<Rate> rows, Rate other) {
  /** The load of a prefix, user, host or method for each second. */
  public record Rate(ByteString name, double calls, double writes, double received, double sent) {
    private static final Rate ZERO = new Rate(ByteString.EMPTY, 0, 0, 0, 0);

    /** The bytes that weigh as much as a call, as in a member's own order. */
    private static final double CALL_BYTES = 1024;

    private static Rate of(Load load, TopResponse top) {
      double factor = top.getWindowMillis() == 0 ? 0 : 1000.0 / top.getWindowMillis();
      return new Rate(
          load.getName(),
          load.getCalls() * factor,
          load.getWrites() * factor,
          load.getRequestBytes() * factor,
          load.getResponseBytes() * factor);
    }

    private Rate plus(Rate more) {
      return new Rate(
          name,
          calls + more.calls,
          writes + more.writes,
          received + more.received,
          sent + more.sent);
    }

    /** Calls and bytes in one number, since either can be what loads a member. */
    public double weight() {
      return calls * CALL_BYTES + received + sent;
    }
  }

  /** Adds up the {@code table} of each member, and keeps at most {@code limit} rows. */
  public static LoadSum of(
      Collection<TopResponse> members, Function<TopResponse, LoadTable> table, int limit) {
    Map<ByteString, Rate> byName = new LinkedHashMap<>();
    Rate other = Rate.ZERO;
    for (TopResponse top : members) {
      for (Load row : table.apply(top).getRowsList()) {
        byName.merge(row.getName(), Rate.of(row, top), Rate::plus);
      }
      other = other.plus(Rate.of(table.apply(top).getOther(), top));
    }
    List<Rate> rows =
        byName.values().stream()
            .sorted(Comparator.comparingDouble(Rate::weight).reversed())
            .toList();
    return new LoadSum(
        rows.stream().limit(limit).toList(), rows.stream().skip(limit).reduce(other, Rate::plus));
  }

  /** The sum of all rows and the rest. */
  public Rate total() {
    return rows.stream().reduce(other, Rate::plus);
  }
}
