package io.quorate.net.peer;

import io.quorate.base.Incarnation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps members apart whose clusters have the same id, but were bootstrapped separately. Their logs
 * can have different entries with the same index and term, so Raft would take the one for the
 * other. A member names its incarnation when it accepts a connection, and the dialer compares it
 * with its own. Thread-safe.
 */
final class IncarnationCheck {
  private final LongSupplier own;

  /** What peers have named while the incarnation of this member was unknown; one for each peer. */
  private final Map<Long, Long> undecided = new HashMap<>();

  /**
   * @param own the incarnation of this member; it changes only once, from {@link
   *     Incarnation#UNKNOWN}
   */
  IncarnationCheck(LongSupplier own) {
    this.own = own;
  }

  /** Throws {@link RefusedException} if {@code member} has named another incarnation. */
  synchronized void check(long member, long named) {
    long known = own.getAsLong();
    if (known == Incarnation.UNKNOWN) {
      undecided.put(member, named);
    } else if (Incarnation.differ(known, named)) {
      throw new RefusedException(
          Preface.Refusal.WRONG_CLUSTER,
          "cluster incarnation mismatch: member "
              + Long.toHexString(member)
              + " has "
              + Long.toHexString(named)
              + ", this member "
              + Long.toHexString(known)
              + "; the cluster was bootstrapped twice, and each side keeps its data");
    }
  }

  /** The peers that have passed {@link #check} and would not pass it now; each is returned once. */
  synchronized List<Long> takeMismatches() {
    long known = own.getAsLong();
    if (known == Incarnation.UNKNOWN || undecided.isEmpty()) {
      return List.of();
    }
    List<Long> others =
        undecided.entrySet().stream()
            .filter(peer -> Incarnation.differ(known, peer.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    undecided.clear();
    return others;
  }
}
