package io.quorate.server;

import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Publishes the name and the client URLs of a member that has started. As in etcd, it retries until
 * it succeeds or the member stops, since a majority may return at any time.
 */
public final class Publication {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** The interval between warnings. A short failure, as during an election, is not logged. */
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = FieldLogger.of(Publication.class);

  private final RaftRequests requests;
  private final MemberState state;
  private final ClusterMember self;
  private final BiConsumer<Duration, Runnable> scheduler;
  private final BooleanSupplier stopping;
  private final LongSupplier newIncarnation;
  private final CompletableFuture<Void> published = new CompletableFuture<>();
  private volatile long quietSinceNanos = System.nanoTime();

  /**
   * @param newIncarnation draws the {@link Incarnation} of a new cluster
   */
  public Publication(
      RaftRequests requests,
      MemberState state,
      ClusterMember self,
      BiConsumer<Duration, Runnable> scheduler,
      BooleanSupplier stopping,
      LongSupplier newIncarnation) {
    this.requests = requests;
    this.state = state;
    this.self = self;
    this.scheduler = scheduler;
    this.stopping = stopping;
    this.newIncarnation = newIncarnation;
  }

  /** The stage completes when the attributes are applied here and reads are linearizable. */
  public CompletionStage<Void> start() {
    attempt();
    return published;
  }

  /**
   * The member catches up before it proposes. A member that joins, or that was down for long, gets
   * a snapshot first. If that contained the proposal, the member would never apply its entry, and
   * would wait until the request timed out. It then knows, too, whether the cluster is new.
   */
  private void attempt() {
    requests
        .readIndex()
        .thenCompose(caughtUp -> requests.propose(command()))
        // If this member leads, the read completes only once it has taken over all duties of a
        // leader, such as the expiry of leases.
        .thenCompose(applied -> requests.readIndex())
        .whenComplete((confirmed, failure) -> {
          if (failure == null) {
            published.complete(null);
          } else if (!stopping.getAsBoolean()) {
            warn(failure);
            scheduler.accept(RETRY_DELAY, this::attempt);
          }
        });
  }

  private StateMachineCommand command() {
    return state.summary().incarnation() == Incarnation.UNKNOWN
        ? new StateMachineCommand.FirstPublish(self, newIncarnation.getAsLong())
        : new StateMachineCommand.Publish(self);
  }

  private void warn(Throwable failure) {
    long now = System.nanoTime();
    if (now - quietSinceNanos >= WARNING_INTERVAL.toNanos()) {
      quietSinceNanos = now;
      LOG.atWarn()
          .addKeyValue("local-member-id", Long.toHexString(self.id()))
          .addKeyValue("error", EtcdExceptions.of(failure).getMessage())
          .log("failed to publish local member to cluster through raft");
    }
  }
}
