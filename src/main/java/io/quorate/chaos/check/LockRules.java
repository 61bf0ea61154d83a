package io.quorate.chaos.check;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks locks, semaphores and leaderships. There are never more holders at a time than any of them
 * accepts, and nobody overtakes an earlier contender. A holder has a greater fencing token than the
 * earlier ones that it excludes, and no guarded write follows one with a greater token. A guarded
 * write compares {@link Comparison.Field#CREATE} of the lock's key with the token. A holder whose
 * key is gone learns of it.
 *
 * <p>Memory: one entry for each acquisition.
 */
public final class LockRules implements Checker {
  /** How long, without the time of faults, a holder may rely on a key that is gone. */
  public static final Duration NOTICE_MAX = Duration.ofSeconds(15);

  private static final String ACQUISITIONS = "acquisitions of a lock";

  private final List<String> workloads;

  /** A write that a fencing token guarded. */
  private record Guarded(long revision, long fence, Fact.Operation operation) {}

  /**
   * Creates a checker.
   *
   * @param workloads the workloads whose operations write under locks
   */
  public LockRules(String... workloads) {
    this.workloads = List.of(workloads);
  }

  @Override
  public List<Finding> check(History history) {
    List<List<LockHold>> locks = LockHold.byLock(history);
    if (locks.isEmpty()) {
      return List.of();
    }
    FindingBuilder holders = new FindingBuilder("lock: one holder at a time");
    FindingBuilder sharers = new FindingBuilder("lock: no more holders than each of them accepts");
    FindingBuilder order = new FindingBuilder("lock: no shared lock is granted out of turn");
    FindingBuilder fences = new FindingBuilder("lock: fencing tokens increase");
    FindingBuilder writes =
        new FindingBuilder("lock: no write after one with a greater fencing token");
    for (List<LockHold> each : locks) {
      if (each.stream().allMatch(hold -> hold.shared() == null)) {
        checkHolders(each, holders);
      } else {
        checkHolders(each, sharers);
        checkOrder(each, order);
      }
      checkFences(each, fences);
    }
    for (List<Guarded> each : guarded(history).values()) {
      each.sort(Comparator.comparingLong(Guarded::revision));
      checkWrites(each, writes);
    }
    List<Finding> findings = new ArrayList<>();
    for (FindingBuilder each : List.of(holders, sharers, order, fences)) {
      if (!each.isEmpty()) {
        findings.add(each.build(ACQUISITIONS));
      }
    }
    findings.add(writes.build("writes under a lock"));
    FindingBuilder notices = checkNotices(history, locks);
    if (!notices.isEmpty()) {
      findings.add(notices.build("evictions"));
    }
    return findings;
  }

  private static void checkHolders(List<LockHold> holds, FindingBuilder finding) {
    List<LockHold> others = new ArrayList<>();
    for (LockHold each : holds) {
      others.removeIf(other -> other.until() <= each.since());
      checkAdmission(each, others, " held it", finding);
      others.add(each);
    }
  }

  /** A contender with a smaller token counts from its request, even if it was still waiting. */
  private static void checkOrder(List<LockHold> holds, FindingBuilder finding) {
    TreeMap<Long, List<LockHold>> byEnd = new TreeMap<>();
    for (LockHold each :
        holds.stream().sorted(Comparator.comparingLong(LockHold::fence)).toList()) {
      List<LockHold> ahead =
          byEnd.tailMap(each.since(), false).values().stream().flatMap(List::stream).toList();
      checkAdmission(each, ahead, " came first and had not left", finding);
      byEnd.computeIfAbsent(each.until(), end -> new ArrayList<>()).add(each);
    }
  }

  private static void checkAdmission(
      LockHold hold, List<LockHold> others, String what, FindingBuilder finding) {
    finding.countChecked();
    List<LockHold> all = Stream.concat(others.stream(), Stream.of(hold)).toList();
    if (all.stream().anyMatch(each -> each.holdersMax() < all.size())) {
      finding.broken(
          hold.acquired().client()
              + " took "
              + hold.acquired().lock()
              + " while "
              + String.join(", ", others.stream().map(each -> each.acquired().client()).toList())
              + what,
          Stream.concat(others.stream().flatMap(LockHold::facts), Stream.of(hold.acquired()))
              .toList());
    }
  }

  /** Shared holders may report in any order among themselves, but no two have the same token. */
  private static void checkFences(List<LockHold> holds, FindingBuilder finding) {
    HashMap<Long, LockHold> byFence = new HashMap<>();
    LockHold greatest = null;
    LockHold exclusive = null;
    for (LockHold each : holds) {
      finding.countChecked();
      LockHold same = byFence.put(each.fence(), each);
      LockHold before = same != null ? same : each.shared() == null ? greatest : exclusive;
      if (before != null && each.fence() <= before.fence()) {
        finding.broken(
            each.acquired().lock()
                + " was taken with the fence "
                + each.fence()
                + " after "
                + before.fence(),
            List.of(before.acquired(), each.acquired()));
      }
      if (greatest == null || each.fence() > greatest.fence()) {
        greatest = each;
        exclusive = each.shared() == null ? each : exclusive;
      }
    }
  }

  private static FindingBuilder checkNotices(History history, List<List<LockHold>> locks) {
    FindingBuilder finding = new FindingBuilder("lock: a holder learns that its key is gone");
    FaultFreeTime time = new FaultFreeTime(history);
    long end = history.facts().stream().mapToLong(Fact::at).max().orElse(0);
    for (LockHold hold : locks.stream().flatMap(List::stream).toList()) {
      Fact.LockUpdate released = hold.released();
      for (Fact.Eviction each : hold.evictions().stream().filter(Fact.Eviction::isDone).toList()) {
        finding.countChecked();
        long nanos = time.between(each.at(), released == null ? end : released.at());
        if (nanos > NOTICE_MAX.toNanos()) {
          finding.broken(
              each.client()
                  + " relied on "
                  + each.lock()
                  + " for "
                  + nanos / 1_000_000
                  + " ms without a fault after its key was gone",
              hold.facts().toList());
        }
      }
    }
    return finding;
  }

  private Map<String, List<Guarded>> guarded(History history) {
    Map<String, List<Guarded>> writes = new LinkedHashMap<>();
    List<Fact.Operation> operations =
        workloads.stream().flatMap(each -> history.operations(each).stream()).toList();
    for (Fact.Operation each : operations) {
      long fence = fence(each);
      if (fence == 0 || !each.reply().map(Reply::succeeded).orElse(false)) {
        continue;
      }
      for (Step step : each.request().success()) {
        if (step instanceof Step.Write write) {
          writes
              .computeIfAbsent(write.key(), key -> new ArrayList<>())
              .add(new Guarded(each.reply().get().revision(), fence, each));
        }
      }
    }
    return writes;
  }

  /** Returns the fencing token that guards a request, or 0. */
  private static long fence(Fact.Operation operation) {
    for (Comparison compare : operation.request().compares()) {
      if (compare.field() == Comparison.Field.CREATE && !compare.expected().equals("0")) {
        return Long.parseLong(compare.expected());
      }
    }
    return 0;
  }

  private static void checkWrites(List<Guarded> writes, FindingBuilder finding) {
    Guarded greatest = null;
    for (Guarded each : writes) {
      finding.countChecked();
      if (greatest != null && each.fence() < greatest.fence()) {
        finding.broken(
            "a write at "
                + each.revision()
                + " under the fence "
                + each.fence()
                + " came after one at "
                + greatest.revision()
                + " under "
                + greatest.fence(),
            List.of(greatest.operation(), each.operation()));
      }
      if (each.fence() >= each.revision()) {
        finding.broken(
            "a write at "
                + each.revision()
                + " is guarded by a lock that was created at "
                + each.fence(),
            List.of(each.operation()));
      }
      greatest = greatest == null || each.fence() > greatest.fence() ? each : greatest;
    }
  }
}
