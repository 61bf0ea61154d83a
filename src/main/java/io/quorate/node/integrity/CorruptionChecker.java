package io.quorate.node.integrity;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Membership;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CorruptMembers;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.storage.lmdb.CorruptStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Checks whether all members have the same state, and executes each {@link Verdict} on the store of
 * this member. Any thread.
 *
 * <p>Each second the leader compares the digests of all members at one index, and tells a member
 * that differs from a majority. That member asks all others itself. The {@link Scrub} does the same
 * for the rows on disk. A member in quarantine requests a snapshot.
 */
public final class CorruptionChecker implements MetricsSource {
  private static final Logger LOG = FieldLogger.of(CorruptionChecker.class);

  /** How often digests are compared. */
  private static final Duration COMPARE_EVERY = Duration.ofSeconds(1);

  /** The time-out of a request. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(1);

  /** How often a member that cannot continue asks the others before it ends. */
  private static final int FAILING_TRIES_MAX = 5;

  /** How often a member in quarantine requests a snapshot. */
  private static final Duration REPAIR_EVERY = Duration.ofSeconds(1);

  /** How long the installation of a received snapshot may take before another one is requested. */
  private static final Duration INSTALLED_WITHIN = Duration.ofSeconds(30);

  /** The sender replaces it by the metadata of the snapshot that it reads. */
  private static final SnapshotMeta NEWEST = new SnapshotMeta(0, 0, Membership.of(Set.of()));

  private final Path storeDir;
  private final MemberState state;
  private final MemberThreads threads;
  private final RaftRequests requests;
  private final NodeCluster cluster;
  private final AppliedDigests digests = new AppliedDigests();
  private final ScrubRunner scrub;
  private final boolean mayRebuild;
  private final AtomicBoolean awaitsSnapshot;
  private final AtomicBoolean failing = new AtomicBoolean();
  private final LongAdder repairs = new LongAdder();
  private long target;
  // The last index at which all members had the same digest.
  private volatile long compared;
  private volatile boolean quarantined;
  // An operator who disarms the alarm has seen the finding, so it is not raised for it again.
  private volatile boolean findingAlarmed;
  private volatile long snapshotReceivedNanos;

  /** A checker of the {@code opened} store in {@code storeDir}. */
  public CorruptionChecker(
      Path storeDir,
      OpenedStore opened,
      MemberState state,
      MemberThreads threads,
      RaftRequests requests,
      NodeCluster cluster) {
    this.storeDir = storeDir;
    this.state = state;
    this.threads = threads;
    this.requests = requests;
    this.cluster = cluster;
    this.snapshotReceivedNanos = threads.clock().nanoTime() - INSTALLED_WITHIN.toNanos();
    this.mayRebuild = !opened.rebuilt();
    this.scrub =
        new ScrubRunner(this, new Scrub(state.memberId(), mayRebuild), opened.disk(), threads);
    this.quarantined = opened.quarantine() != null;
    this.awaitsSnapshot = new AtomicBoolean(quarantined);
  }

  /** Whether the store is corrupt, so that no client may be answered from it. */
  public boolean isQuarantined() {
    return quarantined;
  }

  /** Whether the scrub has stopped at damage, so that this member should not lead. */
  public boolean hasFinding() {
    return scrub.hasFinding();
  }

  /** A read has met a damaged row, and has failed. The scrub finds out what that means. */
  public void readFailed(CorruptStoreException cause) {
    if (scrub.expedite() && !scrub.hasFinding()) {
      LOG.atError().addKeyValue("finding", cause.getMessage()).log("a read has found damage");
    }
  }

  /**
   * The member cannot continue. If its store is corrupt, it first asks whether a majority has a
   * sound one; otherwise it keeps its own.
   */
  public void fail(Throwable cause) {
    String corruption = CorruptStoreException.reason(cause);
    if (corruption != null && failing.compareAndSet(false, true)) {
      failWith(corruption, FAILING_TRIES_MAX);
    } else if (!failing.get()) {
      state.fail(cause);
    }
  }

  private void failWith(String corruption, int triesLeft) {
    askOthers(PeerRequest.SOUNDNESS, Bytes.EMPTY)
        .thenApply(others -> verdict(new DigestReply.Damaged(), others))
        .whenComplete((verdict, failure) -> {
          if (verdict == Verdict.ASK_AGAIN && triesLeft > 1) {
            threads.schedule(ANSWER_WITHIN, () -> failWith(corruption, triesLeft - 1));
          } else if (quarantined) {
            state.fail(new IllegalStateException("the new store is corrupt: " + corruption));
          } else if (verdict == Verdict.QUARANTINE) {
            quarantine(corruption);
          } else if (mayRebuild) {
            rebuild(corruption);
          } else {
            state.fail(new IllegalStateException("the store is corrupt: " + corruption));
          }
        });
  }

  /** Executes the {@code verdict} on this member's store; {@code reason} is what was found. */
  void execute(Verdict verdict, String reason) {
    switch (verdict) {
      case SOUND, ASK_AGAIN -> {}
      case REBUILD -> rebuild(reason);
      case QUARANTINE -> quarantine(reason);
      case ALARM -> raiseAlarm(reason);
    }
  }

  /**
   * Transfers leadership, if this member has it, to a voter among the {@code sound} members. A
   * damaged store yields no snapshot, and the verdict may depend on a member that needs one.
   */
  void handOver(Set<Long> sound) {
    if (state.isLeader()) {
      requests
          .upToDate(voters().stream().filter(sound::contains).toList())
          .thenAccept(ready -> ready.stream().findFirst().ifPresent(this::transferTo));
    }
  }

  private void transferTo(long voter) {
    LOG.atWarn()
        .addKeyValue("transferee-member-id", Long.toHexString(voter))
        .log("transferring leadership because this member's store is damaged");
    requests.transferLeadership(voter);
  }

  /** Ends the member, whose next start rebuilds the derived tables. */
  private void rebuild(String reason) {
    try {
      Rebuild.request(storeDir);
      state.fail(new RebuildException(reason));
    } catch (IOException e) {
      state.fail(e);
    }
  }

  /**
   * Puts the store into quarantine, durably: clients get no more answers, and the member fails. The
   * next start gets the state from other members.
   */
  private synchronized void quarantine(String reason) {
    if (quarantined) {
      return;
    }
    quarantined = true;
    try {
      new Quarantine(reason, ClusterMembers.of(state)).write(storeDir);
      state.fail(new QuarantinedException(reason));
    } catch (IOException e) {
      state.fail(e);
    }
  }

  private void raiseAlarm(String reason) {
    boolean forFinding = scrub.hasFinding();
    if (state.summary().alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT)) {
      findingAlarmed = forFinding;
    } else if (!(forFinding && findingAlarmed)) {
      LOG.atError()
          .addKeyValue("finding", reason)
          .log("no majority has an intact store; raising the CORRUPT alarm");
      Alarm alarm = new Alarm(state.memberId(), Alarm.Type.CORRUPT);
      requests.propose(StateMachineCommand.ChangeAlarm.of(true, alarm));
    }
  }

  /** A snapshot has replaced the corrupt store. The quarantine ends on the reader pool. */
  public void repaired() {
    threads.readerPool().execute(this::endQuarantine);
  }

  private void endQuarantine() {
    try {
      if (awaitsSnapshot.compareAndSet(true, false)) {
        Quarantine.end(storeDir);
        repairs.increment();
        quarantined = false;
        LOG.info("the store is repaired");
      }
    } catch (IOException e) {
      state.fail(e);
    }
  }

  /** The digests of the newest applied entries. */
  public AppliedDigests digests() {
    return digests;
  }

  /** Begins to scrub the store, to compare digests, and to request a repair if one is needed. */
  public void start() {
    scrub.start();
    threads.scheduleRepeatedly(COMPARE_EVERY, this::compare);
    if (quarantined) {
      threads.scheduleRepeatedly(REPAIR_EVERY, this::requestSnapshot);
    }
  }

  @Override
  public void writeTo(MetricsText page) {
    page.gauge("quorate_quarantined", "Whether the store is in quarantine.", quarantined ? 1 : 0)
        .family("quorate_repairs_total", MetricsText.Type.COUNTER, "Repairs of the store.")
        .sample(MetricsText.labels("kind", "rebuild"), mayRebuild ? 0 : 1)
        .sample(MetricsText.labels("kind", "snapshot"), repairs.sum());
    scrub.writeTo(page);
  }

  // ---- the leader

  /**
   * Compares the digests at the index that was newest the last time; by now the others have applied
   * it. A member that does not answer in time is asked again the next time.
   */
  private synchronized void compare() {
    long at = target;
    target = digests.newest();
    Long own = digests.at(at);
    if (!state.isLeader() || own == null || at == compared) {
      return;
    }
    askOthers(PeerRequest.DIGEST, Bytes.ofLong(at))
        .thenAccept(others -> {
          Verdict verdict = verdict(answerOf(own), others);
          Set<Long> differing = differing(answerOf(own), others);
          differing.stream().filter(others::containsKey).forEach(id -> tell(id, at, own));
          if (!scrub.hasFinding()) {
            execute(verdict, reason(at));
          }
          if (differing.isEmpty() && others.size() + 1 >= state.members().size()) {
            compared = at;
          }
        });
  }

  private Set<Long> differing(DigestReply own, Map<Long, DigestReply> others) {
    return CorruptMembers.of(Verdict.digests(with(own, others)), voters()).ids();
  }

  private void tell(long member, long at, long own) {
    LOG.atError()
        .addKeyValue("member-id", Long.toHexString(member))
        .addKeyValue("index", at)
        .log("the state of a member differs from that of a majority");
    Bytes request = new ByteWriter(2 * Long.BYTES).putLong(at).putLong(own).toBytes();
    cluster
        .ask(member, PeerRequest.QUARANTINE, request, ANSWER_WITHIN)
        .exceptionally(unreached -> Bytes.EMPTY);
  }

  private static String reason(long at) {
    return "its state at index " + at + " differs from that of other members";
  }

  // ---- questions to other members

  /** Asks all other members; completes with the answers of those that reply in time, by id. */
  CompletionStage<Map<Long, DigestReply>> askOthers(PeerRequest type, Bytes request) {
    Map<Long, DigestReply> answers = new ConcurrentHashMap<>();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (ClusterMember member : state.members()) {
      if (member.id() != state.memberId()) {
        all =
            all.thenCombine(
                cluster
                    .askIfReachable(member.id(), type, request, ANSWER_WITHIN)
                    .thenAccept(answer -> answers.put(member.id(), DigestReply.decode(answer)))
                    .exceptionally(unknown -> null),
                (before, now) -> null);
      }
    }
    return all.thenApply(done -> answers);
  }

  Set<Long> voters() {
    return state.voters().stream()
        .map(ClusterMember::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Verdict verdict(DigestReply own, Map<Long, DigestReply> others) {
    return Verdict.of(state.memberId(), with(own, others), voters());
  }

  private Map<Long, DigestReply> with(DigestReply own, Map<Long, DigestReply> others) {
    Map<Long, DigestReply> answers = new TreeMap<>(others);
    answers.put(state.memberId(), own);
    return answers;
  }

  /** A member with a finding vouches for no digest. */
  private DigestReply answerOf(long digest) {
    return failing.get() || scrub.hasFinding()
        ? new DigestReply.Damaged()
        : new DigestReply.Sound(digest);
  }

  // ---- requests of other members

  /** The digest at {@code index}; fails if it is unknown, or if this member has a finding. */
  public CompletionStage<Bytes> answerDigest(long index) {
    Long digest = quarantined ? null : digests.at(index);
    return digest != null && answerOf(digest) instanceof DigestReply.Sound sound
        ? CompletableFuture.completedFuture(sound.encode())
        : refused("no digest of index " + index);
  }

  /** Whether this member knows of damage in its store. */
  public CompletionStage<Bytes> answerSoundness() {
    return quarantined
        ? refused(QuarantinedException.REFUSAL)
        : CompletableFuture.completedFuture(answerOf(0).encode());
  }

  /** Reads the step of the scrub that another member asks for. */
  public CompletionStage<Bytes> answerScrub(Bytes request) {
    return quarantined || failing.get() ? answerSoundness() : scrub.answer(request);
  }

  /** The leader says that this member differs; this member asks all others itself. */
  public CompletionStage<Bytes> answerQuarantine(Bytes request) {
    return compareAt(request.longAt(0));
  }

  /** Compares the state at index {@code at} with all others, and executes the verdict. */
  CompletionStage<Bytes> compareAt(long at) {
    Long own = digests.at(at);
    if (own == null || quarantined) {
      return refused("the state at index " + at + " is not known to differ");
    }
    return askOthers(PeerRequest.DIGEST, Bytes.ofLong(at))
        .thenApply(others -> {
          execute(verdict(new DigestReply.Sound(own), others), reason(at));
          return Bytes.EMPTY;
        });
  }

  /** A complete snapshot was received, and will be installed. */
  public void snapshotReceived() {
    snapshotReceivedNanos = threads.clock().nanoTime();
  }

  private void requestSnapshot() {
    boolean installing =
        threads.clock().nanoTime() - snapshotReceivedNanos < INSTALLED_WITHIN.toNanos();
    if (quarantined && !installing) {
      cluster
          .askLeader(PeerRequest.REPAIR, Bytes.ofLong(state.memberId()))
          .exceptionally(failure -> {
            LOG.debug("no leader has sent a snapshot yet: {}", failure.getMessage());
            return Bytes.EMPTY;
          });
    }
  }

  /** Sends a snapshot to {@code member}, if this member leads. */
  public CompletionStage<Bytes> answerRepair(long member) {
    RaftStatus status = state.status();
    if (status.role() != RoleKind.LEADER) {
      return CompletableFuture.failedFuture(EtcdError.NOT_LEADER.exception());
    }
    cluster.send(
        List.of(new Message.InstallSnapshot(state.memberId(), member, status.term(), NEWEST)));
    return CompletableFuture.completedFuture(Bytes.EMPTY);
  }

  private static CompletionStage<Bytes> refused(String text) {
    return CompletableFuture.failedFuture(
        new EtcdException(EtcdError.Code.FAILED_PRECONDITION, text));
  }
}
