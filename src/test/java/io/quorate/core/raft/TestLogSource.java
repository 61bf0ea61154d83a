package io.quorate.core.raft;

import java.util.ArrayList;
import java.util.List;

/** A {@link LogSource} for tests: the entries of a journal, which survive every crash. */
final class TestLogSource implements LogSource {
  private final List<LogEntry> entries = new ArrayList<>();

  /** All entries, in order. */
  List<LogEntry> all() {
    return List.copyOf(entries);
  }

  /** Appends {@code added}, after discarding everything from its first index on. */
  void append(List<LogEntry> added) {
    if (!added.isEmpty()) {
      long first = added.get(0).index();
      entries.removeIf(entry -> entry.index() >= first);
      entries.addAll(added);
    }
  }

  /** Deletes the entries up to {@code index}. */
  void trim(long index) {
    entries.removeIf(entry -> entry.index() <= index);
  }

  /** Deletes everything. */
  void clear() {
    entries.clear();
  }

  @Override
  public List<LogEntry> entries(long from, long to, long bytesMax) {
    List<LogEntry> read = new ArrayList<>();
    long bytes = 0;
    for (LogEntry entry : entries) {
      if (entry.index() >= from && entry.index() < to) {
        bytes += entry.sizeBytes();
        if (bytes > bytesMax && !read.isEmpty()) {
          break;
        }
        read.add(entry);
      }
    }
    return read;
  }
}
