package io.quorate.node.raft;

import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.LogEvent;
import io.quorate.storage.journal.LogEventCodec;
import io.quorate.storage.journal.LogReader;
import io.quorate.storage.journal.LogRecovery;
import io.quorate.storage.journal.ReplayThrottle;
import io.quorate.storage.journal.SegmentedLog;
import java.util.List;
import java.util.NavigableMap;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import scala.Option;

/**
 * Makes the Raft log durable. One write is in flight at a time. Requests that arrive meanwhile
 * share the next write, which is one record and one sync (group commit).
 *
 * <p>The receiver first gets exactly one {@link Recovered} or {@link Failed}, then a {@link
 * Persisted} for each ticket in the order of the requests. After {@link Failed} the actor is
 * stopped, and unconfirmed requests may or may not be durable.
 *
 * <p>It recovers without snapshots of Pekko Persistence, since these would hide entries that the
 * store does not contain yet.
 */
public final class JournalActor extends AbstractPersistentActor {
  /** The messages of the actor. */
  public sealed interface Request {}

  /**
   * Replaces the log from {@code firstIndex} on by {@code entries}. Without entries only the hard
   * state is written.
   *
   * @param ticket identifies the request in {@link Persisted}
   * @param hardState the whole hard state
   * @param firstIndex the index of the first entry, at least 1
   * @param entries consecutive entries; the list must not change afterwards
   */
  public record Append(long ticket, HardState hardState, long firstIndex, List<LogEntry> entries)
      implements Request {}

  /**
   * Replaces the whole log by a snapshot, after which it continues.
   *
   * @param ticket identifies the request in {@link Persisted}
   * @param hardState the whole hard state
   * @param snapshot where the log begins
   */
  public record Reset(long ticket, HardState hardState, SnapshotMeta snapshot) implements Request {}

  /**
   * Records the membership after the entry at {@code index}. Not confirmed.
   *
   * @param index the index of the entry that changed it
   * @param members the new membership
   */
  public record NoteMembership(long index, Membership members) implements Request {}

  /**
   * Deletes whole segments with entries that a synced checkpoint contains. From then on recovery
   * never accepts a journal that ends before its present durable end. Not confirmed.
   *
   * @param obsolete the next start skips the entries up to this index
   * @param discarded those after this index stay readable until then
   */
  public record CompactTo(long obsolete, long discarded) implements Request {}

  /** The messages to the receiver. */
  public sealed interface Notice {}

  /**
   * The log was recovered.
   *
   * @param log its content
   * @param bytesAfter see {@link LogReader#bytesAfterSegments}
   */
  public record Recovered(LogContent log, NavigableMap<Long, Long> bytesAfter) implements Notice {}

  /**
   * The request with {@code ticket} and all earlier ones are durable.
   *
   * @param ticket that of the request
   */
  public record Persisted(long ticket) implements Notice {}

  /**
   * The journal cannot be read or written; the actor stops.
   *
   * @param cause the reason
   */
  public record Failed(Throwable cause) implements Notice {}

  /**
   * How the log is recovered.
   *
   * @param appliedIndex the last index that the store contains, or {@link LogRecovery#AS_COMMITTED}
   * @param tailBytesMax the most bytes of entries that are recovered into memory; earlier entries
   *     are read from the journal on demand
   */
  public record Settings(long appliedIndex, long tailBytesMax) {}

  /** An alias of the dispatcher, which the configuration of a member maps to a thread pool. */
  public static final String DISPATCHER = "quorate.journal.actor-dispatcher";

  private static final Logger LOG = FieldLogger.of(JournalActor.class);

  private static final String NO_SNAPSHOTS = "pekko.persistence.no-snapshot-store";
  private static final int REPLAY_KIB_MAX = 16 << 10;

  private final ActorRef<? super Notice> receiver;
  private final JournalRegistry journals = JournalRegistry.get(getContext().getSystem());
  private final JournalRegistry.Recovering recovering;
  private @Nullable LogRecovery recovered;
  private long deletedTo;

  private JournalActor(Settings settings, ActorRef<? super Notice> receiver) {
    this.receiver = receiver;
    this.recovered = new LogRecovery(settings.appliedIndex(), settings.tailBytesMax());
    this.recovering =
        new JournalRegistry.Recovering(settings.appliedIndex(), new ReplayThrottle(REPLAY_KIB_MAX));
    journals.beginRecovery(persistenceId(), recovering);
  }

  /** The properties of an actor that reports to {@code receiver}. */
  public static Props props(Settings settings, ActorRef<? super Notice> receiver) {
    return Props.create(JournalActor.class, () -> new JournalActor(settings, receiver))
        .withDispatcher(DISPATCHER);
  }

  @Override
  public String persistenceId() {
    return LogEvent.PERSISTENCE_ID;
  }

  @Override
  public String journalPluginId() {
    return JournalRegistry.PLUGIN;
  }

  @Override
  public String snapshotPluginId() {
    return NO_SNAPSHOTS;
  }

  @Override
  public Recovery recovery() {
    return Recovery.create(SnapshotSelectionCriteria.none());
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(LogEvent.class, this::replay)
        .match(RecoveryCompleted.class, completed -> finishRecovery())
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Append.class, this::append)
        .match(Reset.class, this::reset)
        .match(NoteMembership.class, this::noteMembership)
        .match(CompactTo.class, this::compactTo)
        .match(DeleteMessagesSuccess.class, success -> {})
        .match(DeleteMessagesFailure.class, this::warnOfDeletion)
        .build();
  }

  @Override
  public void postStop() throws Exception {
    journals.endRecovery(persistenceId(), recovering);
    super.postStop();
  }

  @Override
  public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
    fail(cause);
  }

  @Override
  public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
    fail(cause);
    getContext().stop(getSelf());
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    fail(cause);
  }

  private void fail(Throwable cause) {
    LOG.atError().addKeyValue("error", cause.toString()).log("journal failed");
    receiver.tell(new Failed(cause));
  }

  private void replay(LogEvent event) {
    recovering.throttle().release(LogEventCodec.sizeOf(event));
    logSoFar().apply(event);
  }

  private void finishRecovery() {
    LogReader reader = journals.reader();
    receiver.tell(new Recovered(logSoFar().content(reader), reader.bytesAfterSegments()));
    recovered = null;
    journals.endRecovery(persistenceId(), recovering);
  }

  private LogRecovery logSoFar() {
    if (recovered == null) {
      throw new IllegalStateException("the log is already recovered");
    }
    return recovered;
  }

  private void append(Append request) {
    write(
        new LogEvent.EntriesAppended(request.hardState(), request.firstIndex(), request.entries()),
        new Persisted(request.ticket()));
  }

  private void reset(Reset request) {
    write(
        new LogEvent.LogReset(
            request.hardState(),
            request.snapshot().index(),
            request.snapshot().term(),
            request.snapshot().index(),
            request.snapshot().membership()),
        new Persisted(request.ticket()));
  }

  private void noteMembership(NoteMembership request) {
    write(new LogEvent.MembersChanged(request.index(), request.members()), null);
  }

  private void write(LogEvent event, @Nullable Notice confirmation) {
    persistAllAsync(
        List.of(event),
        durable -> {
          if (confirmation != null) {
            receiver.tell(confirmation);
          }
        });
  }

  private void compactTo(CompactTo request) {
    SegmentedLog log = journals.log();
    log.saveSyncedOffset();
    log.keepReadableAfter(persistenceId(), request.discarded());
    long sequenceNr = log.deletableTo(persistenceId(), request.obsolete());
    if (sequenceNr > deletedTo || log.isEnding()) {
      deletedTo = Math.max(deletedTo, sequenceNr);
      deleteMessages(deletedTo);
    }
  }

  private void warnOfDeletion(DeleteMessagesFailure failure) {
    LOG.atWarn()
        .addKeyValue("sequence-number", failure.toSequenceNr())
        .addKeyValue("error", failure.cause().toString())
        .log("journal cannot delete old entries");
  }
}
