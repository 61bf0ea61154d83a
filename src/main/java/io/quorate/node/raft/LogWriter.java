package io.quorate.node.raft;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.node.request.ProposalObserver;
import io.quorate.storage.journal.LogContent;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Writes what {@link io.quorate.core.raft.RaftCore} wants persisted. Used by the RaftActor's
 * thread.
 */
final class LogWriter {
  /** The ticket of a write that the core does not know of; its own tickets begin with 1. */
  static final long NO_TICKET = 0;

  private final ActorRef journal;
  private final LogRetention retention;
  private final ProposalObserver observer;

  /** Starts the {@link JournalActor}, which reports to {@code context}. */
  LogWriter(
      ActorContext<RaftCommand> context,
      RaftActor.Settings settings,
      LogRetention retention,
      RaftActor.Dependencies dependencies) {
    this.retention = retention;
    this.observer = dependencies.observer();
    JournalActor.Settings log =
        new JournalActor.Settings(
            settings.store().appliedIndex(), settings.limits().logTailBytes());
    this.journal =
        Adapter.actorOf(
            context,
            JournalActor.props(
                log,
                context.messageAdapter(JournalActor.Notice.class, RaftCommand.FromJournal::new)),
            "journal");
  }

  /** Appends the entries of {@code persist}; without entries {@code nextIndex} follows the log. */
  void append(Ready.Persist persist, long nextIndex) {
    List<LogEntry> entries = persist.entries();
    long first = entries.isEmpty() ? nextIndex : entries.get(0).index();
    for (LogEntry entry : entries) {
      retention.appended(LogEntry.OVERHEAD_BYTES + entry.data().size());
    }
    observer.writing(persist.ticket(), entries);
    tell(new JournalActor.Append(persist.ticket(), persist.hardState(), first, entries));
  }

  /** Appends the last entry of {@code log}, and its hard state. */
  void appendLast(LogContent log) {
    List<LogEntry> last = List.of(log.entries().get(log.entries().size() - 1));
    tell(new JournalActor.Append(NO_TICKET, log.hardState(), log.lastIndex(), last));
  }

  /** Restarts the log after {@code snapshot}. */
  void reset(HardState hardState, SnapshotMeta snapshot) {
    tell(new JournalActor.Reset(NO_TICKET, hardState, snapshot));
  }

  /** Restarts the log after the snapshot of {@code persist}, and appends its entries. */
  void reset(Ready.Persist persist, SnapshotMeta snapshot) {
    boolean last = persist.entries().isEmpty();
    long ticket = last ? persist.ticket() : NO_TICKET;
    tell(new JournalActor.Reset(ticket, persist.hardState(), snapshot));
    if (!last) {
      append(persist, snapshot.index() + 1);
    }
  }

  /** Records the membership after the entry at {@code index}. */
  void noteMembership(long index, Membership members) {
    tell(new JournalActor.NoteMembership(index, members));
  }

  /** See {@link JournalActor.CompactTo}. */
  void compactTo(long obsolete, long discarded) {
    tell(new JournalActor.CompactTo(obsolete, discarded));
  }

  /** The journal answers through the adapter that it was started with. */
  private void tell(JournalActor.Request request) {
    journal.tell(request, ActorRef.noSender());
  }
}
