package io.quorate.core.raft;

/**
 * The log of this member cannot continue in its cluster, because disks were returned to earlier
 * states: its own, or those of a majority. The member must stop, and be replaced.
 */
public final class DivergedLogException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private DivergedLogException(String message) {
    super(message);
  }

  /** This member has lost the entry at {@code index}, which it had acknowledged to its leader. */
  static DivergedLogException behind(long index) {
    return new DivergedLogException(
        "the log lacks entry "
            + index
            + ", which this member has acknowledged, so its data directory is an older copy:"
            + " replace the member");
  }

  /** The cluster lacks entries of this member, whose log ends at {@code position}. */
  public static DivergedLogException ahead(LogPosition position) {
    return new DivergedLogException(
        "the log, which ends at entry "
            + position.lastIndex()
            + " of term "
            + position.lastTerm()
            + ", has writes that the cluster has lost, so the other members run on older copies of"
            + " their data: replace this member, or keep its writes with force-new-cluster");
  }
}
