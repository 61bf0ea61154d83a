package io.quorate.chaos.check;

import io.quorate.chaos.check.RevisionLog.Change;
import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that revisions are a strict serial order. Each write has its own revision and each answer
 * names one, so no search for an order is needed: every answer must match the state at its
 * revision, and revisions must respect real time. Such a history is strictly serializable
 * (Papadimitriou, "The serializability of concurrent database updates", 1979, with real time), and
 * the revisions prove it.
 *
 * <p>Time and memory are about linear in the history.
 */
public final class SerialOrder implements Checker {
  private static final String FITS = "every answer matches the state at its revision";
  private static final String REAL_TIME = "the order respects real time";
  private static final String UNIQUE = "every write has a revision of its own";

  /** A contradiction, with the facts that show it. */
  private record Violation(String why, List<Fact> facts) {}

  @Override
  public List<Finding> check(History history) {
    List<Operation> operations = history.of(Operation.class);
    if (operations.isEmpty()) {
      return List.of();
    }
    RevisionLog log = new RevisionLog(history);
    return List.of(fits(operations, log), realTime(operations), unique(operations, log));
  }

  // Answers match the state.

  private static Finding fits(List<Operation> operations, RevisionLog log) {
    if (log.conflict().isPresent()) {
      RevisionLog.Conflict conflict = log.conflict().get();
      return Finding.broken(FITS, conflict.why(), 1, List.of(conflict.one(), conflict.other()));
    }
    long checked = 0;
    long open = 0;
    for (Operation each : operations) {
      if (each.reply().isEmpty()) {
        continue;
      }
      AnswerCheck fitting = new AnswerCheck(each, each.reply().get(), log);
      Optional<Violation> wrong = fitting.wrong();
      checked++;
      if (wrong.isPresent()) {
        return Finding.broken(FITS, wrong.get().why(), checked, wrong.get().facts());
      }
      open += fitting.isUndecided ? 1 : 0;
    }
    return open == 0
        ? Finding.held(FITS, checked, checked + " answers")
        : Finding.inconclusive(
            FITS, open + " answers lack a key whose removal nobody observed", checked);
  }

  /** Compares one answer with the state before it and with its own writes. */
  private static final class AnswerCheck {
    private final Operation operation;
    private final Reply reply;
    private final RevisionLog log;
    private final Map<String, Optional<Change>> ownWrites = new HashMap<>();

    /** The revision of the state that the operation read. */
    private final long before;

    private boolean isUndecided;

    AnswerCheck(Operation operation, Reply reply, RevisionLog log) {
      this.operation = operation;
      this.reply = reply;
      this.log = log;
      this.before = hasChanged(operation) ? reply.revision() - 1 : reply.revision();
    }

    Optional<Violation> wrong() {
      boolean isKnown = true;
      boolean holds = true;
      for (Comparison compare : operation.request().compares()) {
        Optional<Boolean> each = holds(compare);
        isKnown &= each.isPresent();
        holds &= each.orElse(true);
      }
      if (isKnown && holds != reply.succeeded()) {
        return Optional.of(
            new Violation(
                "a comparison " + (reply.succeeded() ? "held" : "failed") + ", but should not have",
                withState(operation.request().compares().get(0).key())));
      }
      List<Step> steps = operation.stepsDone();
      if (steps.size() != reply.results().size()) {
        return Optional.of(
            new Violation(
                reply.results().size() + " results of " + steps.size() + " steps",
                List.of(operation)));
      }
      for (int i = 0; i < steps.size(); i++) {
        Optional<Violation> wrong = step(steps.get(i), reply.results().get(i));
        if (wrong.isPresent()) {
          return wrong;
        }
      }
      return Optional.empty();
    }

    private Optional<Violation> step(Step step, Reply.Result result) {
      return switch (step) {
        case Step.Read read -> row(read.key(), result.rows().stream().findFirst());
        case Step.Range range -> range(range.prefix(), result.rows());
        case Step.Write write -> {
          ownWrites.put(
              write.key(), Optional.of(new Change(Optional.of(write.value()), 0, 0, operation)));
          yield Optional.empty();
        }
        case Step.Delete delete -> delete(delete.key(), result);
        case Step.Generated call -> throw new IllegalArgumentException("cannot replay " + call);
      };
    }

    private Optional<Violation> delete(String key, Reply.Result result) {
      boolean wasThere = value(key).isPresent();
      if (wasThere != result.count() > 0 && !(wasThere && mayBeRemoved(key))) {
        return Optional.of(
            new Violation(
                "removed " + result.count() + " keys, which does not match the state",
                withState(key)));
      }
      ownWrites.put(key, Optional.of(new Change(Optional.empty(), 0, 0, operation)));
      return Optional.empty();
    }

    private Optional<Violation> range(String prefix, List<KeyState> rows) {
      Map<String, KeyState> found = new HashMap<>();
      String last = "";
      for (KeyState row : rows) {
        if (row.key().compareTo(last) <= 0 || !row.key().startsWith(prefix)) {
          return Optional.of(new Violation(row.key() + " is out of order", List.of(operation)));
        }
        last = row.key();
        found.put(row.key(), row);
      }
      for (String key : log.keys(prefix)) {
        Optional<Violation> wrong = row(key, Optional.ofNullable(found.get(key)));
        if (wrong.isPresent()) {
          return wrong;
        }
      }
      return Optional.empty();
    }

    private Optional<Violation> row(String key, Optional<KeyState> row) {
      Optional<String> expected = value(key);
      boolean isSame =
          row.map(KeyState::value).equals(expected)
              && (row.isEmpty()
                  || ownWrites.containsKey(key)
                  || row.get().modRevision() == modified(key));
      if (isSame) {
        return Optional.empty();
      }
      if (row.isEmpty() && mayBeRemoved(key)) {
        return Optional.empty();
      }
      return Optional.of(
          new Violation(
              "found "
                  + row.map(r -> r.key() + "=" + r.value()).orElse(key + " absent")
                  + " at revision "
                  + before
                  + ", where it was "
                  + expected.orElse("absent"),
              withState(key)));
    }

    /** Returns whether the key can have been removed at a revision that nobody observed. */
    private boolean mayBeRemoved(String key) {
      boolean mayHave = !ownWrites.containsKey(key) && !log.isComplete(modified(key), before);
      isUndecided |= mayHave;
      return mayHave;
    }

    private Optional<String> value(String key) {
      Optional<Change> mine = ownWrites.getOrDefault(key, Optional.empty());
      return mine.isPresent()
          ? mine.get().value()
          : log.at(key, before).flatMap(entry -> entry.getValue().value());
    }

    private long modified(String key) {
      return log.at(key, before)
          .filter(entry -> entry.getValue().value().isPresent())
          .map(Map.Entry::getKey)
          .orElse(0L);
    }

    /** Returns whether the comparison holds, or empty if that depends on an unobserved revision. */
    private Optional<Boolean> holds(Comparison compare) {
      boolean isThere = value(compare.key()).isPresent();
      if (isThere && !log.isComplete(modified(compare.key()), before)) {
        isUndecided = true;
        return Optional.empty();
      }
      return switch (compare.field()) {
        case VALUE -> Optional.of(value(compare.key()).equals(Optional.of(compare.expected())));
        case MOD -> Optional.of(Long.toString(modified(compare.key())).equals(compare.expected()));
        case CREATE, VERSION -> counted(compare);
      };
    }

    private Optional<Boolean> counted(Comparison compare) {
      Optional<Change> change = log.at(compare.key(), before).map(Map.Entry::getValue);
      long created = change.map(Change::created).orElse(0L);
      if (created > 0 && !log.isComplete(created, before)) {
        isUndecided = true;
        return Optional.empty();
      }
      long number =
          compare.field() == Comparison.Field.CREATE
              ? created
              : change.map(Change::version).orElse(0L);
      return Optional.of(Long.toString(number).equals(compare.expected()));
    }

    private List<Fact> withState(String key) {
      List<Fact> facts = new ArrayList<>();
      log.at(key, before).map(entry -> entry.getValue().source()).ifPresent(facts::add);
      if (!facts.contains(operation)) {
        facts.add(operation);
      }
      return facts;
    }
  }

  private static boolean hasChanged(Operation operation) {
    List<Step> steps = operation.stepsDone();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Step.Write
          || (steps.get(i) instanceof Step.Delete
              && operation.reply().orElseThrow().results().get(i).count() > 0)) {
        return true;
      }
    }
    return false;
  }

  // Revisions respect real time.

  private static Finding realTime(List<Operation> operations) {
    List<Operation> answered =
        operations.stream()
            .filter(each -> each.reply().isPresent() && !each.request().serializable())
            .toList();
    List<Operation> byBegin = new ArrayList<>(answered);
    byBegin.sort(Comparator.comparingLong(each -> each.span().begin()));
    List<Operation> byEnd = new ArrayList<>(answered);
    byEnd.sort(Comparator.comparingLong(each -> each.span().end()));
    int ended = 0;
    Optional<Operation> newest = Optional.empty();
    for (Operation each : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).span().end() < each.span().begin()) {
        Operation candidate = byEnd.get(ended++);
        if (newest.isEmpty() || revision(candidate) > revision(newest.get())) {
          newest = Optional.of(candidate);
        }
      }
      long least = newest.map(SerialOrder::revision).orElse(0L) + (hasChanged(each) ? 1 : 0);
      if (newest.isPresent() && revision(each) < least) {
        return Finding.broken(
            REAL_TIME,
            "answered as of revision "
                + revision(each)
                + ", after an earlier answer as of "
                + revision(newest.get()),
            answered.size(),
            List.of(newest.get(), each));
      }
    }
    return Finding.held(REAL_TIME, answered.size(), answered.size() + " answers");
  }

  private static long revision(Operation operation) {
    return operation.reply().orElseThrow().revision();
  }

  // Each write happens at most once.

  private record Written(String key, String value) {}

  private static Finding unique(List<Operation> operations, RevisionLog log) {
    Map<Long, Operation> byRevision = new HashMap<>();
    Map<Written, Operation> asked = new HashMap<>();
    Map<Written, Long> times = new HashMap<>();
    for (Operation each : operations) {
      if (hasChanged(each)) {
        Operation other = byRevision.putIfAbsent(revision(each), each);
        if (other != null) {
          return Finding.broken(
              UNIQUE, "two writes at revision " + revision(each), 1, List.of(other, each));
        }
      }
      List<Step> steps = new ArrayList<>(each.request().success());
      steps.addAll(each.request().failure());
      for (Step step : steps) {
        if (step instanceof Step.Write write) {
          Written written = new Written(write.key(), write.value());
          asked.put(written, each);
          times.merge(written, 1L, Long::sum);
        }
      }
    }
    Map<Written, List<Fact>> done = done(log);
    for (Map.Entry<Written, Operation> each : sorted(asked)) {
      Written written = each.getKey();
      List<Fact> seen = done.getOrDefault(written, List.of());
      boolean isRefused = each.getValue().outcome() == OperationOutcome.REFUSED;
      if (times.getOrDefault(written, 0L) == 1 && seen.size() > (isRefused ? 0 : 1)) {
        List<Fact> facts = new ArrayList<>(List.of(each.getValue()));
        facts.addAll(seen);
        return Finding.broken(
            UNIQUE,
            written.key()
                + "="
                + written.value()
                + (isRefused
                    ? " was refused, but took effect"
                    : " was requested once, but took effect twice"),
            asked.size(),
            facts.stream().distinct().toList());
      }
    }
    return asked.isEmpty()
        ? Finding.inconclusive(UNIQUE, "nothing was written", 0)
        : Finding.held(UNIQUE, asked.size(), asked.size() + " writes");
  }

  private static Map<Written, List<Fact>> done(RevisionLog log) {
    Map<Written, List<Fact>> done = new HashMap<>();
    for (String key : log.keys()) {
      for (Change change : log.of(key).values()) {
        change
            .value()
            .map(value -> new Written(key, value))
            .ifPresent(written ->
                done.computeIfAbsent(written, w -> new ArrayList<>()).add(change.source()));
      }
    }
    return done;
  }

  private static List<Map.Entry<Written, Operation>> sorted(Map<Written, Operation> asked) {
    List<Map.Entry<Written, Operation>> entries = new ArrayList<>(asked.entrySet());
    entries.sort(Comparator.comparingLong(entry -> entry.getValue().span().begin()));
    return entries;
  }
}
