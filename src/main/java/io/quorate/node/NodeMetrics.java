package io.quorate.node;

import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.raft.HardState;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateChange;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.members.MemberChanges;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.store.Checkpointer;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.Histogram;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * The metrics of a member's log, state machine and disk. Names, units and bucket limits are those
 * of etcd, so that its dashboards and alerts work. Any thread.
 */
public final class NodeMetrics implements MetricsSource, MemberChanges.PromotionListener {
  private static final Logger LOG = FieldLogger.of(NodeMetrics.class);

  private final PendingProposals proposals;
  private final PendingReads reads;
  private final Duration slowApply;

  private final LongAdder leaderChanges = new LongAdder();
  private final LongAdder heartbeatsLate = new LongAdder();
  private final LongAdder slowApplies = new LongAdder();
  private final LongAdder promotions = new LongAdder();
  private final Map<String, LongAdder> failedPromotions = new ConcurrentSkipListMap<>();

  private final LongAdder ranges = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder txns = new LongAdder();

  private final LongAdder leasesGranted = new LongAdder();
  private final LongAdder leasesRevoked = new LongAdder();
  private final LongAdder leasesRenewed = new LongAdder();
  private final LongAdder leasesExpired = new LongAdder();
  private final Histogram leaseTtl = Histogram.exponentialOfWhole(24);

  private final LongAdder walBytes = new LongAdder();
  private final Histogram walWrite = Histogram.exponential(0.001, 14);
  private final Histogram walSync = Histogram.exponential(0.001, 14);
  private final Histogram commit = Histogram.exponential(0.001, 14);
  private final Histogram defragmentation = Histogram.exponential(0.1, 13);
  private final Histogram snapshot = Histogram.exponential(0.01, 17);
  private final Histogram hash = Histogram.exponential(0.01, 15);
  private final Histogram hashOfRevision = Histogram.exponential(0.01, 15);

  private final LongAdder compactedRows = new LongAdder();
  private final Histogram compactionStep = Histogram.exponentialMillis(1, 13);
  private final Histogram compaction = Histogram.exponentialMillis(100, 14);

  private final AtomicInteger defragmenting = new AtomicInteger();
  private final AtomicInteger installing = new AtomicInteger();
  private volatile long compactedSeconds;
  // Used only by the thread that reports the leader.
  private long leader = HardState.NOBODY;

  /**
   * @param slowApply the time after which applying a batch of entries is counted and logged as slow
   */
  NodeMetrics(PendingProposals proposals, PendingReads reads, Duration slowApply) {
    this.slowApply = slowApply;
    this.proposals = proposals;
    this.reads = reads;
  }

  // ---- Raft

  /** Counts a new leader. For one thread. */
  void leader(long next) {
    if (next != HardState.NOBODY && next != leader) {
      leaderChanges.increment();
    }
    leader = next;
  }

  /** Counts late heartbeats of this member as leader. */
  void heartbeatLate() {
    heartbeatsLate.increment();
  }

  @Override
  public void promoted() {
    promotions.increment();
  }

  @Override
  public void promotionFailed(String reason) {
    failedPromotions.computeIfAbsent(reason, first -> new LongAdder()).increment();
  }

  // ---- the state machine

  /** Counts the operations of a batch that was applied in {@code nanos}. */
  void applied(List<StateMachine.Applied> results, long nanos) {
    if (nanos > slowApply.toNanos()) {
      slowApplies.increment();
      LOG.atWarn()
          .addKeyValue("took", TimeUnit.NANOSECONDS.toMicros(nanos) / 1_000.0 + "ms")
          .addKeyValue("expected-duration", slowApply.toNanos() / 1_000_000.0 + "ms")
          .addKeyValue("requests", results.size())
          .log("apply request took too long");
    }
    for (StateMachine.Applied result : results) {
      putBytes.add(result.written().putBytes());
      result.changes().forEach(this::count);
      if (result.response() instanceof CommandResponse.Written written) {
        count(written.result());
      } else {
        // These are the keys of a revoked lease.
        deletes.add(result.written().rows());
      }
    }
  }

  private void count(StateChange change) {
    if (change instanceof StateChange.LeaseGranted granted) {
      leasesGranted.increment();
      leaseTtl.observe(granted.ttl());
    } else if (change instanceof StateChange.LeaseRevoked) {
      leasesRevoked.increment();
    }
  }

  private void count(KvOpResult result) {
    if (result instanceof KvOpResult.Txn txn) {
      // As in etcd, a transaction with a single operation does not count as one.
      if (operations(txn) > 1) {
        txns.increment();
      }
      txn.results().forEach(this::countWithin);
    } else {
      countWithin(result);
    }
  }

  private void countWithin(KvOpResult result) {
    switch (result) {
      case KvOpResult.Put _ -> puts.increment();
      case KvOpResult.DeleteRange _ -> deletes.increment();
      case KvOpResult.Range _ -> ranges.increment();
      case KvOpResult.Txn nested -> nested.results().forEach(this::countWithin);
    }
  }

  private static int operations(KvOpResult.Txn txn) {
    int operations = 0;
    for (KvOpResult result : txn.results()) {
      operations += result instanceof KvOpResult.Txn nested ? operations(nested) : 1;
    }
    return operations;
  }

  /** Counts a range, or a transaction of ranges, that a client has read. */
  public void read(KvOpResult result) {
    count(result);
  }

  /** Counts a range that is returned in several parts. */
  public void rangeRead() {
    ranges.increment();
  }

  /** The number of ranges so far. */
  long ranges() {
    return ranges.sum();
  }

  // ---- leases

  /** Counts a lease that this member, as leader, has renewed. */
  void leaseRenewed() {
    leasesRenewed.increment();
  }

  /** Counts a lease that has expired on this member, as leader. */
  void leaseExpired() {
    leasesExpired.increment();
  }

  // ---- the disk

  /** Records a write of the log. */
  void walWritten(int bytes, long writeNanos, long syncNanos) {
    walBytes.add(bytes);
    walWrite.observeNanos(writeNanos);
    walSync.observeNanos(syncNanos);
  }

  /** Records the duration of a commit of the store. */
  void committed(long nanos) {
    commit.observeNanos(nanos);
  }

  /** Records a step of a compaction. */
  void compacted(Checkpointer.TimedStep step) {
    compactedRows.add(step.result().removed());
    compactionStep.observeNanos(step.nanos());
    if (step.result().finished()) {
      compaction.observeNanos(step.nanosSinceFirst());
      compactedSeconds = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    }
  }

  /** Records that the installation of a snapshot begins, or has ended. */
  void installing(boolean begins) {
    installing.addAndGet(begins ? 1 : -1);
  }

  /** Records the duration of a defragmentation. */
  <T> CompletionStage<T> defragmenting(CompletionStage<T> stage) {
    defragmenting.incrementAndGet();
    stage.whenComplete((done, failure) -> defragmenting.decrementAndGet());
    return defragmentation.timing(stage);
  }

  /** Records the duration of a hash, of all revisions or up to one. */
  <T> CompletionStage<T> hashing(boolean ofRevision, CompletionStage<T> stage) {
    return (ofRevision ? hashOfRevision : hash).timing(stage);
  }

  /** Records that a client has received a snapshot, in {@code nanos}. */
  public void snapshotSent(long nanos) {
    snapshot.observeNanos(nanos);
  }

  // ---- the page

  @Override
  public void writeTo(MetricsText page) {
    writeConsensus(page);
    writeDisk(page);
    writeStore(page);
    page.counter("etcd_debugging_lease_granted_total", "Leases granted.", leasesGranted)
        .counter("etcd_debugging_lease_revoked_total", "Leases revoked.", leasesRevoked)
        .counter(
            "etcd_debugging_lease_renewed_total",
            "Lease renewals seen by the leader.",
            leasesRenewed)
        .counter(
            "etcd_debugging_server_lease_expired_total",
            "Leases expired by the leader.",
            leasesExpired)
        .histogram("etcd_debugging_lease_ttl_total", "Lease TTLs in seconds.", leaseTtl);
  }

  private void writeConsensus(MetricsText page) {
    page.counter("etcd_server_leader_changes_seen_total", "Leader changes.", leaderChanges)
        .counter(
            "etcd_server_heartbeat_send_failures_total",
            "Heartbeats that this leader sent late.",
            heartbeatsLate)
        .gauge("etcd_server_proposals_pending", "Pending proposals.", proposals.size())
        .counter(
            "etcd_server_proposals_failed_total",
            "Proposals that failed or have an unknown outcome.",
            proposals.failures())
        .counter(
            "etcd_server_slow_read_indexes_total",
            "ReadIndex rounds that timed out.",
            reads.slowRounds())
        // A read that meets a change of leader asks the next leader, so no round fails.
        .counter("etcd_server_read_indexes_failed_total", "ReadIndex rounds that failed.", 0)
        .counter("etcd_server_slow_apply_total", "Batches that were applied slowly.", slowApplies)
        .counter(
            "etcd_server_learner_promote_successes",
            "Learner promotions by this member.",
            promotions)
        .gauge(
            "etcd_server_snapshot_apply_in_progress_total",
            "Whether a snapshot is being installed.",
            installing.get());
    page.family(
        "etcd_server_learner_promote_failures",
        MetricsText.Type.COUNTER,
        "Failed learner promotions by this member.");
    failedPromotions.forEach(
        (reason, count) -> page.sample(MetricsText.labels("Reason", reason), count.sum()));
  }

  private void writeDisk(MetricsText page) {
    page.gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the log.", walBytes.sum())
        .histogram("etcd_disk_wal_write_duration_seconds", "Duration of log writes.", walWrite)
        .histogram("etcd_disk_wal_fsync_duration_seconds", "Duration of log fsyncs.", walSync)
        .histogram(
            "etcd_disk_backend_commit_duration_seconds", "Duration of store commits.", commit)
        .histogram(
            "etcd_disk_backend_defrag_duration_seconds", "Defragmentations.", defragmentation)
        .gauge(
            "etcd_disk_defrag_inflight",
            "Whether the store is being defragmented.",
            Math.min(1, defragmenting.get()))
        .histogram(
            "etcd_disk_backend_snapshot_duration_seconds", "Snapshots sent to clients.", snapshot);
  }

  private void writeStore(MetricsText page) {
    page.counter("etcd_mvcc_range_total", "Ranges read by this member.", ranges)
        .counter("etcd_mvcc_put_total", "Puts applied by this member.", puts)
        .counter("etcd_mvcc_delete_total", "Deletions applied by this member.", deletes)
        .counter("etcd_mvcc_txn_total", "Transactions with several operations.", txns)
        .histogram("etcd_mvcc_hash_duration_seconds", "Hashes of the store.", hash)
        .histogram("etcd_mvcc_hash_rev_duration_seconds", "Hashes at a revision.", hashOfRevision)
        .gauge(
            "etcd_debugging_mvcc_total_put_size_in_bytes",
            "Keys and values put since the start, in bytes.",
            putBytes.sum())
        .gauge(
            "etcd_debugging_mvcc_db_compaction_last",
            "Unix time at which the last compaction finished; 0 if none has run since startup.",
            compactedSeconds)
        .counter(
            "etcd_debugging_mvcc_db_compaction_keys_total",
            "Revisions removed by compactions.",
            compactedRows)
        .histogram(
            "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
            "Duration of compaction steps.",
            compactionStep)
        .histogram(
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            "Total duration of compactions.",
            compaction);
  }
}
