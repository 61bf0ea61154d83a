package io.quorate.storage.journal;

import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replays the messages of one persistence id, in their order. Used once, by one thread. */
final class JournalScan {
  /** Receives the messages. */
  interface Visitor {
    /**
     * All messages up to {@code sequenceNr} are deleted or skipped; {@code state} replaces them.
     */
    void prefix(GroupState state, long sequenceNr);

    /** The next message; its payload is valid during the call. */
    void message(WriteRecord.Message message);
  }

  private final SegmentedLog log;
  private final String persistenceId;
  private final long to;
  private final long deletedTo;
  private final Visitor visitor;
  private long from;
  private long left;
  private boolean wantsDeletedPrefix;
  private @Nullable GroupState state;

  /**
   * Reads the messages from {@code from} to {@code to}, both inclusive, that are not deleted, at
   * most {@code max} of them. If {@code from} is deleted and the persistence id belongs to a Raft
   * group, the visitor first receives the result of the deleted messages.
   */
  JournalScan(
      SegmentedLog log, String persistenceId, long from, long to, long max, Visitor visitor) {
    this.log = log;
    this.persistenceId = persistenceId;
    this.from = from;
    this.to = to;
    this.left = max;
    this.visitor = visitor;
    this.deletedTo = log.state().deletedTo(persistenceId);
  }

  /**
   * Reads the messages. A replay of a whole Raft log skips those that hold only entries up to
   * {@code appliedIndex}, as far as the sparse index allows; 0 skips none.
   */
  void run(long appliedIndex) throws IOException {
    JournalState.ReplayStart start =
        readsAll() ? log.state().replayStart(persistenceId, appliedIndex) : null;
    if (start == null) {
      readFromSegmentStart();
    } else {
      readFrom(start);
    }
  }

  private boolean readsAll() {
    long highest = log.state().highestSequenceNr(persistenceId);
    return from <= 1 && to >= highest && left >= highest;
  }

  private void readFrom(JournalState.ReplayStart start) throws IOException {
    EntryIndex.Location place = start.point().place();
    from = place.sequenceNr();
    visitor.prefix(start.skipped(), from - 1);
    for (Segment segment : log.state().segments()) {
      if (segment.number() >= place.segment()) {
        scan(segment, segment.number() == place.segment() ? place.offset() : 0);
      }
    }
  }

  private void readFromSegmentStart() throws IOException {
    List<Segment> segments = log.state().segments();
    int first = firstSegment(segments);
    wantsDeletedPrefix = from <= deletedTo;
    if (wantsDeletedPrefix) {
      state = segments.get(first).stateOf(persistenceId).group();
    }
    for (int i = first; i < segments.size() && left > 0; i++) {
      if (segments.get(i).stateOf(persistenceId).highestSequenceNr() >= to) {
        break;
      }
      scan(segments.get(i), 0);
    }
    visitDeletedPrefix();
  }

  private int firstSegment(List<Segment> segments) {
    long needed = Math.max(deletedTo, from - 1);
    for (int i = segments.size() - 1; i > 0; i--) {
      if (segments.get(i).stateOf(persistenceId).highestSequenceNr() <= needed) {
        return i;
      }
    }
    return 0;
  }

  private void scan(Segment segment, long offset) throws IOException {
    List<Segment> all = log.state().segments();
    Progress.current().report("recovering the log", all.indexOf(segment), all.size());
    try (RecordReader reader = log.read(segment, offset)) {
      while (left > 0 && reader.next()) {
        if (reader.type() == RecordBuffer.Type.WRITES) {
          for (WriteRecord.Message message : WriteRecord.read(reader.body())) {
            if (message.persistenceId().equals(persistenceId)) {
              take(message);
            }
          }
        }
      }
      if (left > 0 && reader.position() != segment.end()) {
        throw reader.corrupt("record cannot be read again");
      }
    } catch (NoSuchFileException e) {
      throw new IOException("journal was compacted while it was read", e);
    }
  }

  private void take(WriteRecord.Message message) {
    if (message.sequenceNr() <= deletedTo) {
      if (wantsDeletedPrefix && message.payloadType() == WriteRecord.PAYLOAD_EVENT) {
        GroupState before = state == null ? GroupState.INITIAL : state;
        state = before.after(LogEventCodec.decode(message.payload()));
      }
    } else if (message.sequenceNr() >= from && message.sequenceNr() <= to && left > 0) {
      visitDeletedPrefix();
      left--;
      visitor.message(message);
    }
  }

  private void visitDeletedPrefix() {
    if (state != null) {
      visitor.prefix(state, deletedTo);
      state = null;
    }
  }
}
