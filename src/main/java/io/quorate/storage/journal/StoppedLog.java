package io.quorate.storage.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.quorate.base.Membership;
import io.quorate.core.raft.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of a stopped member, for tools. Opening it reads all of it and ends a torn record, as the
 * next start would. For one thread; blocks.
 */
public final class StoppedLog implements Closeable {
  private final SegmentedLog log;
  private final LogReader reader;

  private StoppedLog(SegmentedLog log) {
    this.log = log;
    this.reader = new LogReader(log);
  }

  /**
   * Opens the log in {@code dir}.
   *
   * @throws CorruptJournalException if it is damaged
   * @throws IOException if another process uses it
   */
  public static StoppedLog open(Path dir) throws IOException {
    Config settings =
        ConfigFactory.parseResources("quorate-journal.conf")
            .getConfig("quorate.journal")
            .withValue("dir", ConfigValueFactory.fromAnyRef(dir.toString()));
    return new StoppedLog(SegmentedLog.openForTool(JournalSettings.of(settings)));
  }

  /**
   * The last entry that is certainly committed. A member with the only vote would commit all of its
   * log at its next start. Another one may have entries that a majority does not have.
   *
   * @param membership the membership, as far as the store knows it
   */
  public long committedIndex(Membership membership) {
    GroupState group = log.state().group(LogEvent.PERSISTENCE_ID);
    if (group == null) {
      return 0;
    }
    @Nullable Membership noted = group.members();
    if ((noted == null ? membership : noted).voters().size() == 1) {
      return group.lastIndex();
    }
    // A membership is recorded once it is applied.
    return Math.max(group.hardState().commit(), Math.min(group.membersIndex(), group.lastIndex()));
  }

  /** The index of the last entry; 0 if there is none. */
  public long lastIndex() {
    GroupState group = log.state().group(LogEvent.PERSISTENCE_ID);
    return group == null ? 0 : group.lastIndex();
  }

  /** The entries from {@code from} on, up to {@code bytesMax}, but at least one if there is any. */
  public List<LogEntry> read(long from, long to, long bytesMax) throws IOException {
    return reader.read(from, to, bytesMax);
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
