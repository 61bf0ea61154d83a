package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Proposes a new cluster version when the members support another one, and ends a downgrade that is
 * complete. Only the leader does so, and only when it knows the version of every member. Any
 * thread.
 */
public final class VersionMonitor {
  private static final Logger LOG = FieldLogger.of(VersionMonitor.class);

  /** How often the cluster version is compared with those of the members, as in etcd. */
  private static final Duration COMPARE_EVERY = Duration.ofSeconds(4);

  /** How long a member may take to say its version. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

  private final MemberState state;
  private final RaftRequests requests;
  private final NodeCluster cluster;

  VersionMonitor(MemberState state, RaftRequests requests, NodeCluster cluster) {
    this.state = state;
    this.requests = requests;
    this.cluster = cluster;
  }

  /** What a member answers to {@link PeerRequest#VERSION}. */
  public static Bytes answer() {
    ByteWriter out = new ByteWriter(4);
    ClusterVersion.SUPPORTED.writeTo(out);
    return out.toBytes();
  }

  /** Logs a change of the cluster version, in etcd's words. */
  public static void logChange(ClusterVersions from, ClusterVersions to) {
    if (!from.current().equals(to.current())) {
      LOG.atInfo()
          .addKeyValue("from", from.current())
          .addKeyValue("to", to.current())
          .log("updated cluster version");
      if (to.downgradeTarget().equals(Optional.of(to.current()))) {
        LOG.atInfo()
            .addKeyValue("target-version", to.current().withPatch())
            .log("The server is ready to downgrade");
      }
    }
  }

  /**
   * Starts the checks.
   *
   * @param downgradeCheck how often to look whether a downgrade is complete; zero for never
   */
  void start(MemberThreads threads, Duration downgradeCheck) {
    threads.scheduleRepeatedly(COMPARE_EVERY, this::updateClusterVersion);
    if (!downgradeCheck.isZero()) {
      threads.scheduleRepeatedly(downgradeCheck, this::endDowngrade);
    }
  }

  private void updateClusterVersion() {
    ClusterVersion wanted = versions().downgradeTarget().orElse(ClusterVersion.SUPPORTED);
    if (state.isLeader() && !versions().current().equals(wanted)) {
      withSupported(supported ->
          versions()
              .next(supported)
              .ifPresent(next -> propose(new StateMachineCommand.SetClusterVersion(next))));
    }
  }

  private void endDowngrade() {
    if (state.isLeader() && versions().downgradeTarget().isPresent()) {
      withSupported(supported -> {
        if (versions().isDowngraded(supported)) {
          propose(new StateMachineCommand.SetDowngrade(Optional.empty()));
        }
      });
    }
  }

  private ClusterVersions versions() {
    return state.summary().versions();
  }

  /** Calls {@code action} with what each member supports, unless one does not answer. */
  private void withSupported(Consumer<List<ClusterVersion>> action) {
    CompletionStage<List<ClusterVersion>> all =
        CompletableFuture.completedStage(List.of(ClusterVersion.SUPPORTED));
    for (long member : state.members().stream().mapToLong(m -> m.id()).toArray()) {
      if (member != state.memberId()) {
        all =
            all.thenCombine(
                cluster.askIfReachable(member, PeerRequest.VERSION, Bytes.EMPTY, ANSWER_WITHIN),
                (known, answer) ->
                    Stream.concat(
                            known.stream(), Stream.of(ClusterVersion.read(new ByteReader(answer))))
                        .toList());
      }
    }
    all.whenComplete((supported, failure) -> {
      if (failure == null) {
        action.accept(supported);
      } else {
        LOG.debug("the version of a member is unknown", failure);
      }
    });
  }

  private void propose(StateMachineCommand change) {
    requests
        .propose(change)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("error", Failures.unwrap(failure).getMessage())
                .log("failed to update the cluster version");
          }
        });
  }
}
