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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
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
  interface Sender {
    CompletionStage<Bytes> request(String peerUrl, int kind, Bytes request, Duration timeout);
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

  MembersClient(Sender network, Duration timeout) {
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
    return askForFirst(peerUrls).toCompletableFuture().join();
  }

  private CompletionStage<Optional<ClusterMembers>> askForFirst(List<String> peerUrls) {
    CompletableFuture<Optional<ClusterMembers>> first = new CompletableFuture<>();
    CompletionStage<List<ClusterMembers>> all = CompletableFuture.completedFuture(List.of());
    for (String url : peerUrls) {
      CompletionStage<List<ClusterMembers>> one = askOne(url, Bytes.EMPTY);
      one.thenAccept(answer -> answer.forEach(members -> first.complete(Optional.of(members))));
      all = all.thenCombine(one, MembersClient::concat);
    }
    all.thenAccept(answers -> first.complete(answers.stream().findFirst()));
    return first;
  }

  /**
   * Like {@link #fetch}, but returns all answers. These may name several clusters if disks were
   * lost. Blocks.
   *
   * @throws EtcdException if there is no answer and a request has timed out, since that member may
   *     be slow rather than absent
   */
  public List<ClusterMembers> fetchAll(List<String> peerUrls) {
    Map<String, CompletionStage<ClusterMembers>> requests = new LinkedHashMap<>();
    peerUrls.forEach(url -> requests.put(url, request(url, Bytes.EMPTY)));
    List<ClusterMembers> answers = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    requests.forEach(
        (url, response) -> {
          try {
            answers.add(response.toCompletableFuture().join());
          } catch (CompletionException e) {
            logFailure(url, e);
            if (e.getCause() instanceof LinkException link
                && link.reason() == LinkException.Reason.TIMED_OUT) {
              silent.add(url);
            }
          }
        });
    if (answers.isEmpty() && !silent.isEmpty()) {
      throw new EtcdException(
          EtcdError.Code.UNAVAILABLE, "no response from " + String.join(", ", silent));
    }
    return answers;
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
   * Collects the answers of the members at {@code peerUrls}, in that order, and ignores failures.
   *
   * @param sender the cluster with the member that asks, encoded; or empty
   */
  public CompletionStage<List<ClusterMembers>> ask(List<String> peerUrls, Bytes sender) {
    CompletionStage<List<ClusterMembers>> all = CompletableFuture.completedFuture(List.of());
    for (String url : peerUrls) {
      all = all.thenCombine(askOne(url, sender), MembersClient::concat);
    }
    return all;
  }

  /** The answer of the member at {@code url}, if it has one. */
  private CompletionStage<List<ClusterMembers>> askOne(String url, Bytes sender) {
    return request(url, sender)
        .thenApply(List::of)
        .exceptionally(
            failure -> {
              logFailure(url, failure);
              return List.of();
            });
  }

  private static void logFailure(String url, Throwable failure) {
    LOG.debug("{} did not return its member list: {}", url, failure.getMessage());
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

  private static List<ClusterMembers> concat(
      List<ClusterMembers> first, List<ClusterMembers> second) {
    List<ClusterMembers> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }
}
