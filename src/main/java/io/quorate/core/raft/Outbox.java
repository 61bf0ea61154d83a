package io.quorate.core.raft;

import io.quorate.core.raft.progress.Inflights;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the output of the core until its owner calls {@link RaftCore#ready}. */
final class Outbox {
  // The limit of messages that wait for the disk. More are dropped, as a network may drop them.
  private static final int DEFERRED_MAX = 4096;

  private final RaftLog log;
  private final Inflights applyWindow;

  private List<Message> messages = new ArrayList<>();
  private List<Message> deferred = new ArrayList<>();
  private List<ReadState> reads = new ArrayList<>();

  private long ticket;
  private Ready.@Nullable Persist inflight;
  private HardState lastHardState;
  private SoftState lastSoftState;

  Outbox(RaftLog log, HardState persisted, SoftState announced, long applyBytesMax) {
    this.log = log;
    this.lastHardState = persisted;
    this.lastSoftState = announced;
    this.applyWindow = new Inflights(Integer.MAX_VALUE, applyBytesMax);
  }

  /** Sends {@code message} at once. */
  void send(Message message) {
    messages.add(message);
  }

  /** Sends {@code message} once the present state of the core is durable. */
  void sendAfterPersist(Message message) {
    int last = deferred.size() - 1;
    if (last >= 0 && supersedes(message, deferred.get(last))) {
      deferred.set(last, message);
    } else if (deferred.size() < DEFERRED_MAX) {
      deferred.add(message);
    }
  }

  // Responses accumulate while the disk is busy; the newest one includes the others.
  private static boolean supersedes(Message message, Message earlier) {
    return message instanceof Message.AppendReply now
        && earlier instanceof Message.AppendReply then
        && now.success()
        && then.success()
        && now.to() == then.to()
        && now.term() == then.term()
        && now.index() >= then.index();
  }

  /** Drops the deferred messages of an earlier term. */
  void dropDeferred() {
    deferred.clear();
  }

  void addReadState(long context, long index) {
    reads.add(new ReadState(context, index));
  }

  /**
   * @param applies whether there is a state machine that can apply entries
   */
  Ready ready(HardState hard, SoftState soft, boolean applies) {
    Ready.Persist persist = null;
    List<Message> afterPersist = List.of();
    if (inflight == null) {
      boolean changed =
          hard.term() != lastHardState.term()
              || hard.vote() != lastHardState.vote()
              || log.hasUnsyncedConfChange();
      if (changed || log.hasUnpersisted()) {
        SnapshotMeta snapshot = log.takeSnapshot();
        persist = new Ready.Persist(++ticket, hard, log.takeUnpersisted(), snapshot);
        inflight = persist;
        lastHardState = hard;
        afterPersist = take(deferred);
        deferred = fresh(deferred);
      } else if (!deferred.isEmpty()) {
        messages.addAll(deferred);
        deferred.clear();
      }
    }
    List<LogEntry> committed = applies ? toApply() : List.of();
    SoftState news = soft.equals(lastSoftState) ? null : soft;
    lastSoftState = soft;
    if (persist == null
        && messages.isEmpty()
        && committed.isEmpty()
        && reads.isEmpty()
        && news == null) {
      return Ready.NOTHING;
    }
    Ready ready = new Ready(persist, take(messages), afterPersist, committed, take(reads), news);
    messages = fresh(messages);
    reads = fresh(reads);
    return ready;
  }

  Ready.Persist persisted(long acknowledged) {
    Ready.Persist done = inflight;
    if (done == null || done.ticket() != acknowledged) {
      throw new IllegalStateException(
          "ticket " + acknowledged + " is not the one handed out last, " + ticket);
    }
    inflight = null;
    log.inflightPersisted(done.snapshot());
    log.commitPersisted(done.hardState().commit());
    if (done.snapshot() != null) {
      // Entries that the snapshot replaced are never acknowledged.
      applyWindow.freeTo(done.snapshot().index());
    }
    return done;
  }

  void applied(long index) {
    log.appliedTo(index);
    applyWindow.freeTo(index);
  }

  private List<LogEntry> toApply() {
    long freeBytes = applyWindow.freeBytes();
    if (freeBytes <= 0) {
      return List.of();
    }
    List<LogEntry> entries = log.nextToApply(freeBytes);
    if (!entries.isEmpty()) {
      long bytes = 0;
      for (LogEntry entry : entries) {
        bytes += entry.sizeBytes();
      }
      applyWindow.add(log.applying(), bytes);
    }
    return entries;
  }

  private static <T> List<T> take(List<T> list) {
    return list.isEmpty() ? List.of() : list;
  }

  private static <T> List<T> fresh(List<T> list) {
    return list.isEmpty() ? list : new ArrayList<>();
  }
}
