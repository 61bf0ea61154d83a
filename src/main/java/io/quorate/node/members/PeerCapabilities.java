package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.ClusterFormat;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.value.Value;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.raft.MemberState;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * The latest format that each other member supports, and the heap that it has, so that this one
 * proposes no entry at which another would stop. A member is asked once for each connection, since
 * it may have started with another release or heap. One that is down counts with its last heap. Any
 * thread.
 *
 * <p>An answer also has the member's clock, from which the time of the cluster follows. A member is
 * asked again while its clock differs from this one's, since either may have been set.
 */
public final class PeerCapabilities {
  private static final Logger LOG = FieldLogger.of(PeerCapabilities.class);

  /** How often new connections are looked for. */
  private static final Duration ASK_EVERY = Duration.ofSeconds(1);

  /** How long a member may take to answer. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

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
   * @param format the latest format that the member agrees to
   * @param clockOffset the member's clock minus this one's monotonic clock, in milliseconds
   * @param medianOffset the same for the median that the member knows
   */
  private record Report(
      ClusterFormat format,
      long heapBytes,
      OptionalLong clockOffset,
      OptionalLong medianOffset,
      long askedNanos) {
    /** The report of a member that is too old. It agrees to no format, and tells no time. */
    static Report tooOld(long askedNanos) {
      OptionalLong none = OptionalLong.empty();
      return new Report(ClusterFormat.INITIAL, Heap.MAX_BYTES, none, none, askedNanos);
    }

    boolean isTooOld() {
      return format == ClusterFormat.INITIAL;
    }
  }

  private final MemberState state;
  private final NodeCluster cluster;
  private final MemberThreads threads;
  private final ConcurrentHashMap<Long, Report> answers = new ConcurrentHashMap<>();
  private final UnaryOperator<ClusterFormat> store;
  private final ClusterFormat agreed;
  private volatile ClusterFormat format = ClusterFormat.MINIMUM;

  /**
   * @param store raises the stored format to at least the given one, and returns it; blocks
   * @param compresses whether this member agrees to the format with compressed values
   */
  PeerCapabilities(
      MemberState state,
      NodeCluster cluster,
      MemberThreads threads,
      UnaryOperator<ClusterFormat> store,
      boolean compresses) {
    this.agreed = compresses ? ClusterFormat.COMPRESSION : ClusterFormat.PIECES;
    this.store = store;
    this.threads = threads;
    this.state = state;
    this.cluster = cluster;
  }

  /** What a member answers to {@link PeerRequest#FORMAT}. */
  public Bytes answer() {
    return new ByteWriter(24)
        .putVarLong(ClusterFormat.LATEST.number())
        .putVarLong(Heap.MAX_BYTES)
        .putVarLong(threads.clock().unixMillis())
        .putVarLong(medianMillis())
        .putVarLong(agreed.number())
        .toBytes();
  }

  /** Asks the members while they are up, so that their answers are known when they are down. */
  void start() {
    threads.scheduleRepeatedly(ASK_EVERY, this::refresh);
  }

  /** Reads the stored format, which is then at least the minimum. Blocks. */
  public void recoverFormat() {
    raise(format);
  }

  private void raise(ClusterFormat to) {
    format = store.apply(to);
    if (format.allowsCompression() && agreed.allowsCompression()) {
      threads
          .readerPool()
          .execute(() -> {
            Value.warmUp();
            state.beginCompression();
          });
    }
  }

  /**
   * The smallest maximum heap of all members, with learners and this one. A member that has had no
   * chance to answer does not count, since a guess would limit the cluster until it starts.
   */
  public long smallestHeapBytes() {
    long smallest = Heap.MAX_BYTES;
    for (ClusterMember member : state.members()) {
      Report known = answers.get(member.id());
      smallest = known == null ? smallest : Math.min(smallest, known.heapBytes());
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

  /** Asks at once those whose answer is missing, such as a member that has just started. */
  public void refresh() {
    List<Long> others =
        state.members().stream()
            .map(ClusterMember::id)
            .filter(id -> id != state.memberId())
            .toList();
    answers.keySet().retainAll(others);
    others.forEach(this::ask);
    ClusterFormat reached =
        format.raisedBy(state.members().stream().map(member -> supportedBy(member.id())).toList());
    // Until it has caught up, this member may not know all members.
    if (reached != format && state.hasCaughtUp()) {
      threads.readerPool().execute(() -> raise(reached));
    }
  }

  /** Empty without an answer on the present connection: the member may have been rolled back. */
  private Optional<ClusterFormat> supportedBy(long member) {
    if (member == state.memberId()) {
      return Optional.of(agreed);
    }
    long now = threads.clock().nanoTime();
    return Optional.ofNullable(answers.get(member))
        .filter(known -> cluster.isReachable(member) && isOfConnection(known, member, now))
        .map(Report::format);
  }

  private boolean isOfConnection(Report known, long member, long nowNanos) {
    return cluster.connectedFor(member).toNanos() >= nowNanos - known.askedNanos();
  }

  private void ask(long member) {
    long now = threads.clock().nanoTime();
    Report known = answers.get(member);
    if (cluster.isReachable(member) && (known == null || !isCurrent(known, member, now))) {
      cluster
          .ask(member, PeerRequest.FORMAT, Bytes.EMPTY, ANSWER_WITHIN)
          .thenAccept(answer -> answers.put(member, read(member, new ByteReader(answer), now)));
    }
  }

  private Report read(long member, ByteReader in, long askedNanos) {
    ClusterFormat supported = ClusterFormat.upTo(in.getVarInt());
    OptionalLong none = OptionalLong.empty();
    ClusterFormat needed = Collections.max(List.of(format, ClusterFormat.LAST_RELEASE));
    if (supported.compareTo(needed) < 0) {
      LOG.atError()
          .addKeyValue("remote-peer-id", Long.toHexString(member))
          .addKeyValue("oldest-supported-release", needed.release())
          .log("peer runs a release that is too old; upgrade it");
    }
    if (!supported.isSupported()) {
      return Report.tooOld(askedNanos);
    }
    long heap = in.getVarLong();
    long clock = in.getVarLong();
    long theirs = in.getVarLong();
    ClusterFormat theirFormat = ClusterFormat.upTo(in.getVarInt());
    if (threads.clock().nanoTime() - askedNanos > CLOCK_DELAY_MAX.toNanos()) {
      Report old = answers.getOrDefault(member, new Report(theirFormat, heap, none, none, 0));
      return new Report(theirFormat, heap, old.clockOffset(), old.medianOffset(), askedNanos);
    }
    long asked = TimeUnit.NANOSECONDS.toMillis(askedNanos);
    OptionalLong median = theirs == RevisionTimes.UNKNOWN ? none : OptionalLong.of(theirs - asked);
    return new Report(theirFormat, heap, OptionalLong.of(clock - asked), median, askedNanos);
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
    return isOfConnection(known, member, nowNanos) && (!isClockDue || known.isTooOld());
  }
}
