package io.quorate.storage.journal;

import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The terms of one group's entries in the journal, as runs of equal terms. With it a recovery needs
 * to read only the entries that are not applied. Not thread-safe.
 */
final class TermIndex {
  private final TreeMap<Long, Long> runs = new TreeMap<>(Map.of(0L, 0L));

  /** The log is empty and continues after the entry {@code prevIndex} of {@code prevTerm}. */
  void reset(long prevIndex, long prevTerm) {
    runs.clear();
    runs.put(prevIndex, prevTerm);
  }

  /**
   * The consecutive {@code entries}, at least one, replace everything from the first one on.
   *
   * @param lastIndex that of the log without them; no term is known in a gap after it
   */
  void appended(List<LogEntry> entries, long lastIndex) {
    long first = entries.get(0).index();
    runs.tailMap(first > lastIndex + 1 ? 0 : first, true).clear();
    for (LogEntry entry : entries) {
      if (runs.isEmpty() || runs.lastEntry().getValue() != entry.term()) {
        runs.put(entry.index(), entry.term());
      }
    }
  }

  /** Forgets the runs that end before {@code index}. */
  void dropBelow(long index) {
    if (index > firstIndex()) {
      runs.headMap(runs.floorKey(index)).clear();
    }
  }

  /** The first index whose term is known. */
  long firstIndex() {
    return runs.firstKey();
  }

  /** The term at {@code index}, from {@link #firstIndex} to the last entry. */
  long at(long index) {
    return runs.floorEntry(index).getValue();
  }

  /** The terms of the entries after {@code prevIndex} up to {@code last}, at least one. */
  LogOutline outline(long prevIndex, long last, List<Long> confChanges) {
    List<LogOutline.Run> inside = new ArrayList<>();
    inside.add(new LogOutline.Run(prevIndex + 1, at(prevIndex + 1)));
    runs.subMap(prevIndex + 1, false, last, true)
        .forEach((first, term) -> inside.add(new LogOutline.Run(first, term)));
    return new LogOutline(prevIndex, at(prevIndex), inside, last, confChanges);
  }
}
