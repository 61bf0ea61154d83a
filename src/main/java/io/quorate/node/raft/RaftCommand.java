package io.quorate.node.raft;

import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.progress.Progress;
import io.quorate.node.apply.ApplyActor;
import io.quorate.storage.lmdb.StoreImport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** The messages of the {@link RaftActor}. */
public sealed interface RaftCommand {
  /** The signals without data. */
  enum Signal implements RaftCommand {
    DRAIN,
    TICK,
    ENTRIES_FETCHED,
    CAMPAIGN
  }

  /**
   * This member takes part in consensus again: its disk was not wiped. {@code knownTerm} is the
   * highest term that other members know.
   */
  record Resume(long knownTerm) implements RaftCommand {}

  /** A notice of the {@link JournalActor}. */
  record FromJournal(JournalActor.Notice notice) implements RaftCommand {}

  /**
   * Everything up to {@code index} is applied and visible to reads.
   *
   * @param changes the membership changes among these entries, without rejected ones, in order
   * @param paused whether the next entry is a large one, of which a step was applied
   */
  record Applied(long index, List<ApplyActor.ConfChanged> changes, boolean paused)
      implements RaftCommand {}

  /** A Raft message of another member. */
  record Received(Message message) implements RaftCommand {}

  /** The link to {@code member} is open. */
  record LinkUp(long member) implements RaftCommand {}

  /** The link to {@code member} is closed; {@code refused} if its address refuses connections. */
  record LinkDown(long member, boolean refused) implements RaftCommand {}

  /**
   * Asks the Raft core.
   *
   * @param question reads the core, or changes it without anything to send or to write
   * @param unknown the answer before the log is recovered
   */
  record Ask<T>(Function<RaftCore, T> question, T unknown, CompletableFuture<T> answer)
      implements RaftCommand {
    void answer(RaftCore core) {
      answer.complete(question.apply(core));
    }

    void answerUnknown() {
      answer.complete(unknown);
    }
  }

  /**
   * Begins a leadership transfer to {@code target}, if this member leads. Repeating it is harmless.
   */
  record Transfer(long target) implements RaftCommand {}

  /** {@code member} offers to lead. */
  record Offered(long member, LeaderPriority.Offer offer) implements RaftCommand {}

  /**
   * A whole snapshot was received.
   *
   * @param message the message of the leader's core
   * @param content the content, which must be installed or closed
   * @param contradicts whether its history lacks entries that this member has applied
   */
  record SnapshotArrived(Message.InstallSnapshot message, StoreImport content, boolean contradicts)
      implements RaftCommand {}

  /** The store contains the snapshot at {@code index}, durably. */
  record Installed(long index) implements RaftCommand {}

  /** The transfer of a snapshot has ended; {@code arrived} if {@code member} received all of it. */
  record SnapshotSent(long member, boolean arrived) implements RaftCommand {}

  /** A synced checkpoint contains everything up to {@code index}. */
  record Checkpointed(long index) implements RaftCommand {}

  /**
   * Discards the entries up to {@code index}, which a synced checkpoint contains.
   *
   * @param isAwaited whether a leader keeps them for a follower that lacks them; on its thread
   */
  record Discard(long index, Predicate<Progress> isAwaited) implements RaftCommand {}
}
