package io.quorate.tools.console;

import io.quorate.client.Change;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The newest changes that the page has not seen, and a count of the others. Thread-safe. */
final class Backlog {
  static final int CHANGES_MAX = 50;

  /** The newest change is kept even if it is larger. */
  static final long BYTES_MAX = 2 << 20;

  /** Changes, oldest first, and how many were skipped before them. */
  record Batch(long skipped, List<Change> changes) {}

  private final Deque<Change> changes = new ArrayDeque<>();
  private long bytes;
  private long skipped;

  /** Adds complete revisions, so that a page can resume after the last change of a batch. */
  synchronized void addAll(List<Change> more) {
    more.forEach(this::add);
  }

  private void add(Change change) {
    changes.addLast(change);
    bytes += size(change);
    while (changes.size() > CHANGES_MAX || (bytes > BYTES_MAX && changes.size() > 1)) {
      bytes -= size(changes.removeFirst());
      skipped++;
    }
  }

  private static int size(Change change) {
    return change.key().size() + change.kv().value().size();
  }

  synchronized Batch take() {
    Batch batch = new Batch(skipped, List.copyOf(changes));
    changes.clear();
    bytes = 0;
    skipped = 0;
    return batch;
  }
}
