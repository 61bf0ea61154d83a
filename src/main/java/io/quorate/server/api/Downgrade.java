package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.ClusterVersion;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.platform.log.FieldLogger;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The actions of the Downgrade call. Each completes with the cluster version. {@link
 * io.quorate.node.members.VersionMonitor} lowers that version once a downgrade is enabled.
 */
final class Downgrade {
  private static final Logger LOG = FieldLogger.of(Downgrade.class);

  private final RaftRequests requests;
  private final Supplier<ClusterVersions> versions;

  /**
   * @param versions returns the applied versions
   */
  Downgrade(RaftRequests requests, Supplier<ClusterVersions> versions) {
    this.requests = requests;
    this.versions = versions;
  }

  /** Checks whether a downgrade to {@code target} may begin. */
  CompletionStage<ClusterVersion> validate(String target) {
    ClusterVersion wanted = ClusterVersion.parse(target);
    return requests
        .readIndex()
        .thenApply(confirmed -> {
          ClusterVersions known = versions.get();
          known.checkDowngrade(wanted);
          return known.current();
        });
  }

  /** Begins a downgrade to {@code target}. */
  CompletionStage<ClusterVersion> enable(Requester requester, String target) {
    return validate(target)
        .thenCompose(valid -> set(requester, Optional.of(ClusterVersion.parse(target))))
        .whenComplete((version, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("error", EtcdExceptions.of(failure).text())
                .log("reject downgrade request");
          }
        });
  }

  /** Ends the downgrade under way; as in etcd, no error if there is none. */
  CompletionStage<ClusterVersion> cancel(Requester requester) {
    return requests
        .readIndex()
        .thenCompose(confirmed -> {
          if (versions.get().downgradeTarget().isPresent()) {
            return set(requester, Optional.empty());
          }
          LOG.atWarn()
              .addKeyValue("error", EtcdError.NO_INFLIGHT_DOWNGRADE.text())
              .log("failed to cancel downgrade");
          return CompletableFuture.completedStage(versions.get().current());
        });
  }

  private CompletionStage<ClusterVersion> set(
      Requester requester, Optional<ClusterVersion> target) {
    return requests
        .proposeRequested(requester, new StateMachineCommand.SetDowngrade(target))
        .thenApply(done -> versions.get().current());
  }
}
