package io.quorate.tools.ctl.output;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.SlowCall;
import io.quorate.proto.own.TopResponse;
import io.quorate.tools.inspect.LoadSum;
import io.quorate.tools.inspect.LoadSum.Rate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The tables of {@code top}.
 *
 * @param members the response of each member, by its endpoint
 * @param limit the most rows of a table
 */
public record TopText(Map<String, TopResponse> members, int limit, Cells cells, Output to) {
  /** Prints all tables that have rows. */
  public void print() {
    Columns table = table("MEMBER");
    members.forEach((endpoint, top) ->
        add(
            table,
            LoadSum.of(List.of(top), TopResponse::getMethods, limit).total(),
            text(endpoint) + " (last " + Cells.millis(top.getWindowMillis()) + ")"));
    table.print();
    printSum("PREFIX", TopResponse::getPrefixes, this::prefix);
    printSum("USER", TopResponse::getUsers, Cells::name);
    printSum("HOST", TopResponse::getHosts, Cells::name);
    printSum("METHOD", TopResponse::getMethods, Cells::name);
    printSlowCalls();
  }

  /** A range of all keys, such as that of a backup, begins at the key of one zero byte. */
  private String prefix(ByteString name) {
    return name.size() == 1 && name.byteAt(0) == 0 ? "(all keys)" : cells.bytes(name);
  }

  private Columns table(String title) {
    return new Columns(to, "CALLS/S", "WRITES/S", "RECEIVED/S", "SENT/S", title);
  }

  private static void add(Columns table, Rate rate, String name) {
    table.add(
        String.format(Locale.ROOT, "%.1f", rate.calls()),
        String.format(Locale.ROOT, "%.1f", rate.writes()),
        Cells.size(Math.round(rate.received())),
        Cells.size(Math.round(rate.sent())),
        name);
  }

  private void printSum(
      String title, Function<TopResponse, LoadTable> part, Function<ByteString, String> shown) {
    LoadSum sum = LoadSum.of(members.values(), part, limit);
    boolean hasOther = sum.other().weight() > 0;
    if (sum.rows().isEmpty() && !hasOther) {
      return;
    }
    Columns table = table(title);
    for (Rate row : sum.rows()) {
      add(table, row, row.name().isEmpty() ? "(none)" : shown.apply(row.name()));
    }
    if (hasOther) {
      add(table, sum.other(), "(other)");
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
