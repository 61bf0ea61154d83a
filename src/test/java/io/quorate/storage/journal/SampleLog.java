package io.quorate.storage.journal;

import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A log with entries, for tests that read them. */
public final class SampleLog implements AutoCloseable {
  private static final long SEGMENT_BYTES = 2 << 10;

  private final SegmentedLog log;
  private final List<LogEntry> entries;

  /** Writes the entries 1 to {@code last} of term 1 in {@code directory}. */
  public SampleLog(Path directory, long last) throws IOException {
    log =
        SegmentedLog.open(
            JournalFixture.settings(directory, SEGMENT_BYTES), FailingDisk.withoutSyncs());
    JournalFixture.write(log, JournalFixture.append(1, 1, last));
    entries = JournalFixture.append(1, 1, last).entries();
  }

  /** A reader of the log. */
  public LogReader reader() {
    return new LogReader(log);
  }

  /** The entries in the log; entry {@code i} is at place {@code i - 1}. */
  public List<LogEntry> entries() {
    return entries;
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
