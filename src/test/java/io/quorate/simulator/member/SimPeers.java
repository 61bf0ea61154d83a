package io.quorate.simulator.member;

import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftLog;
import io.quorate.net.peer.HttpFlow;
import io.quorate.net.peer.LinkException;
import io.quorate.net.peer.LinkException.Reason;
import io.quorate.net.peer.LinkLimits;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.MessageCodec;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.node.members.PeerRequest;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimNetwork;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.World;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** The connections of one process on the {@link SimNetwork}, in place of its sockets. */
public final class SimPeers implements PeerNetwork {
  private static final String URL = "http://m";
  private static final long DIAL_EVERY = 100 * VirtualTime.MILLIS;
  private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

  private static final int SLOW_CHUNKS_MAX = 1_000;

  /** An open connection for Raft messages. */
  private record Link(SimPeers to, long openedNanos, long heardNanos) {}

  boolean hasReceivedSnapshot;

  private final SimMachine member;
  private final SimProcess process;
  private final World world;
  private final SimNetwork network;
  private final ActorSystem<?> system;
  private final LinkListener listener;
  private final Map<Long, List<String>> dialled = new TreeMap<>();
  private final Map<Long, Link> links = new TreeMap<>();
  private final Set<CompletableFuture<?>> answering = new LinkedHashSet<>();

  SimPeers(SimMachine member, World world, ActorSystem<?> system, LinkListener listener) {
    this.member = member;
    this.process = member.process();
    this.world = world;
    this.network = world.network();
    this.system = system;
    this.listener = listener;
    network.listening.put(member.id, this);
    keepDialling();
  }

  /** The peer URL of the member {@code id}, unless a test gives it another one. */
  public static String url(long id) {
    return URL + id;
  }

  private void keepDialling() {
    dialled.keySet().forEach(this::dial);
    process.later(DIAL_EVERY, this::keepDialling);
  }

  /** Lets all processes notice soon that this one has come, gone, or admits others. */
  private void announce() {
    for (SimPeers each : network.listening.values()) {
      each.process.later(
          random(VirtualTime.MILLIS), () -> each.dialled.keySet().forEach(each::dial));
    }
  }

  private long random(long bound) {
    return process.random(bound);
  }

  /** Opens or closes the connection to {@code id}, by what the other side would do now. */
  private void dial(long id) {
    SimPeers other = network.listening.get(id);
    Link link = links.get(id);
    long now = process.nanoTime();
    boolean silent = network.isCut(member.id, id) || (other != null && other.process.isPaused());
    if (silent) {
      if (link != null && now - link.heardNanos() > SILENCE_MAX.toNanos()) {
        hangUp(id, false);
      }
    } else if (refusalOf(other) != null) {
      hangUp(id, !isFound(other));
    } else if (link != null && link.to() == other) {
      links.put(id, new Link(other, link.openedNanos(), now));
    } else {
      hangUp(id, false);
      links.put(id, new Link(other, now - 1, now));
      listener.onUp(id);
    }
  }

  private void hangUp(long id, boolean refused) {
    if (links.remove(id) != null) {
      listener.onDown(id, refused);
    }
  }

  /** Whether {@code other} runs, and is not dialled at a URL that it has left. */
  private boolean isFound(@Nullable SimPeers other) {
    List<String> urls = other == null ? List.of() : dialled.get(other.member.id);
    return other != null && (urls == null || urls.contains(other.member.peerUrl));
  }

  private @Nullable Reason refusalOf(@Nullable SimPeers other) {
    if (!isFound(other)
        || Incarnation.differ(listener.incarnation(), other.listener.incarnation())) {
      return Reason.UNREACHABLE;
    }
    return other.listener.admits(member.id) ? null : Reason.REFUSED;
  }

  @Override
  public void connect(long id, List<String> peerUrls) {
    dialled.put(id, peerUrls);
    announce();
  }

  @Override
  public void disconnect(long id) {
    dialled.remove(id);
    hangUp(id, false);
  }

  @Override
  public boolean isRefusedBy(long id) {
    SimPeers other = network.listening.get(id);
    return isFound(other) && !network.isCut(member.id, id) && refusalOf(other) != null;
  }

  @Override
  public Duration connectedFor(long id) {
    Link link = links.get(id);
    return Duration.ofNanos(link == null ? 0 : process.nanoTime() - link.openedNanos());
  }

  @Override
  public void send(List<Message> messages) {
    for (Message m : messages) {
      if (process.isUp()
          && links.containsKey(m.to())
          && MessageCodec.sizeBytes(m) <= LinkLimits.MESSAGE_BYTES_MAX) {
        network.send(coarse(m), this::deliver);
      }
    }
  }

  private void deliver(Message m) {
    SimPeers other = network.listening.get(m.to());
    if (refusalOf(other) == null) {
      other.process.later(0, () -> other.listener.onMessage(m));
    }
  }

  /** Lowers the hint of some rejections, since another version may give a less precise one. */
  private Message coarse(Message m) {
    if (world.swarm().coarseHints
        && m instanceof Message.AppendReply refusal
        && !refusal.success()
        && member.core() != null
        && refusal.hintIndex() > member.core().log().commit()) {
      world.stats().count(SimFault.COARSE_HINT);
      RaftLog log = member.core().log();
      return new Message.AppendReply(
          m.from(), m.to(), m.term(), refusal.index(), false, log.commit(), log.term(log.commit()));
    }
    return m;
  }

  @Override
  public CompletionStage<Bytes> request(long id, int kind, Bytes request, Duration timeout) {
    if (kind == PeerRequest.RENEW.code()) {
      world.stats().count(SimFault.FORWARDED_RENEWAL);
    }
    return dialled.containsKey(id)
        ? call(id, timeout, this::refusalOf, other -> other.answer(member.id, kind, request))
        : CompletableFuture.failedFuture(failure(Reason.UNREACHABLE));
  }

  @Override
  public CompletionStage<Bytes> requestUrl(String url, int kind, Bytes request, Duration timeout) {
    member.urlRequestsSent++;
    long id =
        network.listening.values().stream()
            .filter(other -> other.member.peerUrl.equals(url))
            .mapToLong(other -> other.member.id)
            .findFirst()
            .orElse(Long.parseLong(url.substring(URL.length())));
    return call(
        id,
        timeout,
        other -> other.refusalAt(url, kind),
        other -> {
          other.member.urlRequests++;
          return other.answer(0, kind, request);
        });
  }

  private @Nullable Reason refusalAt(String url, int kind) {
    if (!member.peerUrl.equals(url)) {
      return Reason.UNREACHABLE;
    }
    return listener.answersNonMembers(kind) ? null : Reason.REFUSED;
  }

  /** A connection takes only so many requests at once, so each must end. */
  private CompletionStage<Bytes> answer(long from, int kind, Bytes request) {
    CompletableFuture<Bytes> answer = listener.onRequest(from, kind, request).toCompletableFuture();
    process.schedule(
        world.swarm().requestNanos() + VirtualTime.SECONDS,
        () ->
            world
                .invariants()
                .check(answer.isDone(), "a request of kind %d stays open at %d", kind, member.id));
    return answer;
  }

  /** The receiver pulls each chunk over the network, so any fault can break the transfer off. */
  @Override
  public CompletionStage<Bytes> transfer(long id, Bytes header, Source<Bytes, ?> chunks) {
    SinkQueueWithCancel<Bytes> queue = chunks.runWith(Sink.queue(), startStreams());
    SimPeers receiver = network.listening.get(id);
    long slowNanos = receiver == null ? 0 : SLOW_CHUNKS_MAX * receiver.member.chunkNanos;
    return call(
            id,
            SILENCE_MAX.multipliedBy(2).plusNanos(slowNanos),
            this::refusalOf,
            other -> other.receive(this, header, queue))
        .whenComplete((done, failure) -> {
          queue.cancel();
          world.stats().count(failure == null ? SimFault.SNAPSHOT : SimFault.LOST_SNAPSHOT);
        });
  }

  private CompletionStage<Bytes> receive(
      SimPeers from, Bytes header, SinkQueueWithCancel<Bytes> queue) {
    hasReceivedSnapshot = true;
    member.snapshots++;
    startStreams();
    return listener.onTransfer(
        from.member.id,
        header,
        Source.unfoldAsync(
            from,
            sender ->
                call(
                        sender.member.id,
                        Duration.ofSeconds(1),
                        other -> other == sender ? null : Reason.BROKEN,
                        other -> queue.pull())
                    .thenCompose(this::slowly)
                    .thenApply(next -> next.map(chunk -> Pair.create(sender, counted(chunk))))));
  }

  private <T> CompletionStage<T> slowly(T chunk) {
    CompletableFuture<T> accepted = new CompletableFuture<>();
    if (member.chunkNanos == 0) {
      accepted.complete(chunk);
    } else {
      process.later(member.chunkNanos, () -> accepted.complete(chunk));
    }
    return accepted;
  }

  private Bytes counted(Bytes chunk) {
    member.snapshotBytes += chunk.size();
    return chunk;
  }

  /** Most processes need none, and start sooner without. */
  private Materializer startStreams() {
    return process.boot(() -> SystemMaterializer.get(system).materializer());
  }

  /** Runs {@code work} in the process of {@code id}, and brings its result back. */
  private <T> CompletionStage<T> call(
      long id,
      Duration timeout,
      Function<SimPeers, @Nullable Reason> refusal,
      Function<SimPeers, CompletionStage<T>> work) {
    CompletableFuture<T> here = new CompletableFuture<>();
    CompletableFuture<T> there = new CompletableFuture<>();
    process.schedule(
        timeout.toNanos(), () -> here.completeExceptionally(failure(Reason.TIMED_OUT)));
    there.whenComplete((result, failure) ->
        network.carry(id, member.id, () -> process.later(0, () -> pass(there, here))));
    network.carry(
        member.id,
        id,
        () -> {
          SimPeers other = network.listening.get(id);
          Reason reason = other == null ? Reason.UNREACHABLE : refusal.apply(other);
          if (reason != null) {
            there.completeExceptionally(failure(reason));
            return;
          }
          other.answering.add(there);
          there.whenComplete((result, failure) -> other.answering.remove(there));
          other.process.later(0, () -> pass(work.apply(other), there));
        });
    return here;
  }

  private static <T> void pass(CompletionStage<T> from, CompletableFuture<T> to) {
    // Stages that come from Scala would otherwise call back on the common pool.
    from.whenCompleteAsync(
        (result, failure) -> {
          if (failure == null) {
            to.complete(result);
          } else {
            to.completeExceptionally(
                failure instanceof LinkException
                    ? failure
                    : new LinkException(Reason.REFUSED, failure.toString()));
          }
        },
        Runnable::run);
  }

  private static LinkException failure(Reason reason) {
    return new LinkException(reason, reason.name());
  }

  @Override
  public CompletionStage<Void> close() {
    List.copyOf(answering).forEach(each -> each.completeExceptionally(failure(Reason.BROKEN)));
    return unbind();
  }

  @Override
  public CompletionStage<Void> unbind() {
    network.listening.remove(member.id, this);
    announce();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void checkIncarnations() {
    // They are compared for each message.
  }

  @Override
  public void serveHttp(HttpFlow flow) {}

  @Override
  public MetricsSource metrics() {
    return page -> {};
  }
}
