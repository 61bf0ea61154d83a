package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RoleKind;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.ProgressMeter;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Sends snapshots to members that need entries which the log no longer contains. First it asks the
 * member how much of an interrupted snapshot it has, whoever sent that. Then it forces a
 * checkpoint, and sends the rest chunk by chunk. One snapshot at a time for each member. Any
 * thread.
 */
public final class SnapshotSender {
  private static final Logger LOG = FieldLogger.of(SnapshotSender.class);

  /** The pause before a failed snapshot is sent again. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** That pause doubles up to this while the transfers to a member use up the readers' budget. */
  private static final Duration RETRY_MAX = Duration.ofSeconds(30);

  /** A transfer that stands still for so long is given up, since its view makes the file grow. */
  private static final Duration STALL_MAX = Duration.ofMinutes(1);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private final SnapshotStore store;
  private final MemberState state;
  private final MemberThreads threads;
  private final ActorRef<RaftCommand> raft;
  private final PeerNetwork transport;
  private final BiFunction<Long, Bytes, CompletionStage<Bytes>> askPartial;
  private final Set<Long> sending = ConcurrentHashMap.newKeySet();
  private final Set<Outgoing> transfers = ConcurrentHashMap.newKeySet();
  private final Map<Long, Duration> backoffs = new ConcurrentHashMap<>();
  private volatile boolean isStopped;

  /**
   * @param askPartial sends an offer to a member, and asks how much of an interrupted snapshot it
   *     has
   */
  public SnapshotSender(
      SnapshotStore store,
      MemberState state,
      MemberThreads threads,
      ActorRef<RaftCommand> raft,
      PeerNetwork transport,
      BiFunction<Long, Bytes, CompletionStage<Bytes>> askPartial) {
    this.store = store;
    this.state = state;
    this.threads = threads;
    this.raft = raft;
    this.transport = transport;
    this.askPartial = askPartial;
  }

  /** Sends the newest possible snapshot, and reports the outcome to the RaftActor. */
  public void send(Message.InstallSnapshot request) {
    long to = request.to();
    if (!sending.add(to)) {
      return;
    }
    // Without an answer no snapshot is sent, since a new one would replace the rows that the
    // member has.
    CompletableFuture.completedStage(store.bytes())
        .thenApplyAsync(bytes -> Bytes.ofLong(bytes.getAsLong()), threads.readerPool())
        .thenCompose(offer -> askPartial.apply(to, offer))
        .thenCompose(answer ->
            SnapshotReader.open(store, threads.readerPool(), SnapshotCodec.decodeLastRow(answer))
                .thenApply(reader -> reader.fittedTo(answer)))
        .thenComposeAsync(reader -> new Outgoing(request, reader).run(), threads.readerPool())
        .whenComplete((response, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("member-id", Long.toHexString(to))
                .addKeyValue("error", Failures.unwrap(failure).getMessage())
                .log("failed to send a snapshot");
          }
          ended(to, failure == null);
        });
  }

  /**
   * Reports a failure only after a pause, so that for instance a busy member is not asked again at
   * once.
   */
  private void ended(long to, boolean arrived) {
    threads.schedule(
        arrived ? Duration.ZERO : backoffs.getOrDefault(to, RETRY),
        () -> {
          sending.remove(to);
          raft.tell(new RaftCommand.SnapshotSent(to, arrived));
        });
  }

  /** Ends all transfers, so that the store can close. Waits for the chunks that are being read. */
  public void stop() {
    isStopped = true;
    transfers.forEach(Outgoing::check);
  }

  /** A snapshot that is being sent. It reads files, so its methods are for the reader pool. */
  private final class Outgoing {
    private final Message.InstallSnapshot message;
    private final SnapshotReader reader;
    private final BulkWorkThrottle throttle =
        BulkWorkThrottle.ofProcessor(store.requests(), threads);
    private final ReaderBudget.Claim claim;
    private final ProgressMeter meter;
    private long steppedNanos = threads.clock().nanoTime();
    private @Nullable String abortReason;

    Outgoing(Message.InstallSnapshot request, SnapshotReader reader) {
      this.message =
          new Message.InstallSnapshot(
              request.from(), request.to(), request.term(), reader.snapshotMeta());
      this.reader = reader;
      this.meter = new ProgressMeter("bytes", 0, reader.totalBytes(), steppedNanos);
      this.claim = store.budget().open(() -> abort(ReaderBudget.USED));
    }

    CompletionStage<Bytes> run() {
      transfers.add(this);
      line()
          .addKeyValue("bytes", reader.totalBytes())
          .addKeyValue("resumed-after", reader.resumed())
          .log("started sending a snapshot");
      Source<Bytes, ?> chunks =
          Source.unfoldAsync(this, Outgoing::next)
              .mapConcat(ChunkFragments::split)
              .withAttributes(ActorAttributes.dispatcher(Dispatchers.READERS_PATH));
      Bytes header = new SnapshotCodec.Header(reader.resumed(), message).encode();
      watch();
      return transport
          .transfer(message.to(), header, chunks)
          .whenCompleteAsync((response, failure) -> end(failure == null), threads.readerPool());
    }

    private synchronized CompletionStage<Optional<Pair<Outgoing, Bytes>>> next() {
      steppedNanos = threads.clock().nanoTime();
      check();
      if (abortReason != null) {
        // The member keeps the rows received so far, and the next attempt continues from there.
        // This is normal, so the stage fails: Pekko logs a thrown exception as an error.
        return CompletableFuture.failedFuture(new IllegalStateException(abortReason));
      }
      return reader.hasNext()
          ? throttle.run(() -> Optional.of(Pair.create(this, reader.next())))
          : CompletableFuture.completedFuture(Optional.empty());
    }

    /** A member that is stuck asks for no chunk. */
    private void watch() {
      if (check()) {
        threads.schedule(CHECK_INTERVAL, () -> threads.readerPool().execute(this::watch));
      }
    }

    /** Logs the progress, or aborts the transfer. Returns whether the view is still open. */
    private synchronized boolean check() {
      if (!reader.hasNext()) {
        return false;
      }
      RaftStatus status = state.status();
      long term = message.term();
      long now = threads.clock().nanoTime();
      if (isStopped) {
        abort("this member is stopping");
      } else if (status.term() > term
          || (status.term() == term && status.role() != RoleKind.LEADER)) {
        abort("this member does not lead term " + term + " any more");
      } else if (now - steppedNanos > STALL_MAX.toNanos()) {
        abort("the member has accepted no data for " + STALL_MAX.toSeconds() + "s");
      } else if (meter.isDue(now)) {
        meter
            .progress(line(), reader.bytesRead(), reader.totalBytes(), now)
            .log("sending a snapshot");
      }
      return reader.hasNext();
    }

    private synchronized void abort(String reason) {
      if (reader.hasNext()) {
        abortReason = reason;
        reader.close();
      }
    }

    private synchronized void end(boolean arrived) {
      abort("the transfer has ended");
      transfers.remove(this);
      claim.close();
      if (claim.isRevoked() && !arrived) {
        Duration doubled = backoffs.getOrDefault(message.to(), RETRY).multipliedBy(2);
        backoffs.put(message.to(), Collections.min(List.of(doubled, RETRY_MAX)));
      } else {
        backoffs.remove(message.to());
      }
      if (arrived) {
        meter
            .summary(line(), reader.bytesRead(), threads.clock().nanoTime())
            .addKeyValue("sent-rows", reader.rowsSent())
            .log("sent a snapshot");
      }
    }

    private LoggingEventBuilder line() {
      return LOG.atInfo()
          .addKeyValue("member-id", Long.toHexString(message.to()))
          .addKeyValue("index", message.meta().index());
    }
  }
}
