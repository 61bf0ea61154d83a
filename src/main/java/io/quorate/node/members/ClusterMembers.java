package io.quorate.node.members;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.raft.MemberState;
import io.quorate.node.request.EtcdExceptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of a cluster as one of them knows it.
 *
 * @param id the cluster
 * @param incarnation its {@link Incarnation}, as far as it is known
 * @param members its members
 * @param removed the ids of removed members
 */
public record ClusterMembers(
    long id, long incarnation, List<ClusterMember> members, List<Long> removed) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembers.class);

  /**
   * How members are asked.
   *
   * @param tls the TLS context for {@code https} URLs
   * @param timeout the time-out of each request
   */
  public record CallOptions(TlsContext tls, Duration timeout) {}

  /** Copies the lists. */
  public ClusterMembers {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  /** The cluster as {@code state} has it. */
  public static ClusterMembers of(MemberState state) {
    StateSummary summary = state.summary();
    return new ClusterMembers(
        state.clusterId(), summary.incarnation(), summary.members(), summary.removed());
  }

  /**
   * Whether this may be the cluster {@code otherId} in its incarnation {@code otherIncarnation}.
   */
  public boolean mayBe(long otherId, long otherIncarnation) {
    return id == otherId && !Incarnation.differ(incarnation, otherIncarnation);
  }

  /** The member with these {@code peerUrls}, in any order. */
  public Optional<ClusterMember> byPeerUrls(Collection<String> peerUrls) {
    Set<String> wanted = new HashSet<>(peerUrls);
    return members.stream()
        .filter(member -> wanted.equals(new HashSet<>(member.peerUrls())))
        .findFirst();
  }

  /** Whether any member of the cluster has ever been started. */
  public boolean hasStartedMember() {
    return members.stream().anyMatch(member -> !member.clientUrls().isEmpty());
  }

  /** The encoding for other members and for the record of a quarantine. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(256).putLong(id).putVarLong(members.size());
    for (ClusterMember member : members) {
      out.putLong(member.id()).putBytes(member.encode());
    }
    out.putVarLong(removed.size());
    removed.forEach(out::putLong);
    // Last, where earlier releases ignore it.
    return out.putLong(incarnation).toBytes();
  }

  /** Decodes what {@link #encode} encoded. */
  public static ClusterMembers decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long id = in.getLong();
    List<ClusterMember> members = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      members.add(ClusterMember.decode(in.getLong(), in.getBytes()));
    }
    List<Long> removed = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      removed.add(in.getLong());
    }
    long incarnation = in.isAtEnd() ? Incarnation.UNKNOWN : in.getLong();
    return new ClusterMembers(id, incarnation, members, removed);
  }

  /**
   * Asks the members at {@code peerUrls}, all at once, for the members of their cluster. Blocks.
   *
   * @return the first answer; empty without any
   */
  public static Optional<ClusterMembers> fetch(List<String> peerUrls, CallOptions options) {
    ActorSystem system = temporarySystem();
    try {
      return askForFirst(system, options, peerUrls).toCompletableFuture().join();
    } finally {
      system.terminate();
    }
  }

  private static CompletionStage<Optional<ClusterMembers>> askForFirst(
      ActorSystem system, CallOptions options, List<String> peerUrls) {
    CompletableFuture<Optional<ClusterMembers>> first = new CompletableFuture<>();
    CompletionStage<List<ClusterMembers>> all = CompletableFuture.completedFuture(List.of());
    for (String url : peerUrls) {
      CompletionStage<List<ClusterMembers>> one = askOne(system, options, url, Bytes.EMPTY);
      one.thenAccept(answer -> answer.forEach(members -> first.complete(Optional.of(members))));
      all = all.thenCombine(one, ClusterMembers::concat);
    }
    all.thenAccept(answers -> first.complete(answers.stream().findFirst()));
    return first;
  }

  /**
   * Like {@link #fetch}, but returns all answers. These may name several clusters if disks were
   * lost. Blocks.
   */
  public static List<ClusterMembers> fetchAll(List<String> peerUrls, CallOptions options) {
    ActorSystem system = temporarySystem();
    try {
      return ask(system, options, peerUrls, Bytes.EMPTY).toCompletableFuture().join();
    } finally {
      system.terminate();
    }
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, to replace {@code lost}, whose disk
   * this process has lost. Blocks.
   *
   * @return the members afterwards, with a new one at the same peer URLs
   * @throws EtcdException the last error, if all have refused
   */
  public static ClusterMembers replace(
      List<String> peerUrls, ClusterMember lost, CallOptions options) {
    return requestInTurn(
        peerUrls, PeerRequest.REPLACE, MemberChanges.replaceRequest(lost), options);
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, to add a learner with the peer URLs
   * {@code ownUrls}. Blocks.
   *
   * @return the members afterwards, with the new one
   * @throws EtcdException the last error, if all have refused
   */
  public static ClusterMembers join(
      List<String> peerUrls, List<String> ownUrls, CallOptions options) {
    return requestInTurn(peerUrls, PeerRequest.JOIN, MemberChanges.joinRequest(ownUrls), options);
  }

  /**
   * Asks the members at {@code peerUrls}, one after the other, for the members of a cluster that
   * has a majority right now. Blocks.
   *
   * @throws EtcdException the last error, if none has confirmed that
   */
  public static ClusterMembers confirm(List<String> peerUrls, CallOptions options) {
    return requestInTurn(peerUrls, PeerRequest.CONFIRMED_MEMBERS, Bytes.EMPTY, options);
  }

  private static ClusterMembers requestInTurn(
      List<String> peerUrls, PeerRequest type, Bytes request, CallOptions options) {
    ActorSystem system = temporarySystem();
    try {
      EtcdException error = EtcdError.NO_LEADER.exception();
      for (String url : peerUrls) {
        try {
          Bytes answer =
              PeerTransport.requestUrl(
                      system, options.tls(), url, type.code(), request, options.timeout())
                  .toCompletableFuture()
                  .join();
          return decode(PeerRequest.unwrap(answer));
        } catch (CompletionException | EtcdException e) {
          error = EtcdExceptions.of(e);
        }
      }
      throw error;
    } finally {
      system.terminate();
    }
  }

  /**
   * Like {@link #fetchAll}, but does not block and uses an existing actor system. The answers are
   * in the order of the URLs.
   *
   * @param sender the cluster with the member that asks, encoded; or empty
   */
  public static CompletionStage<List<ClusterMembers>> ask(
      ActorSystem system, CallOptions options, List<String> peerUrls, Bytes sender) {
    CompletionStage<List<ClusterMembers>> all = CompletableFuture.completedFuture(List.of());
    for (String url : peerUrls) {
      all = all.thenCombine(askOne(system, options, url, sender), ClusterMembers::concat);
    }
    return all;
  }

  /** The answer of the member at {@code url}, if it has one. */
  private static CompletionStage<List<ClusterMembers>> askOne(
      ActorSystem system, CallOptions options, String url, Bytes sender) {
    return request(system, options, url, sender)
        .thenApply(List::of)
        .exceptionally(
            failure -> {
              LOG.debug("{} did not return its member list: {}", url, failure.getMessage());
              return List.of();
            });
  }

  /** Asks the member at {@code url} once; fails with the reason. */
  static CompletionStage<ClusterMembers> request(
      ActorSystem system, CallOptions options, String url, Bytes sender) {
    try {
      return PeerTransport.requestUrl(
              system, options.tls(), url, PeerRequest.MEMBERS.code(), sender, options.timeout())
          .thenApply(answer -> decode(PeerRequest.unwrap(answer)));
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

  /** An actor system for requests before the member has its own; the caller terminates it. */
  static ActorSystem temporarySystem() {
    return ActorSystem.create("cluster-members", config());
  }

  private static Config config() {
    // A program that embeds a member must survive any failure here.
    return ConfigFactory.parseMap(
            Map.of("pekko.daemonic", "on", "pekko.jvm-exit-on-fatal-error", "off"))
        .withFallback(
            ConfigFactory.parseResources(
                ClusterMembers.class.getClassLoader(), "quorate-node.conf"))
        .withFallback(
            ConfigFactory.defaultReferenceUnresolved(ClusterMembers.class.getClassLoader()))
        .resolve();
  }
}
