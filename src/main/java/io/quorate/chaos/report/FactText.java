package io.quorate.chaos.report;

import io.quorate.base.SafeText;
import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Describes a fact in one line, such as {@code put k0=c3-17 → rev 42}. */
final class FactText {
  /** The most characters of a key, a value or an error. */
  static final int TEXT_CHARS_MAX = 48;

  /** The most rows, events or steps in the text. The number of the others follows. */
  static final int ITEMS_MAX = 6;

  private FactText() {}

  /** Describes a fact without its time and its client. */
  static String describe(Fact fact) {
    return switch (fact) {
      case Fact.Operation operation -> asked(operation) + " → " + answered(operation);
      case Fact.WatchOpened opened -> {
        String from = opened.from() == 0 ? "now" : "rev " + opened.from();
        yield "watch " + truncated(opened.prefix()) + "* from " + from;
      }
      case Fact.WatchMessage message -> {
        String events = message.events().isEmpty() ? "bookmark" : events(message.events());
        yield "rev " + message.revision() + ": " + events;
      }
      case Fact.WatchEnded ended -> {
        String compacted = ended.compacted() == 0 ? "" : ", compacted at rev " + ended.compacted();
        yield "watch ended: " + truncated(ended.why()) + compacted;
      }
      case Fact.LeaseUpdate lease -> lease(lease);
      case Fact.LockUpdate lock ->
          (lock.isHeld() ? "holds " : "gives up ")
              + truncated(lock.lock())
              + ", fence "
              + lock.fence();
      case Fact.LockShared shared -> {
        int most = shared.holdersMax();
        String how = most == Integer.MAX_VALUE ? "as a reader" : "with " + most + " permits";
        yield "shares " + truncated(shared.lock()) + " " + how + ", fence " + shared.fence();
      }
      case Fact.Eviction eviction -> {
        String what = eviction.isDone() ? "was evicted from " : "is about to be evicted from ";
        yield what + truncated(eviction.lock()) + ", fence " + eviction.fence();
      }
      case Fact.Presence presence -> {
        String what = presence.isWanted() ? "keeps " : "has closed ";
        yield what + truncated(presence.prefix()) + "* = " + truncated(presence.value());
      }
      case Fact.Increment increment ->
          "increment → "
              + (increment.outcome() == OperationOutcome.DONE
                  ? increment.value()
                  : increment.outcome());
      case Fact.Offer offer -> "offers job " + truncated(offer.job());
      case Fact.Call call -> call.request() + " → " + call.result();
      case Fact.LeaseUse use -> "holds lease " + Long.toHexString(use.lease());
      case Fact.Note note -> note.text();
      case Fact.Fault fault -> fault(fault);
      case Fact.Leader leader -> {
        String who = leader.leader().isEmpty() ? "nobody" : truncated(leader.leader());
        yield "takes " + who + " for the leader of term " + leader.term();
      }
      case Fact.Hash hash ->
          String.format(
              Locale.ROOT,
              "hash %08x at rev %d, compacted at rev %d",
              hash.hash(),
              hash.revision(),
              hash.compacted());
      case Fact.State state -> "at the end, rev " + state.revision() + ": " + rows(state.rows());
      case Fact.Checked checked ->
          checked.violation().isEmpty()
              ? "checked: " + truncated(checked.promise())
              : truncated(checked.violation());
      case Fact.LogRead read ->
          read.quarantine().isEmpty() ? "logs no quarantine" : truncated(read.quarantine());
      case Fact.ErrorLogged error -> truncated(error.line());
      case Fact.Run run -> "run against " + truncated(run.target());
      case Fact.End end ->
          end.isComplete() ? "the end" : "the end, not complete: " + truncated(end.why());
    };
  }

  private static String lease(Fact.LeaseUpdate lease) {
    String ttl = lease.ttlNanos() == 0 ? "" : " for " + ReportText.duration(lease.ttlNanos());
    String what = lease.what().name().toLowerCase(Locale.ROOT);
    String id = Long.toHexString(lease.lease());
    return "lease " + id + " " + what + ttl + ", key " + truncated(lease.key());
  }

  private static String fault(Fact.Fault fault) {
    String targets = truncated(String.join(", ", fault.targets()));
    String proof = fault.isProven() ? "proven: " : "not proven: ";
    return truncated(fault.kind()) + " at " + targets + "; " + proof + truncated(fault.evidence());
  }

  /** Returns the client, watcher or member of a fact, which is its lane in the diagram. */
  static String lane(Fact fact) {
    return switch (fact) {
      case Fact.Operation operation -> operation.client();
      case Fact.WatchOpened opened -> opened.watcher();
      case Fact.WatchMessage message -> message.watcher();
      case Fact.WatchEnded ended -> ended.watcher();
      case Fact.LeaseUpdate lease -> "holder of lease " + Long.toHexString(lease.lease());
      case Fact.LockUpdate lock -> lock.client();
      case Fact.LockShared shared -> shared.client();
      case Fact.Eviction eviction -> eviction.client();
      case Fact.Presence presence -> presence.client();
      case Fact.Leader leader -> leader.member();
      case Fact.Hash hash -> hash.member();
      case Fact.State state -> state.member();
      case Fact.Checked checked -> checked.member();
      case Fact.LogRead read -> read.member();
      case Fact.ErrorLogged error -> error.member();
      case Fact.Increment increment -> increment.client();
      case Fact.Offer offer -> offer.client();
      case Fact.Call call -> call.instance();
      case Fact.LeaseUse use -> use.instance();
      case Fact.Note note -> note.instance();
      case Fact.Fault _ -> "faults";
      case Fact.Run _, Fact.End _ -> "run";
    };
  }

  private static String asked(Fact.Operation operation) {
    StringJoiner asked = new StringJoiner("; ");
    if (!operation.request().compares().isEmpty()) {
      StringJoiner compares = new StringJoiner(" and ", "if ", "");
      first(operation.request().compares()).forEach(each -> compares.add(compare(each)));
      asked.add(compares.toString() + more(operation.request().compares()));
    }
    steps(operation.request().success()).forEach(asked::add);
    if (!operation.request().failure().isEmpty()) {
      asked.add("else");
      steps(operation.request().failure()).forEach(asked::add);
    }
    return asked + (operation.request().serializable() ? " (serializable)" : "");
  }

  private static String compare(Comparison compare) {
    String field =
        switch (compare.field()) {
          case VALUE -> "value";
          case VERSION -> "version";
          case CREATE -> "create";
          case MOD -> "mod";
        };
    return field + "(" + truncated(compare.key()) + ")=" + truncated(compare.expected());
  }

  private static List<String> steps(List<Step> steps) {
    List<String> parts = new ArrayList<>();
    for (Step step : first(steps)) {
      parts.add(step(step));
    }
    if (steps.size() > ITEMS_MAX) {
      parts.add(more(steps));
    }
    return parts;
  }

  private static String step(Step step) {
    return switch (step) {
      case Step.Read read -> "get " + truncated(read.key());
      case Step.Range range -> "get " + truncated(range.prefix()) + "*";
      case Step.Write write -> {
        String lease = write.lease() == 0 ? "" : " lease " + Long.toHexString(write.lease());
        yield "put " + truncated(write.key()) + "=" + truncated(write.value()) + lease;
      }
      case Step.Delete delete -> "del " + truncated(delete.key());
      case Step.Generated call -> truncated(call.method());
    };
  }

  private static String answered(Fact.Operation operation) {
    if (operation.reply().isEmpty()) {
      String error = operation.error().isEmpty() ? "" : ": " + truncated(operation.error());
      return operation.outcome().name().toLowerCase(Locale.ROOT) + error;
    }
    Reply reply = operation.reply().get();
    StringJoiner answered = new StringJoiner("; ");
    if (!operation.request().compares().isEmpty()) {
      answered.add(reply.succeeded() ? "held" : "not held");
    }
    List<Step> steps = operation.stepsDone();
    for (int i = 0; i < Math.min(ITEMS_MAX, Math.min(steps.size(), reply.results().size())); i++) {
      Reply.Result result = reply.results().get(i);
      if (steps.get(i) instanceof Step.Read || steps.get(i) instanceof Step.Range) {
        answered.add(rows(result.rows()));
      } else if (steps.get(i) instanceof Step.Delete) {
        answered.add(result.count() + " removed");
      }
    }
    return answered.add("rev " + reply.revision()).toString();
  }

  private static String rows(List<KeyState> rows) {
    if (rows.isEmpty()) {
      return "nothing";
    }
    StringJoiner parts = new StringJoiner(", ");
    for (KeyState each : first(rows)) {
      parts.add(truncated(each.key()) + "=" + truncated(each.value()) + " @" + each.modRevision());
    }
    return parts + more(rows);
  }

  private static String events(List<Fact.Event> events) {
    StringJoiner parts = new StringJoiner(", ");
    for (Fact.Event each : first(events)) {
      KeyState row = each.row();
      String what =
          each.isRemoval()
              ? "del " + truncated(row.key())
              : "put " + truncated(row.key()) + "=" + truncated(row.value());
      String before =
          each.previous().map(was -> " (was " + truncated(was.value()) + ")").orElse("");
      parts.add(what + " @" + row.modRevision() + before);
    }
    return parts + more(events);
  }

  private static <T> List<T> first(List<T> items) {
    return items.subList(0, Math.min(items.size(), ITEMS_MAX));
  }

  private static String more(List<?> items) {
    int more = items.size() - ITEMS_MAX;
    return more > 0 ? " and " + ReportText.count(more) + " more" : "";
  }

  private static String truncated(String text) {
    return SafeText.escapeInvisible(ReportText.truncateWithLength(text, TEXT_CHARS_MAX));
  }
}
