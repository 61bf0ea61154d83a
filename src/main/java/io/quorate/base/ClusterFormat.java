package io.quorate.base;

import static java.util.Comparator.naturalOrder;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The formats of a cluster, in order. A format says what the log and the stores may contain, so a
 * feature that needs one is used only when all members support it. Each member records the format
 * that its cluster has reached in its data directory, which earlier releases then refuse.
 *
 * <p>To add a format, append a constant and a predicate that names its feature, and check that
 * before the feature is used. Features up to {@link #MINIMUM} need no predicate.
 */
public enum ClusterFormat {
  INITIAL("0.1.0"),
  /** Users, logins, a cluster version, several learners at a time, and a forced membership. */
  USERS("0.2.0"),
  /** Entries that name their requester, and incarnations. */
  REQUESTERS("0.2.0"),
  /** Times in the log. */
  TIMES("0.2.0"),
  /** Large values in pieces. */
  PIECES("0.6.0"),
  /** Compressed values. */
  COMPRESSION("0.7.0"),
  /**
   * Entries that begin a timeline. Members never agree on this format: only one that continues its
   * cluster alone writes such an entry, and needs nobody's consent.
   */
  FORKS("0.8.0");

  /** The format of a new data directory, and the oldest at which a cluster can stay. */
  public static final ClusterFormat MINIMUM = PIECES;

  /** The latest format of the last release. Every other member must support it. */
  public static final ClusterFormat LAST_RELEASE = COMPRESSION;

  /** The latest format that this release supports. */
  public static final ClusterFormat LATEST = values()[values().length - 1];

  private final String release;

  ClusterFormat(String release) {
    this.release = release;
  }

  /** The latest format that a member supports if it reports {@code number}, which may be newer. */
  public static ClusterFormat upTo(int number) {
    return values()[Math.clamp(number, 1, LATEST.number()) - 1];
  }

  /** The number on disk and between members, which never changes. */
  @SuppressWarnings("EnumOrdinal") // The order is the meaning, and a test freezes it.
  public int number() {
    return ordinal() + 1;
  }

  /** The first release that supports this format. */
  public String release() {
    return release;
  }

  /** Whether a member that supports only this format can run beside this release. */
  public boolean isSupported() {
    return compareTo(LAST_RELEASE) >= 0;
  }

  /** Whether the log and the stores may contain compressed values. */
  public boolean allowsCompression() {
    return compareTo(COMPRESSION) >= 0;
  }

  /**
   * The format of a cluster that has reached this one; never an earlier one.
   *
   * @param supported the latest format of each member; empty for one that has not answered
   */
  public ClusterFormat raisedBy(List<Optional<ClusterFormat>> supported) {
    ClusterFormat common =
        supported.stream().map(known -> known.orElse(this)).min(naturalOrder()).orElse(this);
    return Collections.max(List.of(this, common));
  }
}
