package io.quorate.chaos.nemesis;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.nemesis.FaultInjector.ActiveFault;
import io.quorate.chaos.nemesis.FaultInjector.Evidence;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Cluster;
import io.quorate.client.Range;
import io.quorate.client.flow.Publishers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Actions of operators during normal work. They are no failures, but must not break guarantees. */
final class OperatorActions {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(20);

  /** How long a new member may take to start, and then to catch up. */
  private static final Duration JOINS_WITHIN = Duration.ofSeconds(60);

  /** How many revisions a compaction keeps at most, so that slow watches can resume. */
  private static final long REVISIONS_KEPT = 2_000;

  private OperatorActions() {}

  static ActiveFault transfer(FaultContext context, Random random, Duration duration)
      throws InterruptedException {
    List<String> said = new ArrayList<>();
    List<String> targets = new ArrayList<>();
    // The leader may have changed since the last poll.
    boolean isDone =
        context.await(
            ANSWER_WITHIN,
            () -> {
              MemberEndpoint leader = context.leaderEndpoint(random);
              MemberEndpoint next = context.followerEndpoint(random);
              said.clear();
              said.add(transferLeadership(context, leader, next));
              targets.clear();
              targets.addAll(List.of(leader.name(), next.name()));
              return said.get(0).isEmpty();
            });
    return new ActiveFault(
        targets,
        () ->
            Evidence.of(
                isDone,
                isDone
                    ? targets.get(0) + " transferred the leadership to " + targets.get(1)
                    : said.get(0)));
  }

  private static String transferLeadership(
      FaultContext context, MemberEndpoint leader, MemberEndpoint next) {
    try (Client client = clientOf(context, leader)) {
      long id = context.leaders().id(next.name()).orElse(0L);
      client.maintenance().moveLeader(id).toCompletableFuture().join();
      return "";
    } catch (CompletionException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Creates a client of one member that network faults do not affect. */
  static Client clientOf(FaultContext context, MemberEndpoint member) {
    return member.client(context.login()).callTimeout(ANSWER_WITHIN).open();
  }

  /** Compacts at least the older half of the history, and defragments a member. */
  static ActiveFault compact(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    return compactKeeping(context, random, REVISIONS_KEPT);
  }

  static ActiveFault compactAll(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    return compactKeeping(context, random, 0);
  }

  static ActiveFault defragmentOnly(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberEndpoint member = context.anyEndpoint(random);
    Evidence evidence = Evidence.of(true, defragment(context, member));
    return new ActiveFault(List.of(member.name()), () -> evidence);
  }

  private static ActiveFault compactKeeping(FaultContext context, Random random, long kept)
      throws IOException, InterruptedException {
    MemberEndpoint member = context.anyEndpoint(random);
    Evidence done = awaitCompaction(context, random, kept);
    Evidence evidence =
        Evidence.of(done.isProven(), done.what() + ", " + defragment(context, member));
    return new ActiveFault(context.names(), () -> evidence);
  }

  private static String defragment(FaultContext context, MemberEndpoint member) throws IOException {
    try (Client client = clientOf(context, member)) {
      await(client.maintenance().defragment());
    } catch (IOException e) {
      // A member that still lags from the last fault fails only after it has replaced its store.
      if (!(e.getCause() instanceof ClientException.Refused refused
          && refused.code() == EtcdError.Code.FAILED_PRECONDITION)) {
        throw e;
      }
    }
    return member.name() + " defragmented";
  }

  static Evidence awaitCompaction(FaultContext context, Random random, long kept)
      throws InterruptedException {
    boolean isPhysical = random.nextBoolean();
    AtomicReference<String> result = new AtomicReference<>("");
    boolean isDone =
        context.await(ANSWER_WITHIN, () -> tryCompact(context, kept, isPhysical, result));
    return Evidence.of(isDone, String.valueOf(result.get()));
  }

  private static boolean tryCompact(
      FaultContext context, long kept, boolean isPhysical, AtomicReference<String> result) {
    try {
      long revision = await(context.client().range(Range.of("nothing"))).revision();
      long to = revision - Math.min(kept, revision / 2);
      await(context.client().compact(to, isPhysical));
      result.set("compacted to " + to);
      return true;
    } catch (IOException e) {
      // By the application, an earlier fault, or an attempt that got no response.
      boolean isCompacted =
          e.getCause() instanceof ClientException.Refused refused
              && refused.error().equals(Optional.of(EtcdError.COMPACTED));
      result.set(isCompacted ? "already compacted" : "not compacted: " + e.getMessage());
      return isCompacted;
    }
  }

  static ActiveFault snapshot(FaultContext context, Random random, Duration duration) {
    MemberEndpoint member = context.anyEndpoint(random);
    Client client = clientOf(context, member);
    AtomicLong sum = new AtomicLong();
    Flow.Publisher<Bytes> parts = client.maintenance().snapshot();
    var whole = Publishers.consume(parts, Long.MAX_VALUE, part -> sum.addAndGet(part.size()));
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          try (client) {
            long bytes = await(whole.thenApply(done -> sum.get()));
            return Evidence.of(bytes > 0, bytes + " bytes");
          } catch (IOException e) {
            return Evidence.of(false, String.valueOf(e.getMessage()));
          }
        });
  }

  /** Adds a member as a learner, promotes it, and removes it afterwards. */
  static ActiveFault members(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    MemberProcess added = context.cluster().add();
    List<String> seen = new ArrayList<>();
    AtomicLong id = new AtomicLong();
    // For some seconds after a fault a member counts as unhealthy, and the cluster refuses to add
    // another.
    if (!context.await(ANSWER_WITHIN, () -> tryAdd(context, added, id))) {
      context.cluster().remove(added);
      return new ActiveFault(List.of(added.name()), () -> Evidence.of(false, "not added"));
    }
    seen.add("added as " + Long.toHexString(id.get()));
    // On a busy machine the other members may answer too late during its start. Then start it
    // again, as a service manager does.
    if (!context.await(JOINS_WITHIN, () -> tryStart(context, added))) {
      throw new IOException(added.name() + " did not start: " + added.logTail());
    }
    List<String> refusals = new ArrayList<>();
    boolean isPromoted = context.await(JOINS_WITHIN, () -> tryPromote(context, id.get(), refusals));
    seen.add(isPromoted ? "promoted" : "not promoted: " + refusals);
    return new ActiveFault(
        List.of(added.name()),
        () -> {
          await(context.client().cluster().remove(id.get()));
          context.cluster().remove(added);
          seen.add("removed");
          return Evidence.of(isPromoted, String.join(", ", seen));
        });
  }

  private static boolean tryStart(FaultContext context, MemberProcess added) {
    try {
      context.cluster().start(List.of(added));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean tryAdd(FaultContext context, MemberProcess added, AtomicLong id) {
    try {
      List<Cluster.Member> known = await(context.client().cluster().members());
      Optional<Cluster.Member> there =
          known.stream().filter(each -> each.peerUrls().contains(added.peerUrl())).findFirst();
      // Without an answer to an earlier attempt the member may have been added all the same.
      id.set(
          there.isPresent()
              ? there.get().id()
              : await(context.client().cluster().add(List.of(added.peerUrl()), true)).id());
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /** Tries to promote a learner, and leaves the last refusal in {@code refusals}. */
  private static boolean tryPromote(FaultContext context, long id, List<String> refusals) {
    refusals.clear();
    try {
      // Without an answer to an earlier attempt the member may have been promoted all the same.
      return isVoter(await(context.client().cluster().members()), id)
          || isVoter(await(context.client().cluster().promote(id)), id);
    } catch (IOException notYet) {
      refusals.add(String.valueOf(notYet.getMessage()));
      return false;
    }
  }

  private static boolean isVoter(List<Cluster.Member> members, long id) {
    return members.stream().anyMatch(member -> member.id() == id && !member.isLearner());
  }

  /** Waits for an answer, for a limited time. */
  static <T> T await(CompletionStage<T> stage) throws IOException {
    try {
      return stage.toCompletableFuture().get(ANSWER_WITHIN.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(
          e.getCause() instanceof ClientException ? e.getCause().getMessage() : "failed",
          e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + ANSWER_WITHIN, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
