package io.quorate.tools.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which backups to keep: the newest chains, and older ones as long as they contain a moment that is
 * young enough. A chain is also kept if the next base has a lower revision: the cluster has lost
 * writes then, perhaps all, and its later backups do not replace that chain.
 *
 * @param chains how many of the newest chains to keep, at least 1
 * @param age the age of the oldest moment to keep; zero for none
 */
public record Retention(int chains, Duration age) {
  /** Checks the number. */
  public Retention {
    if (chains < 1) {
      throw new IllegalArgumentException("keeps " + chains + " chains, but must keep at least 1");
    }
  }

  /**
   * The parts of {@code cluster} to delete, in this order: each base before its changes, so that an
   * interruption leaves no chain that looks shorter than it was. Changes without a base are among
   * them. Those of other clusters are not: a cluster that was restored has a new id, and the
   * backups of the old one are as valuable as before.
   */
  List<BackupPart> obsolete(Collection<BackupPart> parts, long cluster, Instant now) {
    List<BackupPart> own = parts.stream().filter(part -> part.cluster() == cluster).toList();
    List<Instant> bases =
        own.stream().filter(BackupPart::isBase).map(BackupPart::baseTime).sorted().toList();
    List<Instant> kept = new ArrayList<>();
    for (int i = 0; i < bases.size(); i++) {
      // A chain ends where the next one begins.
      if (i >= bases.size() - chains
          || bases.get(i + 1).isAfter(now.minus(age))
          || revisions(own, bases.get(i)).getMax() > revisions(own, bases.get(i + 1)).getMin()) {
        kept.add(bases.get(i));
      }
    }
    Set<Instant> keeps = kept.stream().collect(Collectors.toUnmodifiableSet());
    return own.stream()
        .filter(part -> !keeps.contains(part.baseTime()))
        // The list may lack a base that another job has added while it was read.
        .filter(part -> bases.stream().anyMatch(base -> base.isAfter(part.baseTime())))
        .sorted(BackupPart.IN_ORDER)
        .toList();
  }

  private static LongSummaryStatistics revisions(List<BackupPart> parts, Instant baseTime) {
    return parts.stream()
        .filter(part -> part.baseTime().equals(baseTime))
        .mapToLong(BackupPart::revision)
        .summaryStatistics();
  }
}
