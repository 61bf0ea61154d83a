package io.quorate.storage.journal;

import io.quorate.core.raft.LogOutline;
import io.quorate.storage.journal.EntryIndex.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of a journal: its segments, and the sequence numbers, entry index and terms
 * of each persistence id. It covers only durable records. Thread-safe; no method does I/O.
 */
final class JournalState {
  private static final class PersistenceIdState {
    private final EntryIndex index;
    private final TermIndex terms = new TermIndex();
    private long highestSequenceNr;
    private long deletedTo;
    private long readableAfter = Long.MAX_VALUE;
    private @Nullable GroupState group;

    PersistenceIdState(int indexStepBytes) {
      index = new EntryIndex(indexStepBytes);
    }

    void reset(long prevIndex, long prevTerm) {
      index.reset(prevIndex);
      terms.reset(prevIndex, prevTerm);
    }
  }

  /**
   * A part of a segment to read.
   *
   * @param segment what to read
   * @param range from where, and up to which index
   */
  record Read(Segment segment, EntryIndex.EntryRange range) {}

  /**
   * Where a replay begins that skips applied entries.
   *
   * @param point the first message to replay
   * @param skipped what takes the place of the earlier ones; it has the latest hard state and
   *     membership, which the replay reaches in any case
   */
  record ReplayStart(EntryIndex.Point point, GroupState skipped) {}

  private final int indexStepBytes;
  private final TreeMap<String, PersistenceIdState> states = new TreeMap<>();
  private final List<Segment> segments = new ArrayList<>();

  JournalState(int indexStepBytes) {
    this.indexStepBytes = indexStepBytes;
  }

  /** Adds the next segment; the first one restores the state in its header. */
  synchronized void add(Segment segment) {
    if (segments.isEmpty()) {
      for (SegmentHeader.PersistenceIdRow row : segment.header().persistenceIds()) {
        PersistenceIdState state = stateOf(row.persistenceId());
        state.highestSequenceNr = row.highestSequenceNr();
        state.deletedTo = row.deletedTo();
        state.group = row.group();
        if (row.group() != null) {
          state.reset(row.group().lastIndex(), row.group().lastTerm());
        }
      }
    }
    segments.add(segment);
  }

  /** The header for a segment that begins now. */
  synchronized SegmentHeader newHeader(long segment, long previousEnd) {
    List<SegmentHeader.PersistenceIdRow> rows = new ArrayList<>();
    states.forEach((persistenceId, state) ->
        rows.add(
            new SegmentHeader.PersistenceIdRow(
                persistenceId, state.highestSequenceNr, state.deletedTo, state.group)));
    return new SegmentHeader(segment, previousEnd, rows);
  }

  /** A write became durable in the record at {@code offset}. */
  synchronized void written(Segment segment, long offset, WriteRecord.AppendedWrite write) {
    PersistenceIdState state = sequence(segment, write.persistenceId(), write.lastSequenceNr());
    long sequenceNr = write.lastSequenceNr() - write.events().size();
    for (LogEvent event : write.events()) {
      apply(state, new Location(segment.number(), offset, ++sequenceNr), event);
    }
  }

  /** A message was found in the record at {@code offset}. */
  synchronized void found(Segment segment, long offset, WriteRecord.Message message) {
    PersistenceIdState state = sequence(segment, message.persistenceId(), message.sequenceNr());
    if (message.payloadType() != WriteRecord.PAYLOAD_EVENT) {
      return;
    }
    LogEventCodec.AppendHeader appended = LogEventCodec.peekAppended(message.payload());
    Location place = new Location(segment.number(), offset, message.sequenceNr());
    if (appended != null && groupOf(state).keepsItsTerm(appended)) {
      append(state, place, appended);
    } else {
      apply(state, place, LogEventCodec.decode(message.payload().duplicate()));
    }
  }

  /** Everything up to {@code sequenceNr} of {@code persistenceId} is deleted. */
  synchronized void deleted(String persistenceId, long sequenceNr) {
    PersistenceIdState state = stateOf(persistenceId);
    state.deletedTo = Math.max(state.deletedTo, sequenceNr);
  }

  synchronized long highestSequenceNr(String persistenceId) {
    PersistenceIdState state = states.get(persistenceId);
    return state == null ? 0 : state.highestSequenceNr;
  }

  synchronized long deletedTo(String persistenceId) {
    PersistenceIdState state = states.get(persistenceId);
    return state == null ? 0 : state.deletedTo;
  }

  /**
   * The last sequence number that may be deleted, in whole segments, if the entries at and below
   * {@code index} are no longer needed; 0 if none.
   */
  synchronized long deletableTo(String persistenceId, long index) {
    for (int i = segments.size() - 1; i > 0; i--) {
      SegmentHeader.PersistenceIdRow row = segments.get(i).stateOf(persistenceId);
      GroupState group = row.group();
      if (group != null && group.lastIndex() <= index) {
        return row.highestSequenceNr();
      }
    }
    return 0;
  }

  /** See {@link SegmentedLog#keepReadableAfter}. */
  synchronized void keepReadableAfter(String persistenceId, long index) {
    stateOf(persistenceId).readableAfter = index;
  }

  /** See {@link LogReader#bytesAfterSegments}. */
  synchronized NavigableMap<Long, Long> bytesAfterSegments(String persistenceId) {
    NavigableMap<Long, Long> bytesAfter = new TreeMap<>();
    long bytes = 0;
    for (int i = segments.size() - 1; i > 0; i--) {
      bytes += segments.get(i).end();
      GroupState group = segments.get(i).stateOf(persistenceId).group();
      if (group != null) {
        bytesAfter.putIfAbsent(group.lastIndex(), bytes);
      }
    }
    return bytesAfter;
  }

  /** Removes and returns the oldest segments whose messages are all deleted, never the last one. */
  synchronized List<Segment> removeUnneeded() {
    List<Segment> unneeded = new ArrayList<>();
    while (segments.size() > 1 && isUnneeded(segments.get(0), segments.get(1))) {
      unneeded.add(segments.remove(0));
    }
    if (!unneeded.isEmpty()) {
      Segment first = segments.get(0);
      for (SegmentHeader.PersistenceIdRow row : first.header().persistenceIds()) {
        if (row.group() != null) {
          PersistenceIdState state = stateOf(row.persistenceId());
          state.index.dropSegmentsBelow(first.number());
          state.terms.dropBelow(state.index.firstIndex() - 1);
        }
      }
    }
    return unneeded;
  }

  /** The segments now, oldest first. */
  synchronized List<Segment> segments() {
    return List.copyOf(segments);
  }

  /** A persistence id that lacks messages since an earlier segment is missing, or null. */
  synchronized @Nullable String incompletePersistenceId() {
    for (SegmentHeader.PersistenceIdRow row : segments.get(0).header().persistenceIds()) {
      if (row.highestSequenceNr() > deletedTo(row.persistenceId())) {
        return row.persistenceId();
      }
    }
    return null;
  }

  /** The index of the first entry that can be read; above {@link #lastIndex} if there is none. */
  synchronized long firstIndex(String persistenceId) {
    PersistenceIdState state = states.get(persistenceId);
    return state == null ? 1 : state.index.firstIndex();
  }

  /** The index of the last entry. */
  synchronized long lastIndex(String persistenceId) {
    PersistenceIdState state = states.get(persistenceId);
    return state == null ? 0 : state.index.lastIndex();
  }

  /** The state of the Raft group of {@code persistenceId}; null if it has none. */
  synchronized @Nullable GroupState group(String persistenceId) {
    PersistenceIdState state = states.get(persistenceId);
    return state == null ? null : state.group;
  }

  /** The ranges to read for the entries from {@code from} to {@code to}, both inclusive. */
  synchronized List<Read> plan(String persistenceId, long from, long to) {
    List<Read> plan = new ArrayList<>();
    PersistenceIdState state = states.get(persistenceId);
    if (state != null && !segments.isEmpty()) {
      long first = segments.get(0).number();
      for (EntryIndex.EntryRange range : state.index.plan(from, to)) {
        plan.add(new Read(segments.get((int) (range.point().place().segment() - first)), range));
      }
    }
    return plan;
  }

  /**
   * The latest place where a replay can begin without missing an entry above {@code appliedIndex};
   * null if it must begin with the first message.
   */
  synchronized @Nullable ReplayStart replayStart(String persistenceId, long appliedIndex) {
    PersistenceIdState state = states.get(persistenceId);
    boolean hasStore = appliedIndex > 0 && appliedIndex != LogRecovery.AS_COMMITTED;
    if (state == null || state.group == null || !hasStore) {
      return null;
    }
    EntryIndex.Point point = state.index.floor(appliedIndex + 1);
    if (point == null
        || point.index() <= state.terms.firstIndex()
        || point.place().sequenceNr() - 1 <= state.deletedTo) {
      return null;
    }
    long last = point.index() - 1;
    return new ReplayStart(point, state.group.endingAt(last, state.terms.at(last)));
  }

  /** {@code outline} with all entries before it that can be read. */
  synchronized LogOutline withOlderEntries(String persistenceId, LogOutline outline) {
    PersistenceIdState state = states.get(persistenceId);
    if (state == null) {
      return outline;
    }
    long prevIndex = Math.max(state.index.firstIndex() - 1, state.terms.firstIndex());
    return prevIndex < outline.prevIndex()
        ? state.terms.outline(prevIndex, outline.last(), outline.confChanges())
        : outline;
  }

  private boolean isUnneeded(Segment segment, Segment next) {
    for (Map.Entry<String, Long> last : segment.lastSequenceNrs().entrySet()) {
      PersistenceIdState state = stateOf(last.getKey());
      GroupState group = next.stateOf(last.getKey()).group();
      if (last.getValue() > state.deletedTo
          || (group != null && group.lastIndex() > state.readableAfter)) {
        return false;
      }
    }
    return true;
  }

  private PersistenceIdState sequence(Segment segment, String persistenceId, long sequenceNr) {
    PersistenceIdState state = stateOf(persistenceId);
    state.highestSequenceNr = Math.max(state.highestSequenceNr, sequenceNr);
    segment.noteSequenceNr(persistenceId, state.highestSequenceNr);
    return state;
  }

  private static void apply(PersistenceIdState state, Location place, LogEvent event) {
    if (event instanceof LogEvent.EntriesAppended appended) {
      LogEventCodec.AppendHeader header = LogEventCodec.AppendHeader.of(appended);
      if (!groupOf(state).keepsItsTerm(header)) {
        state.terms.appended(appended.entries(), state.index.lastIndex());
      }
      append(state, place, header);
      return;
    }
    state.group = groupOf(state).after(event);
    if (event instanceof LogEvent.LogReset reset) {
      state.reset(reset.prevIndex(), reset.prevTerm());
    }
  }

  private static void append(
      PersistenceIdState state, Location place, LogEventCodec.AppendHeader appended) {
    state.group = groupOf(state).after(appended);
    if (appended.count() > 0) {
      state.index.appended(appended.firstIndex(), appended.lastIndex(), place);
    }
  }

  private static GroupState groupOf(PersistenceIdState state) {
    return state.group == null ? GroupState.INITIAL : state.group;
  }

  private PersistenceIdState stateOf(String persistenceId) {
    return states.computeIfAbsent(persistenceId, id -> new PersistenceIdState(indexStepBytes));
  }
}
