package io.quorate.chaos.report;

import io.quorate.base.SafeText;
import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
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
    if (fact instanceof Fact.Operation operation) {
      return asked(operation) + " → " + answered(operation);
    }
    if (fact instanceof Fact.WatchOpened opened) {
      String from = opened.from() == 0 ? "now" : "rev " + opened.from();
      return "watch " + truncated(opened.prefix()) + "* from " + from;
    }
    if (fact instanceof Fact.WatchMessage message) {
      String events = message.events().isEmpty() ? "bookmark" : events(message.events());
      return "rev " + message.revision() + ": " + events;
    }
    if (fact instanceof Fact.WatchEnded ended) {
      String compacted = ended.compacted() == 0 ? "" : ", compacted at rev " + ended.compacted();
      return "watch ended: " + truncated(ended.why()) + compacted;
    }
    return describeRecipe(fact);
  }

  private static String describeRecipe(Fact fact) {
    if (fact instanceof Fact.LeaseUpdate lease) {
      String ttl = lease.ttlNanos() == 0 ? "" : " for " + ReportText.duration(lease.ttlNanos());
      String what = lease.what().name().toLowerCase(Locale.ROOT);
      return "lease "
          + Long.toHexString(lease.lease())
          + " "
          + what
          + ttl
          + ", key "
          + truncated(lease.key());
    }
    if (fact instanceof Fact.LockUpdate lock) {
      return (lock.isHeld() ? "holds " : "gives up ")
          + truncated(lock.lock())
          + ", fence "
          + lock.fence();
    }
    if (fact instanceof Fact.LockShared shared) {
      int most = shared.holdersMax();
      String how = most == Integer.MAX_VALUE ? "as a reader" : "with " + most + " permits";
      return "shares " + truncated(shared.lock()) + " " + how + ", fence " + shared.fence();
    }
    if (fact instanceof Fact.Eviction eviction) {
      return (eviction.isDone() ? "was evicted from " : "is about to be evicted from ")
          + truncated(eviction.lock())
          + ", fence "
          + eviction.fence();
    }
    if (fact instanceof Fact.Presence presence) {
      return (presence.isWanted() ? "keeps " : "has closed ")
          + truncated(presence.prefix())
          + "* = "
          + truncated(presence.value());
    }
    return describeOther(fact);
  }

  private static String describeOther(Fact fact) {
    if (fact instanceof Fact.Fault fault) {
      String proof = fault.isProven() ? "proven: " : "not proven: ";
      return truncated(fault.kind())
          + " at "
          + truncated(String.join(", ", fault.targets()))
          + "; "
          + proof
          + truncated(fault.evidence());
    }
    if (fact instanceof Fact.Leader leader) {
      String who = leader.leader().isEmpty() ? "nobody" : truncated(leader.leader());
      return "takes " + who + " for the leader of term " + leader.term();
    }
    if (fact instanceof Fact.Hash hash) {
      return String.format(
          Locale.ROOT,
          "hash %08x at rev %d, compacted at rev %d",
          hash.hash(),
          hash.revision(),
          hash.compacted());
    }
    if (fact instanceof Fact.State state) {
      return "at the end, rev " + state.revision() + ": " + rows(state.rows());
    }
    if (fact instanceof Fact.Checked checked) {
      return checked.violation().isEmpty()
          ? "checked: " + truncated(checked.promise())
          : truncated(checked.violation());
    }
    if (fact instanceof Fact.LogRead read) {
      return read.quarantine().isEmpty() ? "logs no quarantine" : truncated(read.quarantine());
    }
    if (fact instanceof Fact.ErrorLogged error) {
      return truncated(error.line());
    }
    if (fact instanceof Fact.Run run) {
      return "run against " + truncated(run.target());
    }
    Fact.End end = (Fact.End) fact;
    return end.isComplete() ? "the end" : "the end, not complete: " + truncated(end.why());
  }

  /** Returns the client, watcher or member of a fact, which is its lane in the diagram. */
  static String lane(Fact fact) {
    if (fact instanceof Fact.Operation operation) {
      return operation.client();
    }
    if (fact instanceof Fact.WatchOpened opened) {
      return opened.watcher();
    }
    if (fact instanceof Fact.WatchMessage message) {
      return message.watcher();
    }
    if (fact instanceof Fact.WatchEnded ended) {
      return ended.watcher();
    }
    if (fact instanceof Fact.LeaseUpdate lease) {
      return "holder of lease " + Long.toHexString(lease.lease());
    }
    if (fact instanceof Fact.LockUpdate lock) {
      return lock.client();
    }
    if (fact instanceof Fact.LockShared shared) {
      return shared.client();
    }
    if (fact instanceof Fact.Eviction eviction) {
      return eviction.client();
    }
    if (fact instanceof Fact.Presence presence) {
      return presence.client();
    }
    if (fact instanceof Fact.Leader leader) {
      return leader.member();
    }
    if (fact instanceof Fact.Hash hash) {
      return hash.member();
    }
    if (fact instanceof Fact.State state) {
      return state.member();
    }
    if (fact instanceof Fact.Checked checked) {
      return checked.member();
    }
    if (fact instanceof Fact.LogRead read) {
      return read.member();
    }
    if (fact instanceof Fact.ErrorLogged error) {
      return error.member();
    }
    return fact instanceof Fact.Fault ? "faults" : "run";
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
      if (step instanceof Step.Read read) {
        parts.add("get " + truncated(read.key()));
      } else if (step instanceof Step.Range range) {
        parts.add("get " + truncated(range.prefix()) + "*");
      } else if (step instanceof Step.Write write) {
        String lease = write.lease() == 0 ? "" : " lease " + Long.toHexString(write.lease());
        parts.add("put " + truncated(write.key()) + "=" + truncated(write.value()) + lease);
      } else if (step instanceof Step.Delete delete) {
        parts.add("del " + truncated(delete.key()));
      } else if (step instanceof Step.Generated call) {
        parts.add(truncated(call.method()));
      }
    }
    if (steps.size() > ITEMS_MAX) {
      parts.add(more(steps));
    }
    return parts;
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
