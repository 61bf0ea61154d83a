package io.quorate.node;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.testkit.MetricsPages.page;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.WrittenRevision;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.request.Completion;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.RaftInbox;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.metrics.MetricsSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the metrics of a member. */
class NodeMetricsTest extends SimulatedCluster {
  private static final Duration SLOW = Duration.ofMillis(100);

  /** The value of the sample {@code name}, which includes the labels. */
  static double of(MetricsSource source, String name) {
    return page(source)
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name));
  }

  private static StateMachine.Applied written(KvOpResult result) {
    return new StateMachine.Applied(
        1, 0, 1, new CommandResponse.Written(result, 0), null, WrittenRevision.NONE, List.of());
  }

  private NodeMetrics counted() {
    return new NodeMetrics(
        new PendingProposals(1, 1, 1, () -> 1, new RaftInbox()),
        new PendingReads(Runnable::run, 1, 1),
        SLOW);
  }

  @Test
  void countsTransactionsAndTheirOperations() {
    NodeMetrics metrics = counted();
    KvOpResult put = new KvOpResult.Put(2, null);
    KvOpResult delete = new KvOpResult.DeleteRange(2, 7, List.of());
    KvOpResult range = new KvOpResult.Range(2, List.of(), false, 0);
    KvOpResult nested = new KvOpResult.Txn(2, true, List.of(put, range));
    metrics.applied(
        List.of(
            written(put),
            written(new KvOpResult.Txn(2, true, List.of(put))),
            written(new KvOpResult.Txn(2, true, List.of(delete, nested)))),
        0);
    metrics.rangeRead();
    assertThat(of(metrics, "etcd_mvcc_put_total")).isEqualTo(3);
    assertThat(of(metrics, "etcd_mvcc_delete_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_mvcc_range_total")).isEqualTo(2);
    assertThat(of(metrics, "etcd_mvcc_txn_total")).isEqualTo(1);
  }

  @Test
  void countsBatchesSlowerThanATenthOfASecond() {
    NodeMetrics metrics = counted();
    metrics.applied(List.of(), Duration.ofMillis(100).toNanos());
    assertThat(of(metrics, "etcd_server_slow_apply_total")).isZero();
    metrics.applied(List.of(), Duration.ofMillis(101).toNanos());
    assertThat(of(metrics, "etcd_server_slow_apply_total")).isEqualTo(1);
  }

  @Test
  void countsNewLeadersOnly() {
    NodeMetrics metrics = counted();
    for (long leader : new long[] {0, 1, 1, 0, 1, 2, 0}) {
      metrics.leader(leader);
    }
    assertThat(of(metrics, "etcd_server_leader_changes_seen_total")).isEqualTo(3);
  }

  @Test
  void countsRejectedAndTimedOutProposals() {
    PendingProposals proposals = new PendingProposals(1, 1, 10, () -> 100, new RaftInbox());
    NodeMetrics metrics = new NodeMetrics(proposals, new PendingReads(Runnable::run, 1, 1), SLOW);
    for (long id = 1; id <= 3; id++) {
      RaftInbox.Proposal one = RaftInbox.Proposal.command(id, Bytes.utf8("x"));
      proposals.add(
          one,
          Completion.of(new java.util.concurrent.CompletableFuture<>()),
          PairMeter.UNLIMITED,
          HeapHolder.unlimited(),
          0);
    }
    assertThat(of(metrics, "etcd_server_proposals_pending")).isEqualTo(3);
    proposals.done(1, new CommandResponse.Done(1));
    proposals.failUnapplied(2, io.quorate.base.EtcdError.NO_LEADER.exception());
    proposals.expire(11, java.util.Set::of, Runnable::run);
    assertThat(of(metrics, "etcd_server_proposals_pending")).isZero();
    assertThat(of(metrics, "etcd_server_proposals_failed_total")).isEqualTo(2);
  }

  @Test
  void countsDiskAndStoreOperationsOfAMember() {
    bootstrap(1);
    Node node = leader();
    double syncs = of(node.metrics(), "etcd_disk_wal_fsync_duration_seconds_count");
    put(node, "k", "value");
    assertThat(of(node.metrics(), "etcd_disk_wal_fsync_duration_seconds_count"))
        .isGreaterThan(syncs);
    double commits = of(node.metrics(), "etcd_disk_backend_commit_duration_seconds_count");
    join(node.maintenance().checkpoint());
    assertThat(of(node.metrics(), "etcd_disk_backend_commit_duration_seconds_count"))
        .isGreaterThan(commits);
    propose(node, new StateMachineCommand.Write(deleteOf("k")));
    propose(node, new StateMachineCommand.LeaseGrant(7, 60));
    propose(node, new StateMachineCommand.LeaseRevoke(7));
    join(node.maintenance().hash());
    join(node.maintenance().hashOfRevision(2));
    join(node.maintenance().defragment());
    NodeMetrics metrics = node.metrics();
    assertThat(of(metrics, "etcd_mvcc_put_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_mvcc_delete_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_debugging_mvcc_total_put_size_in_bytes")).isEqualTo(6);
    assertThat(of(metrics, "etcd_debugging_lease_granted_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_debugging_lease_revoked_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_debugging_lease_ttl_total_sum")).isEqualTo(60);
    assertThat(of(metrics, "etcd_disk_wal_write_bytes_total")).isGreaterThan(100);
    await(() -> of(metrics, "etcd_mvcc_hash_duration_seconds_count") == 1);
    await(() -> of(metrics, "etcd_mvcc_hash_rev_duration_seconds_count") == 1);
    await(() -> of(metrics, "etcd_disk_backend_defrag_duration_seconds_count") == 1);
    await(() -> of(metrics, "etcd_disk_defrag_inflight") == 0);
    assertThat(of(metrics, "etcd_server_leader_changes_seen_total")).isEqualTo(1);
    assertThat(of(metrics, "etcd_debugging_mvcc_db_compaction_last")).isZero();
    propose(node, new StateMachineCommand.Compact(3));
    join(node.maintenance().whenCompacted());
    await(() -> of(metrics, "etcd_debugging_mvcc_db_compaction_last") > 1_600_000_000);
    assertThat(of(metrics, "etcd_debugging_mvcc_db_compaction_keys_total")).isEqualTo(1);
    String compactions = "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds";
    assertThat(of(metrics, compactions + "_count")).isEqualTo(1);
  }

  @Test
  void countsFailedPromotionsByReason() {
    bootstrap(1);
    Node node = leader();
    assertThatThrownBy(() -> join(node.cluster().changes().promote(7)));
    String reason = "{Reason=\"etcdserver: member not found\"}";
    await(() -> of(node.metrics(), "etcd_server_learner_promote_failures" + reason) == 1);
  }
}
