package io.quorate.tools.ctl.output;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.Load;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.SlowCall;
import io.quorate.proto.own.TopResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The tables of {@code top}. They add up rates, since members may have counted for different times.
 *
 * @param members the response of each member, by its endpoint
 * @param limit the most rows of a table
 */
public record TopText(Map<String, TopResponse> members, int limit, Cells cells, Output to) {
  /** A load for each second. */
  private record Rate(double calls, double writes, double received, double sent) {
    static final Rate ZERO = new Rate(0, 0, 0, 0);

    static Rate of(Load load, TopResponse top) {
      double factor = top.getWindowMillis() == 0 ? 0 : 1000.0 / top.getWindowMillis();
      return new Rate(
          load.getCalls() * factor,
          load.getWrites() * factor,
          load.getRequestBytes() * factor,
          load.getResponseBytes() * factor);
    }

    Rate plus(Rate other) {
      return new Rate(
          calls + other.calls, writes + other.writes, received + other.received, sent + other.sent);
    }

    void addTo(Columns table, String name) {
      table.add(
          String.format(Locale.ROOT, "%.1f", calls),
          String.format(Locale.ROOT, "%.1f", writes),
          Cells.size(Math.round(received)),
          Cells.size(Math.round(sent)),
          name);
    }
  }

  /** Prints all tables that have rows. */
  public void print() {
    Columns table = table("MEMBER");
    members.forEach(
        (endpoint, top) ->
            top.getMethods().getRowsList().stream()
                .map(row -> Rate.of(row, top))
                .reduce(Rate.of(top.getMethods().getOther(), top), Rate::plus)
                .addTo(
                    table, text(endpoint) + " (last " + Cells.millis(top.getWindowMillis()) + ")"));
    table.print();
    printSum("PREFIX", TopResponse::getPrefixes, cells::bytes);
    printSum("USER", TopResponse::getUsers, Cells::name);
    printSum("HOST", TopResponse::getHosts, Cells::name);
    printSum("METHOD", TopResponse::getMethods, Cells::name);
    printSlowCalls();
  }

  private Columns table(String title) {
    return new Columns(to, "CALLS/S", "WRITES/S", "RECEIVED/S", "SENT/S", title);
  }

  private void printSum(
      String title, Function<TopResponse, LoadTable> part, Function<ByteString, String> shown) {
    Map<ByteString, Rate> sums = new LinkedHashMap<>();
    Rate other = Rate.ZERO;
    for (TopResponse top : members.values()) {
      for (Load row : part.apply(top).getRowsList()) {
        sums.merge(row.getName(), Rate.of(row, top), Rate::plus);
      }
      other = other.plus(Rate.of(part.apply(top).getOther(), top));
    }
    if (sums.isEmpty() && other.equals(Rate.ZERO)) {
      return;
    }
    Comparator<Rate> order =
        Comparator.comparingDouble(Rate::calls)
            .thenComparingDouble(rate -> rate.received + rate.sent);
    List<Map.Entry<ByteString, Rate>> rows =
        sums.entrySet().stream().sorted(Map.Entry.comparingByValue(order.reversed())).toList();
    Columns table = table(title);
    for (int i = 0; i < rows.size(); i++) {
      ByteString name = rows.get(i).getKey();
      if (i < limit) {
        rows.get(i).getValue().addTo(table, name.isEmpty() ? "(none)" : shown.apply(name));
      } else {
        other = other.plus(rows.get(i).getValue());
      }
    }
    if (!other.equals(Rate.ZERO)) {
      other.addTo(table, "(other)");
    }
    to.line("");
    table.print();
  }

  private void printSlowCalls() {
    List<SlowCall> newest =
        members.values().stream()
            .flatMap(top -> top.getSlowCallsList().stream())
            .sorted(Comparator.comparingLong(SlowCall::getStartUnixMillis).reversed())
            .limit(limit)
            .toList();
    if (newest.isEmpty()) {
      return;
    }
    Columns table =
        new Columns(
            to, "SLOW CALL AT", "TOOK", "SLOWEST STAGE", "STATUS", "USER", "HOST", "METHOD", "KEY");
    for (SlowCall call : newest) {
      String key = call.getKey().isEmpty() ? Cells.NONE : cells.bytes(call.getKey());
      table.add(
          Instant.ofEpochMilli(call.getStartUnixMillis())
              .truncatedTo(ChronoUnit.SECONDS)
              .toString(),
          Cells.millis(call.getDurationMicros() / 1000),
          text(call.getStage()) + " " + Cells.millis(call.getStageMicros() / 1000),
          text(call.getStatus()),
          text(call.getUser()),
          text(call.getHost()),
          text(call.getMethod().substring(call.getMethod().lastIndexOf('/') + 1)),
          call.getRangeEnd().isEmpty() ? key : key + " to " + cells.bytes(call.getRangeEnd()));
    }
    to.line("");
    table.print();
  }

  private static String text(String name) {
    return name.isEmpty() ? Cells.NONE : Cells.name(ByteString.copyFromUtf8(name));
  }
}
