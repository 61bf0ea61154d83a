package io.quorate.node;

import io.quorate.core.statemachine.StateMachineCommand.ChangeAlarm;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.space.NoSpaceAlarmActor;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;

/** The cluster as the {@link NoSpaceAlarmActor} of a member sees it. Any thread. */
final class NoSpaceAlarmCluster implements NoSpaceAlarmActor.Cluster {
  private static final Logger LOG = FieldLogger.of(NoSpaceAlarmCluster.class);

  private final MemberState state;
  private final LmdbStore disk;
  private final NodeCluster cluster;
  private final RaftRequests requests;
  private final LongUnaryOperator random;
  private volatile boolean refusesWrites;

  NoSpaceAlarmCluster(
      MemberState state,
      LmdbStore disk,
      NodeCluster cluster,
      RaftRequests requests,
      LongUnaryOperator random) {
    this.state = state;
    this.disk = disk;
    this.cluster = cluster;
    this.requests = requests;
    this.random = random;
  }

  boolean refusesWrites() {
    return refusesWrites;
  }

  @Override
  public void refuseWrites(boolean refuses) {
    refusesWrites = refuses;
  }

  @Override
  public long unwrittenBytes() {
    return Math.max(0, summary().countedBytes() - disk.diskBytes());
  }

  @Override
  public StateSummary summary() {
    return state.summary();
  }

  @Override
  public long leader() {
    return state.status().leader();
  }

  @Override
  public CompletionStage<Boolean> hasRoom(long member) {
    return cluster.hasRoom(member);
  }

  @Override
  public void handOver(List<Long> voters) {
    requests.upToDate(voters).thenAccept(this::transferToAny);
  }

  /** At random, since one of them may be unable to lead, for example in quarantine. */
  private void transferToAny(List<Long> voters) {
    if (!voters.isEmpty()) {
      long target = voters.get((int) random.applyAsLong(voters.size()));
      LOG.atInfo()
          .addKeyValue("transferee-member-id", Long.toHexString(target))
          .log("transferring leadership to a member with disk space");
      requests.transferLeadership(target);
    }
  }

  @Override
  public CompletionStage<?> propose(ChangeAlarm change) {
    return requests.propose(change);
  }
}
