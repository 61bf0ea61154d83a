package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all members have the same keys at the end, and that no acknowledged write is lost.
 * Let {@code c} be the last known change of a key.
 *
 * <ul>
 *   <li>If the key exists at the end, it was last written at {@code c} or later, and its version
 *       counts every write since its creation.
 *   <li>If it does not exist, {@code c} is a removal, or an unobserved removal is possible: by a
 *       request with an unknown outcome, or by the expiry of the key's lease.
 * </ul>
 *
 * <p>Memory: that of {@link ObservedChanges}, and one copy of the rows of a state.
 */
public final class FinalStates implements Checker {
  private static final String SAME = "end: all members have the same keys";
  private static final String LOST = "end: no acknowledged write is lost";

  @Override
  public List<Finding> check(History history) {
    List<Fact.State> states = history.of(Fact.State.class);
    if (states.isEmpty()) {
      return history.of(Fact.Run.class).isEmpty()
          ? List.of()
          : List.of(
              Finding.inconclusive(SAME, "the history has no final states", 0),
              Finding.inconclusive(LOST, "the history has no final states", 0));
    }
    long newest = states.stream().mapToLong(Fact.State::revision).max().orElseThrow();
    List<Fact.State> last = states.stream().filter(it -> it.revision() == newest).toList();
    List<Finding> findings = new ArrayList<>();
    same(history, states, last).ifPresent(findings::add);
    findings.add(new LostWrites(history, newest).finding(last));
    return List.copyOf(findings);
  }

  private static Optional<Finding> same(
      History history, List<Fact.State> states, List<Fact.State> last) {
    FindingBuilder finding = new FindingBuilder(SAME);
    HashMap<Long, Fact.State> first = new HashMap<>();
    HashSet<String> upToDate = new HashSet<>();
    last.forEach(each -> upToDate.add(each.member()));
    HashSet<String> members = new HashSet<>();
    for (Fact.Run each : history.of(Fact.Run.class)) {
      members.addAll(each.members());
    }
    for (Fact.State each : states) {
      members.add(each.member());
      Fact.State known = first.putIfAbsent(each.revision(), each);
      if (known != null) {
        finding.countChecked(Math.max(1, each.rows().size()));
        difference(known, each)
            .ifPresent(key ->
                finding.broken(
                    known.member()
                        + " and "
                        + each.member()
                        + " are at "
                        + each.revision()
                        + " and differ in "
                        + key,
                    List.of(known, each)));
      }
      if (!upToDate.contains(each.member())) {
        finding.inconclusive(
            each.member()
                + " is at "
                + each.revision()
                + " at the end, another member at "
                + last.get(0).revision());
      }
    }
    return members.size() == 1 ? Optional.empty() : Optional.of(finding.build("rows compared"));
  }

  /** Returns the first key in which two states differ. */
  private static Optional<String> difference(Fact.State one, Fact.State other) {
    List<KeyState> left = one.rows();
    List<KeyState> right = other.rows();
    for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
      KeyState a = i < left.size() ? left.get(i) : null;
      KeyState b = i < right.size() ? right.get(i) : null;
      if (a == null || b == null) {
        return Optional.of(a == null ? right.get(i).key() : a.key());
      }
      if (!a.equals(b)) {
        return Optional.of(a.key().compareTo(b.key()) <= 0 ? a.key() : b.key());
      }
    }
    return Optional.empty();
  }

  /** Looks for acknowledged or observed changes that are missing at the end. */
  private static final class LostWrites {
    private final FindingBuilder finding = new FindingBuilder(LOST);
    private final ObservedChanges observed;
    private final HashSet<String> watched = new HashSet<>();

    LostWrites(History history, long newest) {
      this.observed = new ObservedChanges(history, new FindingBuilder("contradictions"));
      HashMap<String, String> prefixes = new HashMap<>();
      HashSet<String> compacted = new HashSet<>();
      for (Fact.WatchOpened each : history.of(Fact.WatchOpened.class)) {
        prefixes.put(each.watcher(), each.prefix());
      }
      for (Fact.WatchEnded each : history.of(Fact.WatchEnded.class)) {
        if (each.compacted() > 0) {
          compacted.add(each.watcher());
        }
      }
      for (Fact.WatchMessage each : history.of(Fact.WatchMessage.class)) {
        String prefix = prefixes.get(each.watcher());
        if (prefix != null && each.revision() >= newest && !compacted.contains(each.watcher())) {
          watched.add(prefix);
        }
      }
    }

    Finding finding(List<Fact.State> last) {
      for (Fact.State state : last) {
        HashMap<String, KeyState> rows = new HashMap<>();
        state.rows().forEach(row -> rows.put(row.key(), row));
        for (String key : observed.keys()) {
          KeyState row = rows.get(key);
          if (row == null) {
            checkAbsent(key, state);
          } else {
            checkPresent(key, row, state);
          }
        }
      }
      return finding.build("answered or observed writes");
    }

    private void checkPresent(String key, KeyState row, Fact.State state) {
      long writes = 0;
      ObservedChange end = null;
      for (ObservedChange each : known(key, state).values()) {
        finding.countChecked();
        end = each;
        if (each.revision() < row.createRevision() || each.revision() > row.modRevision()) {
          continue;
        }
        writes++;
        if (each.isRemoval()) {
          lost(each, state, row);
        }
      }
      if (end == null) {
        return;
      }
      ObservedChange atEnd = new ObservedChange(row, false, true, null, state);
      if (end.revision() > row.modRevision()) {
        lost(end, state, row);
      } else if (end.revision() == row.modRevision() && !end.agrees(atEnd)) {
        finding.broken(
            state.member() + " has other contents at the end than " + end.text(),
            List.of(end.source(), state));
      } else if (writes > row.version()) {
        finding.broken(
            key
                + " has version "
                + row.version()
                + ", but was written "
                + writes
                + " times since it was created at "
                + row.createRevision(),
            sources(key, row.createRevision(), state));
      }
    }

    private void checkAbsent(String key, Fact.State state) {
      NavigableMap<Long, ObservedChange> changes = known(key, state);
      finding.countChecked(changes.size());
      if (!changes.isEmpty()) {
        ObservedChange end = changes.lastEntry().getValue();
        if (!end.isRemoval() && !mayBeRemovedUnobserved(end)) {
          lost(end, state, null);
        }
      }
    }

    /**
     * Returns the changes up to the revision of the state. Leases may expire while the states are
     * read.
     */
    private NavigableMap<Long, ObservedChange> known(String key, Fact.State state) {
      return observed.of(key).headMap(state.revision(), true);
    }

    /** Returns whether the key may have been removed without anybody observing it. */
    private boolean mayBeRemovedUnobserved(ObservedChange end) {
      String key = end.row().key();
      return watched.stream().noneMatch(key::startsWith)
          && (end.row().lease() != 0 || observed.isMaybeRemoved(key));
    }

    private void lost(ObservedChange change, Fact.State state, @Nullable KeyState row) {
      finding.broken(
          change.text()
              + " is lost: "
              + state.member()
              + " has "
              + (row == null ? "no such key" : "what was written at " + row.modRevision())
              + " at "
              + state.revision(),
          List.of(change.witness(), state));
    }

    private List<Fact> sources(String key, long from, Fact.State state) {
      List<Fact> sources = new ArrayList<>(List.of(state));
      observed.of(key).tailMap(from, true).values().forEach(it -> sources.add(it.witness()));
      return sources;
    }
  }
}
