package io.quorate.core.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The work that has accumulated since the last {@link RaftCore#ready}. All of it may run in
 * parallel, except for the orders named here.
 *
 * @param persist the write for the journal, or null. The next one is handed out only after {@link
 *     RaftCore#persisted} has acknowledged this one
 * @param messages messages to send at once
 * @param messagesAfterPersist messages to send once {@code persist} is durable: votes, vote
 *     requests and responses to appends. Empty when {@code persist} is null
 * @param committed entries to apply in order, after all earlier ones; each is committed, and
 *     durable on this member. Acknowledged by {@link RaftCore#applied}
 * @param reads reads whose read index is confirmed
 * @param softState the role, leader and term, or null when unchanged. When it changes, the owner
 *     must request unanswered reads again
 */
public record Ready(
    @Nullable Persist persist,
    List<Message> messages,
    List<Message> messagesAfterPersist,
    List<LogEntry> committed,
    List<ReadState> reads,
    @Nullable SoftState softState) {

  /** Nothing to do. */
  public static final Ready NOTHING =
      new Ready(null, List.of(), List.of(), List.of(), List.of(), null);

  /** Whether there is nothing to do. */
  public boolean isEmpty() {
    return persist == null
        && messages.isEmpty()
        && committed.isEmpty()
        && reads.isEmpty()
        && softState == null;
  }

  /**
   * One atomic write to the journal.
   *
   * @param ticket what {@link RaftCore#persisted} is called with; grows by one
   * @param hardState the present hard state. Its commit index is more than a hint if the entries
   *     contain a membership change: the commit of the previous change must be durable with it
   * @param entries the entries to append; they replace everything in the journal from the index of
   *     the first one on. May be empty
   * @param snapshot if not null, this snapshot, whose content has arrived, first replaces the state
   *     machine and the whole log; {@code entries} follow it
   */
  public record Persist(
      long ticket, HardState hardState, List<LogEntry> entries, @Nullable SnapshotMeta snapshot) {}
}
