package io.quorate.chaos.report;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The leaders of a run by time. A member counts as the leader of a term while more than half of the
 * initial members name it, each by its last status. Members that were added later do not raise the
 * majority. Without a majority, or once any member knows a newer term, there is no known leader.
 */
final class LeaderTerms {
  private LeaderTerms() {}

  /**
   * The time during which a member led.
   *
   * @param span the time as far as members have reported it
   */
  record LeaderTerm(Span span, String leader, long term) {}

  private record LeaderView(String leader, long term) {}

  /** Returns the terms in order; {@code end} is the end of the run. */
  static List<LeaderTerm> of(List<String> members, List<Fact.Leader> reports, long end) {
    List<LeaderTerm> terms = new ArrayList<>();
    Map<String, LeaderView> views = new HashMap<>();
    Set<String> all = new HashSet<>(members);
    boolean hasMemberList = !members.isEmpty();
    LeaderView current = new LeaderView("", 0);
    long since = 0;
    List<Fact.Leader> inOrder = new ArrayList<>(reports);
    inOrder.sort(Comparator.comparingLong(Fact.Leader::at));
    for (Fact.Leader each : inOrder) {
      if (!hasMemberList) {
        all.add(each.member());
      }
      views.put(each.member(), new LeaderView(each.leader(), each.term()));
      LeaderView elected = agreed(views, current, all.size());
      if (!elected.equals(current)) {
        add(terms, current, since, each.at());
        current = elected;
        since = each.at();
      }
    }
    add(terms, current, since, Math.max(end, since));
    return terms;
  }

  private static void add(List<LeaderTerm> terms, LeaderView who, long from, long to) {
    if (!who.leader().isEmpty()) {
      terms.add(new LeaderTerm(new Span(from, to), who.leader(), who.term()));
    }
  }

  private static LeaderView agreed(Map<String, LeaderView> views, LeaderView current, int members) {
    Map<LeaderView, Integer> counts = new HashMap<>();
    views.values().forEach(vote -> counts.merge(vote, 1, Integer::sum));
    long newest = views.values().stream().mapToLong(LeaderView::term).max().orElse(0);
    return counts.entrySet().stream()
        .filter(each -> each.getKey().leader().isEmpty() || each.getKey().term() == newest)
        .filter(each -> 2 * each.getValue() > members)
        .map(Map.Entry::getKey)
        .findAny()
        .orElse(new LeaderView("", current.term()));
  }
}
