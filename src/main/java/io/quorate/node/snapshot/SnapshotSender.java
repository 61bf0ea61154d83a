package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RoleKind;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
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
import org.slf4j.Logger;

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

  private final SnapshotStore store;
  private final MemberState state;
  private final MemberThreads threads;
  private final ActorRef<RaftCommand> raft;
  private final PeerNetwork transport;
  private final BiFunction<Long, Bytes, CompletionStage<Bytes>> askPartial;
  private final Set<Long> sending = ConcurrentHashMap.newKeySet();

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
        .thenCompose(
            answer ->
                SnapshotReader.open(
                    store, threads.readerPool(), SnapshotCodec.decodeLastRow(answer)))
        .thenCompose(reader -> transfer(request, reader))
        .whenComplete(
            (response, failure) -> {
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
        arrived ? Duration.ZERO : RETRY,
        () -> {
          sending.remove(to);
          raft.tell(new RaftCommand.SnapshotSent(to, arrived));
        });
  }

  private CompletionStage<Bytes> transfer(Message.InstallSnapshot request, SnapshotReader reader) {
    Message.InstallSnapshot message =
        new Message.InstallSnapshot(
            request.from(), request.to(), request.term(), reader.snapshotMeta());
    long index = message.meta().index();
    raft.tell(new RaftCommand.SnapshotBegun(request.to(), index));
    String to = Long.toHexString(request.to());
    LOG.info(
        "sending snapshot at index {} to member {}, starting at revision {}",
        index,
        to,
        reader.resumed());
    Source<Bytes, ?> chunks =
        Source.unfoldAsync(
                BulkWorkThrottle.ofProcessor(store.requests(), threads),
                throttle -> next(reader, throttle, request.term()))
            .mapConcat(ChunkFragments::split)
            .withAttributes(ActorAttributes.dispatcher(Dispatchers.READERS_PATH));
    Bytes header = new SnapshotCodec.Header(reader.resumed(), message).encode();
    return transport
        .transfer(request.to(), header, chunks)
        .whenComplete(
            (response, failure) -> {
              reader.close();
              LOG.info("sent {} rows of a snapshot to member {}", reader.rowsSent(), to);
            });
  }

  private CompletionStage<Optional<Pair<BulkWorkThrottle, Bytes>>> next(
      SnapshotReader reader, BulkWorkThrottle throttle, long term) {
    if (!reader.hasNext()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    RaftStatus status = state.status();
    if (status.term() > term || (status.term() == term && status.role() != RoleKind.LEADER)) {
      // The member would ignore the snapshot because of its old term. It keeps the rows received
      // so far, and the next leader continues from there. This is normal, so the stage fails: Pekko
      // logs a thrown exception as an error.
      return CompletableFuture.failedFuture(
          new IllegalStateException("this member does not lead term " + term + " any more"));
    }
    return throttle.run(() -> Optional.of(Pair.create(throttle, reader.next())));
  }
}
