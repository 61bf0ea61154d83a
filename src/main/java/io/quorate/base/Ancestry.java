package io.quorate.base;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a store came to its timeline. A timeline is a history in which no revision is used twice. A
 * restore, a forced cluster and a repair that cuts the log each leave one, and begin another.
 *
 * <pre>
 * version (1) | fork*
 * timeline (8) | cluster (8) | parent (8) | revision | first | millis | cause (1) | uncommitted
 * </pre>
 *
 * @param forks the oldest first; none for a store that has never left its first timeline, whose ID
 *     is that of the cluster
 */
public record Ancestry(List<Fork> forks) {
  public static final Ancestry NONE = new Ancestry(List.of());

  /** The parent of a store that was restored from a file which names no timeline. */
  public static final long UNKNOWN = 0;

  /** The most forks that a store remembers. */
  private static final int FORKS_MAX = 1_000;

  /** Revisions then keep to 14 digits until 2056, which Lua's JSON encoder needs. */
  private static final long REVISIONS_PER_MILLISECOND = 100;

  private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");

  /** Why a timeline began. The codes are stored, so they never change. */
  public enum Cause implements CodedEnum {
    RESTORE(1),
    FORCED_CLUSTER(2),
    REPAIR(3);

    private final int code;

    Cause(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /**
   * The beginning of a timeline.
   *
   * @param timeline its ID; after a restore that of the new cluster, and else a random number
   * @param cluster the ID of its cluster
   * @param parent the timeline that it has left, or {@link #UNKNOWN}
   * @param revision the last revision of the parent that it has; the later ones are lost writes
   * @param firstRevision the revision at which it has the keys of {@code revision}; the same unless
   *     revisions were skipped
   * @param time when it began, to the millisecond
   * @param uncommitted at most so many of the revisions up to {@code revision} come from entries
   *     that were not known to be committed, so the parent may have other writes there
   */
  public record Fork(
      long timeline,
      long cluster,
      long parent,
      long revision,
      long firstRevision,
      Instant time,
      Cause cause,
      long uncommitted) {
    /** A fork all of whose writes were committed. */
    public Fork(
        long timeline,
        long cluster,
        long parent,
        long revision,
        long firstRevision,
        Instant time,
        Cause cause) {
      this(timeline, cluster, parent, revision, firstRevision, time, cause, 0);
    }

    /** Checks the revisions, and truncates the time. */
    public Fork {
      if (firstRevision < revision) {
        throw new IllegalArgumentException("a fork from " + revision + " to " + firstRevision);
      }
      time = time.truncatedTo(ChronoUnit.MILLIS);
    }

    /** The last revision up to which it certainly has the writes of its parent. */
    public long inherited() {
      return Math.max(1, revision - uncommitted);
    }

    /** How many revisions it has skipped. */
    public long bump() {
      return firstRevision - revision;
    }

    /** Whether it has skipped revisions, and so compacted all earlier ones. */
    public boolean skips() {
      return bump() > 0;
    }
  }

  /** Copies the list. */
  public Ancestry {
    forks = List.copyOf(forks);
  }

  /**
   * The revision at which a timeline starts that begins at {@code time}. Nobody knows how far the
   * parent, or another of its children, has come. So this grows faster than a cluster writes.
   */
  public static long firstRevisionAt(Instant time) {
    return Duration.between(EPOCH, time).toMillis() * REVISIONS_PER_MILLISECOND;
  }

  /**
   * The ancestry of a store of {@code cluster}. An earlier release may have restored the store
   * without recording that, and then the forks are those of another cluster.
   */
  public Ancestry of(long cluster) {
    return forks.isEmpty() || forks.getLast().cluster() == cluster ? this : NONE;
  }

  /** The ID of the timeline of a store of {@code cluster}. */
  public long timeline(long cluster) {
    return of(cluster).forks.isEmpty() ? cluster : forks.getLast().timeline();
  }

  /**
   * Whether the cluster may have had lost writes at {@code unixSeconds}, for which this store finds
   * {@code revision}: the time is between its last surviving write and a fork that nobody chose.
   */
  public boolean mayLack(long unixSeconds, long revision) {
    return forks.stream()
        .anyMatch(fork ->
            fork.cause() != Cause.RESTORE
                && unixSeconds < fork.time().getEpochSecond()
                && revision >= fork.inherited());
  }

  /** The ancestry after {@code fork}. */
  public Ancestry with(Fork fork) {
    Stream<Fork> kept = forks.stream().skip(Math.max(0, forks.size() + 1 - FORKS_MAX));
    return new Ancestry(Stream.concat(kept, Stream.of(fork)).toList());
  }

  /** Encodes this. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(64).put(FormatVersions.ANCESTRY);
    for (Fork fork : forks) {
      out.putLong(fork.timeline())
          .putLong(fork.cluster())
          .putLong(fork.parent())
          .putVarLong(fork.revision())
          .putVarLong(fork.firstRevision())
          .putVarLong(fork.time().toEpochMilli())
          .put(fork.cause().code())
          .putVarLong(fork.uncommitted());
    }
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}, or the empty bytes of an earlier release.
   *
   * @throws IllegalArgumentException for anything else
   */
  public static Ancestry decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.isAtEnd() ? FormatVersions.ANCESTRY : in.get();
    if (version != FormatVersions.ANCESTRY) {
      throw new IllegalArgumentException(
          FormatVersions.refusal(version, FormatVersions.ANCESTRY, ""));
    }
    List<Fork> forks = new ArrayList<>();
    while (!in.isAtEnd()) {
      forks.add(
          new Fork(
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getVarLong(),
              in.getVarLong(),
              Instant.ofEpochMilli(in.getVarLong()),
              CodedEnum.ofCode(Cause.values(), in.get()),
              in.getVarLong()));
    }
    return new Ancestry(forks);
  }
}
