package io.quorate.storage.journal;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recovered log of one Raft group.
 *
 * @param hardState the hard state
 * @param before where the log begins, and an outline of the entries before {@code entries}; applied
 *     entries may be missing
 * @param entries the newest entries, as many as the memory limit allows
 * @param members the latest recorded membership, or null if there is none
 * @param membersIndex the index of the entry that set {@code members}
 */
public record LogContent(
    HardState hardState,
    LogOutline before,
    List<LogEntry> entries,
    @Nullable Membership members,
    long membersIndex) {
  /** The index before the first entry of the log. */
  public long prevIndex() {
    return before.prevIndex();
  }

  /** The index of the last entry of the log. */
  public long lastIndex() {
    return before.last() + entries.size();
  }

  /** The term of the entry at {@code index}, or 0 if it is unknown. */
  public long termAt(long index) {
    if (index < before.prevIndex() || index > lastIndex()) {
      return 0;
    }
    return index <= before.last()
        ? before.term(index)
        : entries.get((int) (index - before.last() - 1)).term();
  }
}
