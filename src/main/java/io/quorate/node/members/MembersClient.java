package io.quorate.node.members;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.LinkException;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.platform.pekko.TemporarySystem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members, known only by their peer URLs, about their cluster, or to admit this process.
 * Thread-safe.
 */
public final class MembersClient {
  private static final Logger LOG = LoggerFactory.getLogger(MembersClient.class);

  /** Sends a request as {@link PeerTransport#requestUrl} does. */
  public interface Sender {
    CompletionStage<Bytes> request(String peerUrl, int kind, Bytes request, Duration timeout);
  }

  /**
   * The result of asking several members.
   *
   * @param clusters the answers, in the order of the URLs; they may name several clusters
   * @param silent the URLs without an answer at which a member may be running all the same
   */
  public record Answers(List<ClusterMembers> clusters, List<String> silent) {
    private static final Answers NONE = new Answers(List.of(), List.of());

    private Answers plus(Answers other) {
      return new Answers(
          Stream.concat(clusters.stream(), other.clusters.stream()).toList(),
          Stream.concat(silent.stream(), other.silent.stream()).toList());
    }
  }

  private final Sender network;
  private final Duration timeout;

  /**
   * A client that does not own its actor system.
   *
   * @param tls the TLS context for {@code https} URLs
   * @param timeout the time-out of each request
   */
  public MembersClient(Supplier<ActorSystem> system, TlsContext tls, Duration timeout) {
    this(
        (url, kind, request, within) ->
            PeerTransport.requestUrl(system.get(), tls, url, kind, request, within),
        timeout);
  }

  /** A client that sends its requests through {@code network}. */
  public MembersClient(Sender network, Duration timeout) {
    this.network = network;
    this.timeout = timeout;
  }

  /** The actor system for clients while the member is not running; the caller closes it. */
  public static TemporarySystem temporarySystem(Config overrides) {
    // A program that embeds a member must survive any failure here.
    Config harmless =
        ConfigFactory.parseMap(
            Map.of("pekko.daemonic", "on", "pekko.jvm-exit-on-fatal-error", "off"));
    return new TemporarySystem(
        "join",
        () -> ApplicationConf.resolve(harmless.withFallback(overrides), "quorate-node.conf"));
  }

  /** This client with another time-out. */
  public MembersClient withTimeout(Duration other) {
    return new MembersClient(network, other);
  }

  /**
   * Asks the members at {@code peerUrls}, all at once, for the members of their cluster. Blocks.
   *
   * @return the first answer; empty without any
   */
  public Optional<ClusterMembers> fetch(List<String> peerUrls) {
    CompletableFuture<Optional<ClusterMembers>> first = new CompletableFuture<>();
    collect(peerUrls, Bytes.EMPTY, answer -> first.complete(Optional.of(answer)))
        .thenRun(() -> first.complete(Optional.empty()));
    return first.join();
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, to replace {@code lost}, whose disk
   * this process has lost. Blocks.
   *
   * @return the members afterwards, with a new one at the same peer URLs
   * @throws EtcdException the last error, if all have refused
   */
  public ClusterMembers replace(List<String> peerUrls, ClusterMember lost) {
    return requestFromAny(peerUrls, PeerRequest.REPLACE, MemberChanges.replaceRequest(lost));
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, whether the voter {@code lost},
   * whose disk this process has lost, may keep its id. Blocks.
   *
   * @return the members, which are unchanged
   * @throws EtcdException the last error, if all have refused
   */
  public ClusterMembers readmit(List<String> peerUrls, ClusterMember lost) {
    return requestFromAny(peerUrls, PeerRequest.READMIT, Bytes.ofLong(lost.id()));
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, to add a learner with the peer URLs
   * {@code ownUrls}. Blocks.
   *
   * @return the members afterwards, with the new one
   * @throws EtcdException the last error, if all have refused
   */
  public ClusterMembers join(List<String> peerUrls, List<String> ownUrls) {
    return requestFromAny(peerUrls, PeerRequest.JOIN, MemberChanges.joinRequest(ownUrls));
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, for the members of a cluster that
   * has a majority right now. Blocks.
   *
   * @throws EtcdException the last error, if none has confirmed that
   */
  public ClusterMembers confirm(List<String> peerUrls) {
    return requestFromAny(peerUrls, PeerRequest.CONFIRMED_MEMBERS, Bytes.EMPTY);
  }

  private ClusterMembers requestFromAny(List<String> peerUrls, PeerRequest type, Bytes request) {
    EtcdException error = EtcdError.NO_LEADER.exception();
    for (String url : peerUrls) {
      try {
        Bytes answer =
            network.request(url, type.code(), request, timeout).toCompletableFuture().join();
        return ClusterMembers.decode(PeerRequest.unwrap(answer));
      } catch (CompletionException | EtcdException e) {
        error = EtcdExceptions.of(e);
      }
    }
    throw error;
  }

  /**
   * Like {@link #fetch}, but waits for all members, and does not block.
   *
   * @param sender the cluster with the member that asks, encoded; or empty
   */
  public CompletionStage<Answers> ask(List<String> peerUrls, Bytes sender) {
    return collect(peerUrls, sender, answer -> {});
  }

  private CompletionStage<Answers> collect(
      List<String> peerUrls, Bytes sender, Consumer<ClusterMembers> onAnswer) {
    CompletionStage<Answers> all = CompletableFuture.completedFuture(Answers.NONE);
    for (String url : peerUrls) {
      CompletionStage<Answers> one =
          request(url, sender)
              .thenApply(answer -> {
                onAnswer.accept(answer);
                return new Answers(List.of(answer), List.of());
              })
              .exceptionally(failure -> unanswered(url, failure));
      all = all.thenCombine(one, Answers::plus);
    }
    return all;
  }

  private static Answers unanswered(String url, Throwable failure) {
    LOG.debug("{} did not return its member list: {}", url, failure.getMessage());
    boolean silent = failure.getCause() instanceof LinkException link && link.mayBeRunning();
    return silent ? new Answers(List.of(), List.of(url)) : Answers.NONE;
  }

  /** Asks the member at {@code url} once; fails with the reason. */
  CompletionStage<ClusterMembers> request(String url, Bytes sender) {
    try {
      return network
          .request(url, PeerRequest.MEMBERS.code(), sender, timeout)
          .thenApply(answer -> ClusterMembers.decode(PeerRequest.unwrap(answer)));
    } catch (IllegalArgumentException unusable) {
      return CompletableFuture.failedFuture(unusable);
    }
  }
}
