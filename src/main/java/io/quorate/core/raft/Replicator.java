package io.quorate.core.raft;

import io.quorate.base.Check;
import io.quorate.base.Membership;
import io.quorate.core.raft.progress.Progress;
import io.quorate.core.raft.progress.ProgressState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a leader's log: tracks the {@link Progress} of all members, itself included, in the
 * order of their ids, and sends appends. It sends once for each {@link RaftCore#ready}, so that all
 * proposals since the previous call share a message.
 */
final class Replicator {
  /**
   * The limit for appends that may be rejected, since the leader does not know yet up to where the
   * logs match.
   */
  private static final int PROBE_BYTES_MAX = 64 << 10;

  private final RaftCore core;
  private final RaftConfig.Limits limits;
  private Progress[] all = new Progress[0];
  private @Nullable Progress self;

  Replicator(RaftCore core) {
    this.core = core;
    this.limits = core.config().limits();
  }

  /**
   * Tracks the members of {@code membership}: keeps the progress of those that stay, and probes new
   * ones. New members count as active if {@code active}.
   */
  void updateMembers(Membership membership, boolean active) {
    TreeSet<Long> ids = new TreeSet<>(membership.voters());
    ids.addAll(membership.outgoing());
    ids.addAll(membership.learners());
    List<Progress> next = new ArrayList<>(ids.size());
    for (long id : ids) {
      Progress known = find(id);
      next.add(known != null ? known : newProgress(id, active));
    }
    all = next.toArray(new Progress[0]);
    self = find(core.id());
  }

  /** Forgets what {@code id} has acknowledged, and probes it again. */
  void forget(long id) {
    Arrays.setAll(all, i -> all[i].id() == id ? newProgress(id, false) : all[i]);
  }

  private Progress newProgress(long id, boolean active) {
    Progress progress =
        new Progress(
            id, core.log().last() + 1, limits.inflightMessagesMax(), limits.inflightBytesMax());
    if (active) {
      progress.markActive();
    }
    return progress;
  }

  @Nullable Progress find(long id) {
    for (Progress progress : all) {
      if (progress.id() == id) {
        return progress;
      }
    }
    return null;
  }

  Progress[] all() {
    return all;
  }

  long matchOf(long id) {
    Progress progress = find(id);
    return progress == null ? 0 : progress.match();
  }

  long confirmedRoundOf(long id) {
    Progress progress = find(id);
    return progress == null ? 0 : progress.confirmedRound();
  }

  boolean isActive(long id) {
    Progress progress = find(id);
    return progress != null && progress.isActive();
  }

  /** Marks all other members inactive until they respond again. */
  void resetActive() {
    for (Progress progress : all) {
      if (progress != self) {
        progress.resetActive();
      }
    }
  }

  /** This member's log is durable up to {@code index}. */
  void persistedSelf(long index) {
    if (self != null) {
      self.persistedSelf(index);
    }
  }

  void sendHeartbeats(long round) {
    for (Progress progress : all) {
      if (progress != self) {
        long commit = Math.min(progress.match(), core.log().announcedCommit());
        core.outbox()
            .send(new Message.Heartbeat(core.id(), progress.id(), core.term(), commit, round));
      }
    }
  }

  /** Sends each follower as much as its in-flight window allows. */
  void replicate() {
    for (Progress progress : all) {
      if (progress != self) {
        replicateTo(progress);
      }
    }
  }

  private void replicateTo(Progress to) {
    while (to.state().mayAppend() && needsMessage(to)) {
      if (!send(to)) {
        return;
      }
    }
    if (to.isEmptyAppendDue() && to.state() instanceof ProgressState.Replicate) {
      // The window is full, and its messages may be lost: only a response can free it.
      if (to.next() < core.log().first()) {
        sendSnapshot(to);
      } else {
        sendAppend(to, List.of());
      }
    }
  }

  private boolean needsMessage(Progress to) {
    RaftLog log = core.log();
    return to.next() <= log.last()
        || to.state() instanceof ProgressState.Probe
        || to.isEmptyAppendDue()
        || to.sentCommit() < Math.min(log.announcedCommit(), to.next() - 1);
  }

  private boolean send(Progress to) {
    RaftLog log = core.log();
    if (to.next() < log.first()) {
      sendSnapshot(to);
      return false;
    }
    List<LogEntry> entries = log.entries(to.next(), log.last(), bytesMax(to));
    boolean missing = entries.isEmpty() && to.next() <= log.last();
    if (missing && !to.isEmptyAppendDue()) {
      return false;
    }
    if (entries.isEmpty()
        && !to.isEmptyAppendDue()
        && to.state() instanceof ProgressState.Replicate) {
      sendCommit(to);
      return true;
    }
    sendAppend(to, entries);
    return !missing;
  }

  private int bytesMax(Progress to) {
    return to.state() instanceof ProgressState.Probe
        ? Math.min(PROBE_BYTES_MAX, limits.appendBytesMax())
        : limits.appendBytesMax();
  }

  private void sendAppend(Progress to, List<LogEntry> entries) {
    RaftLog log = core.log();
    long prev = to.next() - 1;
    core.outbox()
        .send(
            new Message.Append(
                core.id(),
                to.id(),
                core.term(),
                prev,
                log.term(prev),
                log.announcedCommit(),
                entries));
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.sizeBytes();
    }
    to.sentAppend(entries.size(), bytes, log.announcedCommit());
  }

  private void sendCommit(Progress to) {
    RaftLog log = core.log();
    long index = Math.min(log.announcedCommit(), to.next() - 1);
    core.outbox().send(new Message.Commit(core.id(), to.id(), core.term(), index, log.term(index)));
    to.sentCommit(index);
  }

  private void sendSnapshot(Progress to) {
    if (!to.isActive()) {
      // The member does not respond, and a snapshot is too expensive to send in vain.
      return;
    }
    RaftLog log = core.log();
    Check.that(log.applied() >= log.first() - 1, "applied %d is compacted", log.applied());
    SnapshotMeta meta = new SnapshotMeta(log.applied(), log.term(log.applied()), core.membership());
    core.outbox().send(new Message.InstallSnapshot(core.id(), to.id(), core.term(), meta));
    to.sentSnapshot(meta.index());
  }
}
