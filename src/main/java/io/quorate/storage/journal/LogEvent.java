package io.quorate.storage.journal;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event of the Raft log. Replay applies events in the order in which they became durable. A
 * journal can delete only a prefix, so events that append entries also discard a conflicting
 * suffix.
 *
 * <p>Example: {@code append(1, [a b c])}, {@code append(3, [d])}, {@code append(4, [e])} is the log
 * {@code a b d e}.
 */
public sealed interface LogEvent {
  /** The persistence id of the Raft log. */
  String PERSISTENCE_ID = "raft-0";

  /**
   * Entries were appended, after everything at and above {@code firstIndex} was discarded. Without
   * entries nothing is discarded and only the hard state has changed.
   *
   * @param hardState the whole hard state after this event
   * @param firstIndex the index of the first of {@code entries}
   * @param entries consecutive in index
   */
  record EntriesAppended(HardState hardState, long firstIndex, List<LogEntry> entries)
      implements LogEvent {
    /** Copies the list. */
    public EntriesAppended {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The membership that holds once the entry at {@code index} is applied.
   *
   * @param index the index of the entry that changed it
   * @param members the new membership
   */
  record MembersChanged(long index, Membership members) implements LogEvent {}

  /**
   * The log was replaced by a snapshot, or its older part was compacted: it is empty and continues
   * after {@code prevIndex}.
   *
   * @param hardState the whole hard state after this event
   * @param prevIndex the index before the next entry
   * @param prevTerm the term of the entry at {@code prevIndex}
   * @param membersIndex the index of the entry that set {@code members}
   * @param members the membership, or null if none was recorded
   */
  record LogReset(
      HardState hardState,
      long prevIndex,
      long prevTerm,
      long membersIndex,
      @Nullable Membership members)
      implements LogEvent {}
}
