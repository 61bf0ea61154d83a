package io.quorate.core.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;

/**
 * The parts of history slices that full streams have not taken yet. A stream often takes a fraction
 * of a slice at a time, and would otherwise have the rest read again for each fraction. Bounded in
 * bytes: the oldest slice is dropped first.
 */
final class KeptSlices {
  /** The hub looks at each slice after every message. */
  private static final int SLICES_MAX = 16;

  /**
   * All events from the revision {@code from}, inclusive, to {@code end}, exclusive.
   *
   * @param read the read that has returned them
   */
  record Slice(
      HistoryRead.Events read, long from, List<RevisionEvents> changes, long end, long bytes) {
    static Slice of(HistoryRead.Events read, long from, List<RevisionEvents> changes, long end) {
      List<RevisionEvents> rest = new ArrayList<>();
      long bytes = 0;
      for (RevisionEvents change : changes) {
        if (change.revision() >= from) {
          // The events may be a view of a list that also has the earlier revisions.
          rest.add(new RevisionEvents(change.revision(), List.copyOf(change.events())));
          bytes += change.sizeBytes();
        }
      }
      return new Slice(read, from, rest, end, bytes);
    }

    /** Whether this has the next revision of {@code watcher}, with all that the watch needs. */
    boolean serves(Watcher watcher) {
      return from <= watcher.nextRevision && watcher.nextRevision < end && read.serves(watcher);
    }
  }

  private final WatcherStates states;
  private final long bytesMax;
  private final List<Slice> slices = new ArrayList<>();

  KeptSlices(WatcherStates states, long bytesMax) {
    this.states = states;
    this.bytesMax = bytesMax;
  }

  /** The slices, oldest first. */
  List<Slice> all() {
    return slices;
  }

  long bytes() {
    long bytes = 0;
    for (Slice slice : slices) {
      bytes += slice.bytes();
    }
    return bytes;
  }

  /** Keeps the part of the result of {@code read} that slow watches still need, if it fits. */
  void add(HistoryRead.Events read, HistorySlice.Events result) {
    long needed = states.firstNeeded(read.fromRevision());
    if (needed >= result.nextRevision()) {
      return;
    }
    Slice slice = Slice.of(read, needed, result.changes(), result.nextRevision());
    if (slice.bytes() <= bytesMax) {
      slices.add(slice);
      while (bytes() > bytesMax || slices.size() > SLICES_MAX) {
        slices.remove(0);
      }
    }
  }

  /** Drops the revisions that no slow watch needs any more. */
  void trim() {
    for (ListIterator<Slice> each = slices.listIterator(); each.hasNext(); ) {
      Slice slice = each.next();
      long needed = states.firstNeeded(slice.from());
      if (needed >= slice.end()) {
        each.remove();
      } else if (needed > slice.from()) {
        each.set(Slice.of(slice.read(), needed, slice.changes(), slice.end()));
      }
    }
  }

  /** Drops the slices that a compaction at {@code compactRevision} has outdated. */
  void onCompacted(long compactRevision) {
    slices.removeIf(slice -> slice.from() <= compactRevision);
  }

  /** Whether all unsynced watches with the next revision {@code position} can go on from here. */
  boolean serveAllAt(long position) {
    return !slices.isEmpty()
        && states.unsyncedAt(position).stream()
            .allMatch(watcher -> slices.stream().anyMatch(slice -> slice.serves(watcher)));
  }
}
