package io.quorate.storage.journal;

import io.quorate.base.Bytes;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/** Helpers for tests of the journal: write events without actors, and inspect the files. */
final class JournalFixture {
  static final String RAFT_0 = LogEvent.PERSISTENCE_ID;

  private JournalFixture() {}

  static JournalSettings settings(Path directory, long segmentBytes) {
    return new JournalSettings(directory, segmentBytes, segmentBytes, 16 << 20, 256, 64 << 10);
  }

  static HardState state(long term) {
    return new HardState(term, 1, 0);
  }

  static LogEntry entry(long term, long index, String data) {
    return new LogEntry(term, index, LogEntry.Kind.NORMAL, Bytes.utf8(data));
  }

  /**
   * Entries of {@code term} from {@code first} to {@code last} whose payloads show index and term.
   */
  static LogEvent.EntriesAppended append(long term, long first, long last) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      entries.add(entry(term, index, "value of " + index + " in term " + term));
    }
    return new LogEvent.EntriesAppended(state(term), first, entries);
  }

  /** Writes {@code events} as one record, each as a write of its own. */
  static void write(SegmentedLog log, LogEvent... events) throws IOException {
    write(log, RAFT_0, events);
  }

  /** The same for the persistence id {@code id}. */
  static void write(SegmentedLog log, String id, LogEvent... events) throws IOException {
    log.append(buffer -> {
      List<WriteRecord.AppendedWrite> written = new ArrayList<>();
      for (LogEvent event : events) {
        long sequenceNr = log.state().highestSequenceNr(id) + 1;
        for (WriteRecord.AppendedWrite before : written) {
          sequenceNr += before.persistenceId().equals(id) ? 1 : 0;
        }
        WriteRecord.begin(buffer, id, true, sequenceNr, 1, "writer");
        WriteRecord.putEvent(buffer, 0, "", event);
        written.add(new WriteRecord.AppendedWrite(id, sequenceNr, List.of(event)));
      }
      return written;
    });
  }

  /** All events, after the result of the deleted ones. */
  static List<LogEvent> replay(SegmentedLog log) throws IOException {
    return replay(log, 0);
  }

  /** The log as a member recovers it that has applied {@code appliedIndex}. */
  static LogContent recover(SegmentedLog log, long appliedIndex, long tailBytesMax)
      throws IOException {
    LogRecovery recovery = new LogRecovery(appliedIndex, tailBytesMax);
    replay(log, appliedIndex).forEach(recovery::apply);
    return recovery.content(new LogReader(log));
  }

  /** The events that a member needs that has applied {@code appliedIndex}. */
  static List<LogEvent> replay(SegmentedLog log, long appliedIndex) throws IOException {
    return replay(log, RAFT_0, appliedIndex);
  }

  /** The same for the persistence id {@code id}. */
  static List<LogEvent> replay(SegmentedLog log, String id, long appliedIndex) throws IOException {
    List<LogEvent> events = new ArrayList<>();
    JournalScan.Visitor visitor =
        new JournalScan.Visitor() {
          @Override
          public void prefix(GroupState state, long sequenceNr) {
            events.add(state.toReset());
          }

          @Override
          public void message(WriteRecord.Message message) {
            events.add(LogEventCodec.decode(message.payload()));
          }
        };
    new JournalScan(log, id, 1, Long.MAX_VALUE, Long.MAX_VALUE, visitor).run(appliedIndex);
    return events;
  }

  /** Copies the present files of {@code from}, as a crash would leave them. */
  static Path copy(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path target = to.resolve(from.relativize(file).toString());
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
            return FileVisitResult.CONTINUE;
          }
        });
    return to;
  }

  static Path segment(Path directory, long number) {
    return Segment.pathOf(directory, number);
  }

  /** The end of the last record of the last segment. */
  static long end(SegmentedLog log) {
    List<Segment> segments = log.state().segments();
    return segments.get(segments.size() - 1).end();
  }

  static int segments(SegmentedLog log) {
    return log.state().segments().size();
  }
}
