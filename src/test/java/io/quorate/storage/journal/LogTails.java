package io.quorate.storage.journal;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Puts the log of a stopped member into states that only a cluster reaches. */
public final class LogTails {
  private LogTails() {}

  /**
   * Makes it the log of one of three members, which has appended an entry that it does not know to
   * be committed, and has then lost elections up to term 99.
   *
   * @return that entry
   */
  public static LogEntry appendUncommitted(Path dir, Bytes data) throws IOException {
    LogContent content = LogFiles.open(dir).content(0);
    long last = content.lastIndex();
    LogEntry entry = new LogEntry(content.termAt(last) + 1, last + 1, LogEntry.Kind.NORMAL, data);
    JournalSettings settings =
        JournalSettings.of(
            ConfigFactory.defaultReference()
                .getConfig("quorate.journal")
                .withValue("dir", ConfigValueFactory.fromAnyRef(dir.toString())));
    try (SegmentedLog log = SegmentedLog.open(settings)) {
      JournalFixture.write(
          log,
          new LogEvent.MembersChanged(last, Membership.of(Set.of(1L, 2L, 3L))),
          new LogEvent.EntriesAppended(
              new HardState(99, HardState.NOBODY, last), entry.index(), List.of(entry)));
    }
    return entry;
  }
}
