package io.quorate.node.members;

/** The reason why a member stops that must never start again under its id. */
public final class MemberGoneException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String REMOVED_TEXT =
      "the member has been permanently removed from the cluster";

  /** The kinds of reasons. */
  public enum Kind {
    /** The member was removed from its cluster. */
    REMOVED,
    /** The same, but its log is empty: it has lost its data before, or never had any. */
    REMOVED_EMPTY,
    /**
     * The cluster knows the member as started, but its data directory is empty: its votes and
     * acknowledged entries are lost.
     */
    BOOTSTRAPPED,
    /** The same for a learner, which the cluster replaces on request. */
    BOOTSTRAPPED_LEARNER,
    /** The member was to bootstrap a cluster with members that already belong to another one. */
    OTHER_CLUSTER
  }

  private final Kind kind;

  private MemberGoneException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** The kind of reason. */
  public Kind kind() {
    return kind;
  }

  /** The message, which is etcd's, and what the operator can do. */
  public String withRemedy() {
    return getMessage()
        + switch (kind) {
          case REMOVED, REMOVED_EMPTY ->
              "; to add it again, move its data directory away, run \"member add\", and start it"
                  + " with --initial-cluster-state=existing";
          case BOOTSTRAPPED, BOOTSTRAPPED_LEARNER ->
              ", but its data is missing; check --data-dir, or replace the member: run \"member"
                  + " remove\" and \"member add\", and start it with an empty data directory and"
                  + " --initial-cluster-state=existing; if the others have lost their quorum for"
                  + " good, restart one with --force-new-cluster instead of \"member remove\"";
          case OTHER_CLUSTER -> "";
        };
  }

  /** The exception for {@link Kind#REMOVED}. */
  public static MemberGoneException removed() {
    return new MemberGoneException(Kind.REMOVED, REMOVED_TEXT);
  }

  /** The exception for {@link Kind#REMOVED_EMPTY}. */
  public static MemberGoneException removedEmpty() {
    return new MemberGoneException(Kind.REMOVED_EMPTY, REMOVED_TEXT);
  }

  /** The exception for {@link Kind#BOOTSTRAPPED}. */
  public static MemberGoneException bootstrapped(long id) {
    return new MemberGoneException(Kind.BOOTSTRAPPED, bootstrappedText(id));
  }

  /** The exception for {@link Kind#BOOTSTRAPPED_LEARNER}. */
  public static MemberGoneException bootstrappedLearner(long id) {
    return new MemberGoneException(Kind.BOOTSTRAPPED_LEARNER, bootstrappedText(id));
  }

  private static String bootstrappedText(long id) {
    return "member " + Long.toHexString(id) + " has already been bootstrapped";
  }

  /**
   * The exception for {@link Kind#OTHER_CLUSTER}.
   *
   * @param cluster the cluster of the other members
   */
  public static MemberGoneException otherCluster(long cluster) {
    return new MemberGoneException(
        Kind.OTHER_CLUSTER, "the other members belong to cluster " + Long.toHexString(cluster));
  }
}
