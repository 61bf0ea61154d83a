package io.quorate.storage.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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

  /**
   * Deletes the entries up to {@code index} of {@code term}, which a synced store contains, with
   * their files. The later entries move to a new segment in one record, so that a crash leaves the
   * log whole.
   *
   * @throws IOException if they exceed {@code movedBytesMax}, or a file remains
   */
  public void eraseTo(long index, long term, long movedBytesMax) throws IOException {
    GroupState group = Objects.requireNonNull(log.state().group(LogEvent.PERSISTENCE_ID));
    long last = group.lastIndex();
    List<LogEntry> later = last > index ? read(index + 1, last, movedBytesMax) : List.of();
    if (index + later.size() != last) {
      throw new IOException("too many of its entries are not applied");
    }
    HardState known = group.hardState();
    HardState hard = new HardState(known.term(), known.vote(), Math.max(known.commit(), index));
    List<LogEvent> events =
        List.of(
            new LogEvent.LogReset(hard, index, term, group.membersIndex(), group.members()),
            new LogEvent.EntriesAppended(hard, index + 1, later));
    long replaced = log.state().highestSequenceNr(LogEvent.PERSISTENCE_ID);
    CompletableFuture<SegmentedLog.Boundary> boundary = log.endSegment();
    log.append(record -> {
      WriteRecord.begin(record, LogEvent.PERSISTENCE_ID, true, replaced + 1, events.size(), "");
      events.forEach(event -> WriteRecord.putEvent(record, 0, "", event));
      return List.of(
          new WriteRecord.AppendedWrite(LogEvent.PERSISTENCE_ID, replaced + events.size(), events));
    });
    log.deleteTo(LogEvent.PERSISTENCE_ID, replaced);
    log.saveSyncedOffset();
    log.awaitBackground();
    if (log.hasFilesBefore(boundary.join())) {
      throw new IOException("its files cannot be deleted");
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
