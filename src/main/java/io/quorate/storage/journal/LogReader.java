package io.quorate.storage.journal;

import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * Reads entries of one Raft group from the segments, for followers that need entries no longer in
 * memory. It returns what is durable at the time of the call. Every call does file I/O.
 * Thread-safe, also while the journal is written.
 */
public final class LogReader {
  /** The requested entries are no longer in the journal. */
  public static final class CompactedException extends IOException {
    private static final long serialVersionUID = 1L;

    /** The entry {@code index} was requested, but {@code firstIndex} is the oldest one. */
    public CompactedException(long index, long firstIndex) {
      super("entry " + index + " is compacted, the journal begins at " + firstIndex);
    }
  }

  private final SegmentedLog log;

  LogReader(SegmentedLog log) {
    this.log = log;
  }

  /** The index of the oldest entry that can be read; above {@link #lastIndex} if there is none. */
  public long firstIndex() {
    return log.state().firstIndex(LogEvent.PERSISTENCE_ID);
  }

  /** The index of the last durable entry, 0 if there never was one. */
  public long lastIndex() {
    return log.state().lastIndex(LogEvent.PERSISTENCE_ID);
  }

  /**
   * The entries from {@code from} to {@code to}, both inclusive, as far as they are durable, up to
   * {@code bytesMax} (as {@link LogEntry#sizeBytes} counts), but at least one if there is any.
   * Throws {@link CompactedException} if {@code from} is below {@link #firstIndex}, and {@link
   * CorruptJournalException} if a record cannot be read again.
   */
  public List<LogEntry> read(long from, long to, long bytesMax) throws IOException {
    List<JournalState.Read> plan = log.state().plan(LogEvent.PERSISTENCE_ID, from, to);
    if (plan.isEmpty() && from <= Math.min(to, lastIndex())) {
      throw new CompactedException(from, firstIndex());
    }
    Collector collector = new Collector(from, bytesMax);
    try {
      for (JournalState.Read read : plan) {
        if (!readRange(read, collector)) {
          break;
        }
      }
    } catch (NoSuchFileException e) {
      throw new CompactedException(from, firstIndex());
    }
    return collector.entries;
  }

  /** For the last index of each complete segment, the bytes of all later segments. Does no I/O. */
  public NavigableMap<Long, Long> bytesAfterSegments() {
    return log.state().bytesAfterSegments(LogEvent.PERSISTENCE_ID);
  }

  /** {@code outline} with all entries before it that can be read. Does no I/O. */
  LogOutline withOlderEntries(LogOutline outline) {
    return log.state().withOlderEntries(LogEvent.PERSISTENCE_ID, outline);
  }

  /** Reads one range; false once the collector is full. */
  private boolean readRange(JournalState.Read read, Collector collector) throws IOException {
    long end = read.range().endIndex();
    try (RecordReader reader = log.read(read.segment(), read.range().point().place().offset())) {
      while (collector.next() < end) {
        if (!reader.next()) {
          throw reader.corrupt("record with entry " + collector.next() + " cannot be read again");
        }
        if (reader.type() == RecordBuffer.Type.WRITES) {
          for (WriteRecord.Message message : WriteRecord.read(reader.body())) {
            if (message.payloadType() == WriteRecord.PAYLOAD_EVENT
                && message.persistenceId().equals(LogEvent.PERSISTENCE_ID)) {
              collector.take(message, end);
            }
          }
          // Only between records: a later write of the same record may replace an earlier one.
          if (collector.full()) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private static final class Collector {
    private final List<LogEntry> entries = new ArrayList<>();
    private final long from;
    private final long bytesMax;
    private long bytes;
    private boolean overflowed;

    Collector(long from, long bytesMax) {
      this.from = from;
      this.bytesMax = bytesMax;
    }

    long next() {
      return from + entries.size();
    }

    boolean full() {
      int last = entries.size() - 1;
      while (last > 0 && bytes > bytesMax) {
        bytes -= entries.remove(last).sizeBytes();
        last--;
        overflowed = true;
      }
      return !entries.isEmpty() && (overflowed || bytes >= bytesMax);
    }

    void take(WriteRecord.Message message, long end) {
      LogEventCodec.AppendHeader fixed = LogEventCodec.peekAppended(message.payload());
      if (fixed == null
          || fixed.count() == 0
          || fixed.firstIndex() >= end
          || fixed.lastIndex() < from) {
        return;
      }
      LogEvent event = LogEventCodec.decode(message.payload());
      if (!(event instanceof LogEvent.EntriesAppended appended)) {
        return;
      }
      while (next() > Math.max(appended.firstIndex(), from)) {
        bytes -= entries.remove(entries.size() - 1).sizeBytes();
      }
      for (LogEntry entry : appended.entries()) {
        if (entry.index() == next() && entry.index() < end) {
          entries.add(entry);
          bytes += entry.sizeBytes();
        }
      }
    }
  }
}
