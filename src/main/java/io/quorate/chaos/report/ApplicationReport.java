package io.quorate.chaos.report;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.Span;
import io.quorate.platform.html.HtmlTable;
import io.quorate.platform.html.HtmlTable.Column;
import io.quorate.platform.html.Markup;
import io.quorate.platform.html.PageStyle;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The HTML report of a failed test of an application. Each table is limited to {@link #ROWS_MAX}.
 */
public final class ApplicationReport {
  static final int ROWS_MAX = 500;

  private static final int INSTANCES_MAX = 16;
  private static final int TEXT_CHARS_MAX = 600;
  private static final int WORDS_MAX = 20;

  /** Words that may be keys, values or ids: with a letter, and a digit or a slash. */
  private static final Pattern WORD = Pattern.compile("[\\w/.@:#+-]*\\w");

  private static final Pattern IDENTIFIER = Pattern.compile("(?=.*\\p{Alpha})(?=.*[\\d/]).{3,80}");

  /** Local time, as in most logs of applications. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

  private final Markup out = new Markup();
  private final History history;
  private final Instant epoch;
  private final long end;
  private final List<Fact.Call> calls;
  private final List<Hold> holds = new ArrayList<>();

  /** The time in which an instance held a lock. */
  record Hold(Span span, String lock, String instance, long fence) {}

  private ApplicationReport(History history, Instant epoch) {
    this.history = history;
    this.epoch = epoch;
    this.end = history.facts().getLast().at();
    this.calls =
        history.of(Fact.Call.class).stream().sorted(Comparator.comparingLong(Fact::at)).toList();
    Map<String, Fact.LockUpdate> held = new HashMap<>();
    for (Fact.LockUpdate update : history.of(Fact.LockUpdate.class)) {
      Fact.LockUpdate begun =
          update.isHeld() ? held.put(update.lock(), update) : held.remove(update.lock());
      if (begun != null) {
        addHold(begun, update.at(), update.client());
      }
    }
    held.values().forEach(begun -> addHold(begun, end, ""));
    holds.sort(Comparator.comparingLong(hold -> hold.span().begin()));
  }

  private void addHold(Fact.LockUpdate begun, long until, String instance) {
    holds.add(
        new Hold(
            new Span(begun.at(), until),
            begun.lock(),
            begun.client().isEmpty() ? instance : begun.client(),
            begun.fence()));
  }

  /**
   * Returns the report.
   *
   * @param epoch the time from which the facts count
   */
  public static String page(History history, String failure, long seed, Instant epoch) {
    return new ApplicationReport(history, epoch).page(failure, seed);
  }

  private String page(String failure, long seed) {
    PageStyle.begin(out, "the test failed", "");
    out.open("header", "id", "verdict").element("h1", "the test failed", "class", "broken");
    out.element("p", ReportText.truncateWithLength(failure, TEXT_CHARS_MAX), "class", "reason");
    out.open("p")
        .text("To repeat the faults, pass ")
        .element("code", "-Dquorate.chaos.seed=" + seed)
        .close()
        .close();
    List<String> instances =
        Stream.concat(calls.stream(), history.of(Fact.Note.class).stream())
            .map(FactText::lane)
            .distinct()
            .sorted()
            .limit(INSTANCES_MAX)
            .toList();
    out.section("timeline", "Timeline");
    new InstanceLanes(history, holds, instances, end).draw(out);
    out.close();
    mentions(failure);
    lateWrites();
    table(
        "faults",
        "Faults",
        history.of(Fact.Fault.class),
        fault ->
            row(
                fault.span(),
                String.join(", ", fault.targets()),
                fault.kind()
                    + (fault.isProven() ? ": " : ", without effect: ")
                    + fault.evidence()));
    table(
        "locks",
        "Locks and elections, as the store granted them",
        holds,
        hold ->
            row(hold.span(), hold.instance(), "holds " + hold.lock() + ", fence " + hold.fence()));
    table(
        "leases",
        "Leases",
        history.of(Fact.LeaseUse.class),
        use ->
            row(
                use.span(),
                use.instance(),
                "lease %x of %d s, %s"
                    .formatted(
                        use.lease(),
                        use.ttlSeconds(),
                        use.isRevoked() ? "revoked" : "until its last renewal")));
    table("events", "Events of the test", history.of(Fact.Note.class), this::row);
    for (int i = 0; i < instances.size(); i++) {
      String instance = instances.get(i);
      table(
          "calls-" + i,
          "Calls of " + ReportText.name(instance),
          calls.stream().filter(call -> call.instance().equals(instance)).toList(),
          this::row);
    }
    out.open("script").raw(PageStyle.SCRIPT).close().line();
    return out.close().close().line().page();
  }

  /** The calls and events with the keys or ids that the failure names. */
  private void mentions(String failure) {
    Set<String> words =
        words(failure)
            .filter(IDENTIFIER.asMatchPredicate())
            .limit(WORDS_MAX)
            .collect(Collectors.toSet());
    List<? extends Fact> found =
        Stream.concat(calls.stream(), history.of(Fact.Note.class).stream())
            .filter(fact ->
                words(FactText.describe(fact))
                    .anyMatch(word ->
                        words.contains(word)
                            || words.contains(word.substring(word.lastIndexOf('/') + 1))))
            .sorted(Comparator.comparingLong(Fact::at))
            .toList();
    table("mentions", "Calls and events that the failure mentions", found, this::rowWithLocks);
  }

  private List<String> rowWithLocks(Fact fact) {
    if (!(fact instanceof Fact.Call call)
        || holds.stream().noneMatch(hold -> hold.instance().equals(call.instance()))) {
      return row(fact);
    }
    long at = call.span().end();
    List<String> locks =
        holds.stream()
            .filter(hold ->
                hold.instance().equals(call.instance())
                    && hold.span().begin() <= at
                    && at <= hold.span().end())
            .map(Hold::lock)
            .toList();
    return row(
        call.span(),
        call.instance(),
        FactText.describe(call)
            + "; it then held "
            + (locks.isEmpty() ? "no lock" : String.join(", ", locks)));
  }

  private static Stream<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group);
  }

  private void lateWrites() {
    List<Fact.Call> late =
        calls.stream().filter(call -> call.isLate() && call.request().contains("put ")).toList();
    table(
        "late",
        "Writes that arrived late",
        late,
        call -> row(call.span(), call.instance(), FactText.describe(call) + formerLocks(call)));
  }

  /**
   * Names the locks that the instance had taken before it sent the call, and lacked when the call
   * arrived, the most recent first. It may have lost them before it sent the call, without knowing.
   */
  private String formerLocks(Fact.Call call) {
    Map<String, Long> ends =
        holds.stream()
            .filter(
                hold -> hold.instance().equals(call.instance()) && hold.span().begin() <= call.at())
            .collect(Collectors.toMap(Hold::lock, hold -> hold.span().end(), Math::max));
    String former =
        ends.entrySet().stream()
            .filter(lock -> lock.getValue() < call.span().end())
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(lock -> lock.getKey() + " until " + TIME.format(epoch.plusNanos(lock.getValue())))
            .collect(Collectors.joining(", "));
    return former.isEmpty() ? "" : "; it had held " + former;
  }

  private List<String> row(Fact fact) {
    return row(
        fact.span(),
        FactText.lane(fact),
        FactText.describe(fact)
            + (fact instanceof Fact.Call call && call.isLate() ? " (late)" : ""));
  }

  private List<String> row(Span span, String who, String what) {
    String length =
        span.end() == span.begin() ? "" : ReportText.duration(span.end() - span.begin());
    return List.of(
        TIME.format(epoch.plusNanos(span.begin())),
        length,
        ReportText.name(who),
        ReportText.truncateWithLength(what, TEXT_CHARS_MAX));
  }

  private <T> void table(String id, String heading, List<T> all, Function<T, List<String>> row) {
    if (all.isEmpty()) {
      return;
    }
    out.section(id, heading);
    if (all.size() > ROWS_MAX) {
      out.note(
          "the last "
              + ROWS_MAX
              + " of "
              + ReportText.count(all.size())
              + "; history.jsonl has all");
    }
    boolean isFolded = all.size() > WORDS_MAX;
    if (isFolded) {
      out.open("details").element("summary", "show");
    }
    HtmlTable table =
        new HtmlTable(
            out,
            new Column("time", "option"),
            Column.number("took"),
            new Column("who", "option"),
            Column.text("what"));
    for (T each : all.subList(Math.max(0, all.size() - ROWS_MAX), all.size())) {
      List<String> cells = row.apply(each);
      table.cell(cells.get(0)).cell(cells.get(1)).cell(cells.get(2)).cell("mono", cells.get(3));
    }
    table.end();
    if (isFolded) {
      out.close();
    }
    out.close();
  }
}
