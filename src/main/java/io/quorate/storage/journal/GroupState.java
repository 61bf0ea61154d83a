package io.quorate.storage.journal;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import org.jspecify.annotations.Nullable;

/**
 * The state of the Raft group after its log events, without the entries.
 *
 * @param hardState the latest hard state
 * @param lastIndex the index of the last entry
 * @param lastTerm the term of the last entry
 * @param membersIndex the index of the entry that set {@code members}
 * @param members the latest membership, or null if none was recorded
 */
record GroupState(
    HardState hardState,
    long lastIndex,
    long lastTerm,
    long membersIndex,
    @Nullable Membership members) {

  static final GroupState INITIAL = new GroupState(HardState.INITIAL, 0, 0, 0, null);

  GroupState after(LogEvent event) {
    return switch (event) {
      case LogEvent.EntriesAppended appended -> after(LogEventCodec.AppendHeader.of(appended));
      case LogEvent.MembersChanged changed ->
          new GroupState(hardState, lastIndex, lastTerm, changed.index(), changed.members());
      case LogEvent.LogReset reset ->
          new GroupState(
              reset.hardState(),
              reset.prevIndex(),
              reset.prevTerm(),
              reset.membersIndex(),
              reset.members());
    };
  }

  GroupState after(LogEventCodec.AppendHeader appended) {
    boolean none = appended.count() == 0;
    return new GroupState(
        appended.hardState(),
        none ? lastIndex : appended.lastIndex(),
        none ? lastTerm : appended.lastTerm(),
        membersIndex,
        members);
  }

  /** Whether {@code appended} only adds entries of the last term, or none. */
  boolean keepsItsTerm(LogEventCodec.AppendHeader appended) {
    return appended.count() == 0
        || (appended.firstIndex() == lastIndex + 1 && appended.lastTerm() == lastTerm);
  }

  /** This state with a log whose last entry is {@code index} of {@code term}. */
  GroupState endingAt(long index, long term) {
    return new GroupState(hardState, index, term, membersIndex, members);
  }

  /** The event that brings an empty log to this state, without its entries. */
  LogEvent.LogReset toReset() {
    return new LogEvent.LogReset(hardState, lastIndex, lastTerm, membersIndex, members);
  }
}
