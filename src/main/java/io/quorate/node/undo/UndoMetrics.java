package io.quorate.node.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.UndoView;
import io.quorate.platform.metrics.MetricsText;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The metrics of a history's coverage. Anybody may read them, so a label is only a short hash of
 * the first directories of a key.
 *
 * @param now in seconds since 1970
 */
record UndoMetrics(UndoView view, long now) {
  private static final int LABELS_MAX = 32;
  private static final int LEVELS_MAX = 2;

  void writeTo(MetricsText page) {
    Map<String, Long> evicted = new TreeMap<>();
    view.evictedAfter(0, KeyRange.prefix(Bytes.EMPTY))
        .forEach((prefix, last) -> {
          String label = label(prefix);
          boolean fits = evicted.size() < LABELS_MAX || evicted.containsKey(label);
          evicted.merge(fits ? label : "*", last.revision(), Math::max);
        });
    List<UndoView.Gap> gaps = view.gapsAfter(0);
    long afterGaps = gaps.isEmpty() ? 0 : gaps.get(gaps.size() - 1).last() + 1;
    long complete = evicted.values().stream().reduce(afterGaps, Math::max);
    page.gauge(
            "quorate_undo_reach_seconds",
            "Age of the oldest compacted revision that is kept; 0 if there is none.",
            age(view.firstSeconds()))
        .gauge(
            "quorate_undo_complete_seconds",
            "Age of the oldest compacted revision without a later gap or eviction.",
            age(complete == 0 ? view.firstSeconds() : view.secondsOf(complete)))
        .gauge("quorate_undo_gaps", "Gaps in the undo history.", gaps.size())
        .family(
            "quorate_undo_eviction_age_seconds",
            MetricsText.Type.GAUGE,
            "Age of the newest change under a prefix that was evicted from the undo history.");
    evicted.forEach((label, revision) ->
        page.sample(MetricsText.labels("prefix", label), age(view.secondsOf(revision))));
  }

  private long age(long seconds) {
    return seconds == RevisionTimes.UNKNOWN ? 0 : Math.max(1, now - seconds);
  }

  private static String label(Bytes prefix) {
    int end = 0;
    for (int level = 0; level < LEVELS_MAX; level++) {
      int next = Evictions.levelEnd(prefix, Math.max(1, end));
      end = next > prefix.size() ? end : next;
    }
    String name = prefix.slice(0, end) + "*";
    return "#%03x".formatted(name.hashCode() & 0xfff);
  }
}
