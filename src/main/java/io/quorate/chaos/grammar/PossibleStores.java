package io.quorate.chaos.grammar;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The states that a cluster may be in, as its only client knows them. A write without an answer may
 * take effect before any later call, or never; each answer rules out the states that do not explain
 * it. Not thread-safe.
 */
public final class PossibleStores {
  /** An unanswered write counts as lost after this many later unanswered writes. */
  static final int UNANSWERED_MAX = 4;

  /** A state, and the writes that have not taken effect in it. The store is never changed. */
  private record Candidate(ReferenceStore store, List<Unanswered> pending) {}

  private record Unanswered(long number, Call call) {}

  private final ResultComparison answers;
  private List<Candidate> candidates = List.of(new Candidate(new ReferenceStore(), List.of()));
  private long unanswered;

  /** The state of a new cluster, whose answers are compared by {@code answers}. */
  public PossibleStores(ResultComparison answers) {
    this.answers = answers;
  }

  /** The possible states, at least one, which the caller must not change. */
  public List<ReferenceStore> stores() {
    return candidates.stream().map(Candidate::store).toList();
  }

  /** Notes that {@code write} was sent, and may take effect at any time. */
  public void unanswered(Call write) {
    Unanswered added = new Unanswered(unanswered++, write);
    Set<Candidate> next = new LinkedHashSet<>();
    // The oldest write is forgotten only now, so it may have taken effect until now.
    for (Candidate each : withLateWrites()) {
      Stream<Unanswered> kept =
          each.pending.stream().filter(old -> old.number > added.number - UNANSWERED_MAX);
      next.add(new Candidate(each.store, Stream.concat(kept, Stream.of(added)).toList()));
    }
    candidates = List.copyOf(next);
  }

  /** Keeps the states that explain {@code actual}. If none does, returns the difference. */
  public Optional<String> answered(Call call, CallResult actual) {
    Set<Candidate> next = new LinkedHashSet<>();
    for (Candidate each : withLateWrites()) {
      ReferenceStore after = new ReferenceStore(each.store);
      if (answers.match(call, after.execute(call), actual)) {
        next.add(new Candidate(after, each.pending));
      }
    }
    if (next.isEmpty()) {
      List<CallResult> allowed = new ReferenceStore(candidates.get(0).store).execute(call);
      return Optional.of(answers.describeDifference(call, allowed, actual));
    }
    candidates = List.copyOf(next);
    return Optional.empty();
  }

  /** The candidates, and what any of their pending writes make of them, in any order. */
  private List<Candidate> withLateWrites() {
    List<Candidate> all = new ArrayList<>(candidates);
    for (int i = 0; i < all.size(); i++) {
      Candidate before = all.get(i);
      for (Unanswered write : before.pending) {
        ReferenceStore after = new ReferenceStore(before.store);
        after.execute(write.call);
        Candidate next =
            new Candidate(after, before.pending.stream().filter(w -> !w.equals(write)).toList());
        if (!after.equals(before.store) && !all.contains(next)) {
          all.add(next);
        }
      }
    }
    return all;
  }
}
