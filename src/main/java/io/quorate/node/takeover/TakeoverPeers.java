package io.quorate.node.takeover;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.raft.Message;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.LinkTiming;
import io.quorate.net.peer.PeerTransport;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.PeerRequest;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Daemons;
import io.quorate.platform.threads.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;

/** The peer port during a takeover, and the requests to the other members. Requests block. */
final class TakeoverPeers implements AutoCloseable {
  private static final Duration STATUS_WITHIN = Duration.ofSeconds(5);
  private static final Duration CHUNK_WITHIN = Duration.ofMinutes(1);
  private static final Logger LOG = FieldLogger.of(TakeoverPeers.class);

  private final PreparedStore store;
  private final List<ClusterMember> others;

  private final PeerTransport transport;

  /** The transport bounds the requests that wait here. */
  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(Daemons.named("quorate-takeover"));

  TakeoverPeers(
      ActorSystem system, NodeSettings.Peers settings, PreparedStore store, CompletionStage<?> stop)
      throws IOException {
    EtcdState etcd = store.status().etcd();
    this.store = store;
    this.others = etcd.members().stream().filter(member -> member.id() != etcd.memberId()).toList();
    this.transport =
        PeerTransport.bind(
            system,
            new PeerTransport.Settings(
                etcd.clusterId(),
                etcd.memberId(),
                settings.listen(),
                LinkTiming.DEFAULT,
                settings.tls()),
            new Responder());
    others.forEach(member -> transport.connect(member.id(), member.peerUrls()));
    // Ends the requests that this member waits for.
    stop.thenRun(transport::close);
  }

  /** Asks all other members at once. */
  Map<Long, PeerStatus> statuses() {
    Map<Long, CompletableFuture<PeerStatus>> asked = new HashMap<>();
    others.forEach(member -> asked.put(member.id(), status(member.id())));
    return asked.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().join()));
  }

  private CompletableFuture<PeerStatus> status(long member) {
    return ask(member, PeerRequest.TAKEOVER, Bytes.EMPTY, STATUS_WITHIN)
        .thenCompose(answer ->
            answer.isEmpty()
                ? running(member)
                : CompletableFuture.completedFuture(PeerStatus.Pending.decode(answer)))
        .exceptionally(failure ->
            new PeerStatus.Absent(String.valueOf(Failures.unwrap(failure).getMessage())));
  }

  private CompletableFuture<PeerStatus> running(long member) {
    return ask(member, PeerRequest.MEMBERS, Bytes.EMPTY, STATUS_WITHIN)
        .thenApply(answer -> new PeerStatus.Running(ClusterMembers.decode(answer).incarnation()));
  }

  /** A chunk of the store of {@code incarnation}; empty if {@code member} does not send it. */
  Bytes chunk(long member, long incarnation, long offset) {
    Bytes request = new ByteWriter(2 * Long.BYTES).putLong(incarnation).putLong(offset).toBytes();
    return ask(member, PeerRequest.TAKEOVER_CHUNK, request, CHUNK_WITHIN)
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("error", Failures.unwrap(failure).getMessage())
              .log("failed to copy the converted store; retrying");
          return Bytes.EMPTY;
        })
        .join();
  }

  private CompletableFuture<Bytes> ask(
      long member, PeerRequest kind, Bytes request, Duration timeout) {
    return transport
        .request(member, kind.code(), request, timeout)
        .thenApply(PeerRequest::unwrap)
        .toCompletableFuture();
  }

  @Override
  public void close() {
    transport.close().toCompletableFuture().join();
    reader.shutdown();
  }

  /** Refuses all other requests, so a member with an empty log waits instead of starting anew. */
  private final class Responder implements LinkListener {
    @Override
    public CompletionStage<Bytes> onRequest(long from, int kind, Bytes request) {
      if (kind == PeerRequest.TAKEOVER.code()) {
        return CompletableFuture.completedFuture(PeerRequest.wrap(store.status().encode(), null));
      }
      return kind == PeerRequest.TAKEOVER_CHUNK.code()
          ? CompletableFuture.supplyAsync(() -> read(request), reader)
          : refusal();
    }

    private Bytes read(Bytes request) {
      try {
        return PeerRequest.wrap(store.chunk(request.longAt(0), request.longAt(Long.BYTES)), null);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static CompletionStage<Bytes> refusal() {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the member is taking over from etcd"));
    }

    @Override
    public CompletionStage<Bytes> onTransfer(
        long from, Bytes header, Source<Bytes, NotUsed> chunks) {
      return refusal();
    }

    @Override
    public boolean admits(long id) {
      return others.stream().anyMatch(member -> member.id() == id);
    }

    @Override
    public boolean answersNonMembers(int kind) {
      return false;
    }

    @Override
    public long incarnation() {
      return Incarnation.UNKNOWN;
    }

    @Override
    public void onMessage(Message message) {}

    @Override
    public void onUp(long member) {}

    @Override
    public void onDown(long member, boolean refused) {}
  }
}
