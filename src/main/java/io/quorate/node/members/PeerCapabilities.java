package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.raft.MemberState;
import io.quorate.node.threads.MemberThreads;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The latest version of the data directory that each other member reads, and the heap that it has,
 * so that this one proposes no entry at which another would stop. A member is asked once for each
 * connection, since it may have started with another release or heap. One that is down counts with
 * its last answer, and one that has never answered with the first version. Any thread.
 *
 * <p>An answer also has the member's clock, from which the time of the cluster follows. A member is
 * asked again while its clock differs from this one's, since either may have been set.
 */
public final class PeerCapabilities {
  /** How often new connections are looked for. */
  private static final Duration ASK_EVERY = Duration.ofSeconds(1);

  /** How long a member may take to answer. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

  /** A member that is connected for longer without an answer does not know the question. */
  private static final Duration REPORT_WITHIN = Duration.ofSeconds(5);

  private static final long UNREPORTED = 0;

  /** Clocks that differ by more are compared again, at most once in {@link #CLOCK_AGE_MAX}. */
  private static final long CLOCK_SKEW_MILLIS_MAX = 1_000;

  private static final long DISAGREEMENT_MILLIS_MAX = 5_000;

  private static final Duration CLOCK_AGE_MAX = Duration.ofSeconds(10);

  /**
   * Other clocks are compared this often. A drift is not seen here: it moves the monotonic clock
   * too.
   */
  private static final Duration DRIFT_CHECK_EVERY = Duration.ofMinutes(2);

  /** A clock that was read so long after the question says too little. */
  private static final Duration CLOCK_DELAY_MAX = Duration.ofMillis(500);

  /**
   * @param clockOffset the member's clock minus this one's monotonic clock, in milliseconds
   * @param medianOffset the same for the median that the member knows
   */
  private record Report(
      int version,
      long heapBytes,
      OptionalLong clockOffset,
      OptionalLong medianOffset,
      long askedNanos) {
    Report outdated() {
      return new Report(FormatVersions.DATA_DIR, heapBytes, clockOffset, medianOffset, askedNanos);
    }
  }

  private final MemberState state;
  private final NodeCluster cluster;
  private final MemberThreads threads;
  private final ConcurrentHashMap<Long, Report> answers = new ConcurrentHashMap<>();

  PeerCapabilities(MemberState state, NodeCluster cluster, MemberThreads threads) {
    this.threads = threads;
    this.state = state;
    this.cluster = cluster;
  }

  /** What a member answers to {@link PeerRequest#FORMAT}. Earlier releases say less. */
  public Bytes answer() {
    return new ByteWriter(24)
        .putVarLong(FormatVersions.DATA_DIR_LATEST)
        .putVarLong(Heap.MAX_BYTES)
        .putVarLong(threads.clock().unixMillis())
        .putVarLong(medianMillis())
        .toBytes();
  }

  /** Asks the members while they are up, so that their answers are known when they are down. */
  void start() {
    threads.scheduleRepeatedly(ASK_EVERY, this::refresh);
  }

  /**
   * The smallest maximum heap of all members, with learners and this one. A member that has had no
   * chance to answer does not count, since a guess would limit the cluster until it starts.
   *
   * @param unreportedBytes the heap of a member of an earlier release, which reports none
   */
  public long smallestHeapBytes(long unreportedBytes) {
    long smallest = Heap.MAX_BYTES;
    for (ClusterMember member : state.members()) {
      Report known = answers.get(member.id());
      if (known != null || cluster.connectedFor(member.id()).compareTo(REPORT_WITHIN) > 0) {
        long heap = known == null ? UNREPORTED : known.heapBytes();
        smallest = Math.min(smallest, heap == UNREPORTED ? unreportedBytes : heap);
      }
    }
    return smallest;
  }

  /** The time of the cluster in seconds since 1970, or that of this member while it is unknown. */
  public long unixSeconds() {
    long agreed = agreedSeconds();
    return agreed == RevisionTimes.UNKNOWN ? threads.clock().unixMillis() / 1000 : agreed;
  }

  /**
   * The median of the voters' clocks in seconds since 1970, so that a leader with a wrong clock is
   * outvoted. It is {@link RevisionTimes#UNKNOWN} if it depends on clocks that are not known.
   */
  public long agreedSeconds() {
    long median = medianMillis();
    if (median != RevisionTimes.UNKNOWN) {
      return median / 1000;
    }
    // Another member may remember the clock of one that has been down since this one started.
    long now = TimeUnit.NANOSECONDS.toMillis(threads.clock().nanoTime());
    return answers.values().stream()
        .max(
            Comparator.comparing((Report known) -> known.medianOffset().isPresent())
                .thenComparingLong(Report::askedNanos))
        .filter(known -> known.medianOffset().isPresent())
        .map(known -> (now + known.medianOffset().getAsLong()) / 1000)
        .orElse(RevisionTimes.UNKNOWN);
  }

  private long medianMillis() {
    long own = threads.clock().unixMillis();
    long now = TimeUnit.NANOSECONDS.toMillis(threads.clock().nanoTime());
    List<ClusterMember> members = state.members();
    long[] clocks = new long[members.size()];
    int count = 0;
    int voters = 0;
    for (ClusterMember member : members) {
      if (member.learner()) {
        continue;
      }
      voters++;
      Report known = answers.get(member.id());
      if (member.id() == state.memberId()) {
        clocks[count++] = own;
      } else if (known != null && known.clockOffset().isPresent()) {
        clocks[count++] = now + known.clockOffset().getAsLong();
      }
    }
    int majority = voters / 2 + 1;
    Arrays.sort(clocks, 0, count);
    if (count < majority
        || clocks[majority - 1] - clocks[count - majority] > DISAGREEMENT_MILLIS_MAX) {
      return RevisionTimes.UNKNOWN;
    }
    long median = clocks[count - majority];
    // Estimates are off by the time that the question took, and age.
    return Math.max(0, Math.abs(median - own) > CLOCK_SKEW_MILLIS_MAX ? median : own);
  }

  /** Whether all members have answered that they read {@code version}; asks nobody. */
  public boolean areKnownToRead(int version) {
    for (ClusterMember member : state.members()) {
      Report known = answers.get(member.id());
      if (member.id() != state.memberId() && (known == null || known.version() < version)) {
        return false;
      }
    }
    return true;
  }

  /** Asks at once those whose answer is missing, such as a member that has just started. */
  public void refresh() {
    var _ = allRead(FormatVersions.DATA_DIR);
  }

  /** Whether all members read {@code version} of the data directory; never fails. */
  public CompletionStage<Boolean> allRead(int version) {
    List<Long> others =
        state.members().stream()
            .map(ClusterMember::id)
            .filter(id -> id != state.memberId())
            .toList();
    answers.keySet().retainAll(others);
    CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
    for (long member : others) {
      all = all.thenCombine(versionOf(member), (soFar, read) -> soFar && read >= version);
    }
    return all;
  }

  private CompletionStage<Integer> versionOf(long member) {
    long now = threads.clock().nanoTime();
    Report known = answers.get(member);
    if (known != null && (!cluster.isReachable(member) || isCurrent(known, member, now))) {
      return CompletableFuture.completedFuture(known.version());
    }
    return cluster
        .askIfReachable(member, PeerRequest.FORMAT, Bytes.EMPTY, ANSWER_WITHIN)
        .handle((answer, failure) -> {
          if (failure != null) {
            // An earlier release does not know the request. A slow member keeps its heap.
            Report kept =
                answers.computeIfPresent(
                    member,
                    (id, old) ->
                        isOfConnection(old, id, threads.clock().nanoTime()) ? old : old.outdated());
            return kept == null ? FormatVersions.DATA_DIR : kept.version();
          }
          ByteReader in = new ByteReader(answer);
          int version = in.getVarInt();
          long heap = in.isAtEnd() ? UNREPORTED : in.getVarLong();
          boolean isLate = threads.clock().nanoTime() - now > CLOCK_DELAY_MAX.toNanos();
          OptionalLong offset = known == null ? OptionalLong.empty() : known.clockOffset();
          OptionalLong median = known == null ? OptionalLong.empty() : known.medianOffset();
          if (!in.isAtEnd() && !isLate) {
            long asked = TimeUnit.NANOSECONDS.toMillis(now);
            offset = OptionalLong.of(in.getVarLong() - asked);
            long theirs = in.isAtEnd() ? RevisionTimes.UNKNOWN : in.getVarLong();
            median =
                theirs == RevisionTimes.UNKNOWN
                    ? OptionalLong.empty()
                    : OptionalLong.of(theirs - asked);
          }
          answers.put(member, new Report(version, heap, offset, median, now));
          return version;
        });
  }

  private boolean isCurrent(Report known, long member, long nowNanos) {
    long age = nowNanos - known.askedNanos();
    long own = threads.clock().unixMillis() - TimeUnit.NANOSECONDS.toMillis(nowNanos);
    OptionalLong offset = known.clockOffset();
    boolean isClockDue =
        offset.isEmpty()
            || age > DRIFT_CHECK_EVERY.toNanos()
            || (Math.abs(offset.getAsLong() - own) > CLOCK_SKEW_MILLIS_MAX
                && age > CLOCK_AGE_MAX.toNanos());
    return isOfConnection(known, member, nowNanos)
        && !(isClockDue && known.version() >= FormatVersions.DATA_DIR_WITH_TIMES);
  }

  private boolean isOfConnection(Report known, long member, long nowNanos) {
    return cluster.connectedFor(member).toNanos() >= nowNanos - known.askedNanos();
  }
}
