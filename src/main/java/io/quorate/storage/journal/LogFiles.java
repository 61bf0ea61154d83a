package io.quorate.storage.journal;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of a stopped member, read without any change. Opening it reads and checks all records.
 * Not thread-safe; blocks.
 */
public final class LogFiles {
  /** The most bytes of entries that are kept in memory. */
  private static final long TAIL_BYTES_MAX = 16L << 20;

  /** Receives the log in the order in which it was written. */
  public interface Visitor {
    /** A file begins. */
    void segment(Path file);

    /** An event. Later ones may replace entries of earlier ones, see {@link LogEvent}. */
    void event(LogEvent event);
  }

  private final JournalSettings settings;
  private final ReadOnlyDisk disk;
  private final JournalState state;

  private LogFiles(Path directory, @Nullable LogTruncation cut) throws IOException {
    this.settings =
        JournalSettings.of(
            ConfigFactory.defaultReference()
                .getConfig("quorate.journal")
                .withValue("dir", ConfigValueFactory.fromAnyRef(directory.toString())));
    this.disk = new ReadOnlyDisk(cut);
    this.state = JournalOpener.open(settings, disk).state();
  }

  /**
   * Reads and checks the log in {@code directory}.
   *
   * @throws CorruptJournalException if it is damaged
   */
  public static LogFiles open(Path directory) throws IOException {
    return new LogFiles(directory, null);
  }

  /** The log as it would be after {@code cut}; throws as {@link #open} does. */
  public static LogFiles after(LogTruncation cut) throws IOException {
    return new LogFiles(cut.file().resolveSibling(""), cut);
  }

  /** What the next start will do to the log, one line each. */
  public List<String> repairs() {
    return disk.repairs();
  }

  /** The first entry that the log still has; above the last one if there is none. */
  public long firstIndex() {
    return state.firstIndex(LogEvent.PERSISTENCE_ID);
  }

  /** The log as a member recovers it whose store has applied {@code appliedIndex}. */
  public LogContent content(long appliedIndex) throws IOException {
    LogRecovery recovery = new LogRecovery(appliedIndex, TAIL_BYTES_MAX);
    List<Segment> segments = state.segments();
    GroupState base =
        segments.isEmpty() ? null : segments.get(0).stateOf(LogEvent.PERSISTENCE_ID).group();
    if (base != null) {
      recovery.apply(base.toReset());
    }
    read(
        new Visitor() {
          @Override
          public void segment(Path file) {}

          @Override
          public void event(LogEvent event) {
            recovery.apply(event);
          }
        });
    return recovery.content();
  }

  /** Reads all events, also those of entries that a checkpoint contains. */
  public void read(Visitor visitor) throws IOException {
    for (Segment segment : state.segments()) {
      Progress.current().report("reading the entries of the log", 0, 0);
      visitor.segment(segment.path());
      try (RecordReader reader =
          new RecordReader(
              disk.openReadOnly(segment.path()),
              segment.path(),
              0,
              segment.end(),
              settings.recordBytesMax())) {
        while (reader.next()) {
          if (reader.type() == RecordBuffer.Type.WRITES) {
            for (WriteRecord.Message message : WriteRecord.read(reader.body())) {
              if (message.payloadType() == WriteRecord.PAYLOAD_EVENT) {
                visitor.event(LogEventCodec.decode(message.payload()));
              }
            }
          }
        }
      }
    }
  }
}
