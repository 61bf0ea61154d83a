package io.quorate.tools.backup;

import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.undo.TimeSearch;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds one state in the backups of a cluster. It gives exactly the point that was asked for, or
 * throws a {@link BackupException} that names those that it can give. A point between two chains
 * may be in the later base, which has all revisions since a compaction. All methods block.
 */
public final class PointSearch {
  private final BackupFiles files;
  private final Listing listing;
  private final List<Chain> chains;
  private final boolean isNamed;
  private final ScratchFolder scratch;

  /**
   * A search in {@code chains}, which are at least one, the oldest first.
   *
   * @param isNamed whether the user has chosen the last chain
   * @param scratch where a base is copied if its history is read; the point is then in that base
   */
  public PointSearch(
      BackupFiles files,
      Listing listing,
      List<Chain> chains,
      boolean isNamed,
      ScratchFolder scratch) {
    this.files = files;
    this.listing = listing;
    this.chains = chains;
    this.isNamed = isNamed;
    this.scratch = scratch;
  }

  /** The last backup, unless an older one has writes that it lacks. */
  public RestorePoint latest() throws BackupException {
    Chain newest = chains.getLast();
    List<Chain> choices = chains.stream().filter(one -> one.equals(newest) || isLost(one)).toList();
    if (!isNamed && choices.size() > 1) {
      throw new BackupException(
          "the last backup lacks writes that the cluster has lost; choose a backup with "
              + either(
                  choices,
                  one -> "--time %s (revision %d)".formatted(one.last().time(), one.revision())));
    }
    return RestorePoint.endOf(newest);
  }

  /** Whether the cluster went on without some writes of {@code chain}. */
  private boolean isLost(Chain chain) {
    return listing.isMarked(chain.base())
        || chain.beyond().filter(listing::isMarked).isPresent()
        || chain.revision() > chains.getLast().revision();
  }

  /** The state at {@code revision}, if only one history has reached it. */
  public RestorePoint atRevision(long revision) throws IOException {
    List<Chain> reached =
        (isNamed ? List.of(chains.getLast()) : chains)
            .stream().filter(one -> one.revision() >= revision || one.gap().isPresent()).toList();
    if (reached.stream().anyMatch(one -> !one.equals(reached.getLast()) && isLost(one))) {
      throw new BackupException(
          "the cluster has lost writes, so it may have reached revision %d twice; choose with %s"
              .formatted(revision, either(reached, one -> "--backup " + one.last().name())));
    }
    Chain chain =
        reached.stream()
            .filter(one -> one.base().revision() <= revision)
            .reduce((older, newer) -> newer)
            .or(() -> reached.stream().findFirst())
            .orElseThrow(() -> noRevision(revision));
    if (revision > chain.revision()) {
      RestorePoint.checkComplete(chain);
    }
    if (revision < chain.base().revision() && revision < oldestIn(chain.base())) {
      throw noRevision(revision);
    }
    // Users change without a new revision, so its first and last backup may differ.
    List<BackupPart> same =
        chain.parts().stream().filter(part -> part.revision() == revision).toList();
    return same.isEmpty()
        ? between(chain, revision, part -> true, part -> true)
        : new RestorePoint(chain, revision, Optional.of(same.getFirst()), same.getLast());
  }

  private long oldestIn(BackupPart base) throws IOException {
    return files
        .head(base)
        .map(head -> Math.max(KvStore.FIRST_REVISION, head.compacted()))
        .orElse(base.revision());
  }

  private BackupException noRevision(long revision) {
    return new BackupException(
        "no backup contains revision %d; give one %s"
            .formatted(
                revision,
                either(
                    isNamed ? List.of(chains.getLast()) : chains,
                    one -> "from %d to %d".formatted(one.base().revision(), one.revision()))));
  }

  /** The state at the end of a second, or the last backup of a history if it was made in it. */
  public RestorePoint atEndOf(long second) throws IOException {
    for (Chain chain : chains.reversed()) {
      if (chain.last().time().getEpochSecond() == second
          && (chain.equals(chains.getLast()) || isLost(chain))) {
        return RestorePoint.of(chain, chain.last());
      }
    }
    return beforeSecond(Instant.ofEpochSecond(second + 1), Instant.ofEpochSecond(second));
  }

  /** The state before a whole second, or that of the backup which was made at {@code moment}. */
  public RestorePoint atTime(Instant moment) throws IOException {
    return moment.equals(moment.truncatedTo(ChronoUnit.SECONDS))
        ? beforeSecond(moment, moment)
        : madeAt(moment);
  }

  /** The state before a whole second. An error names the time {@code given} by the user. */
  private RestorePoint beforeSecond(Instant moment, Instant given) throws IOException {
    for (Chain chain : chains.reversed()) {
      if (!chain.base().time().isAfter(moment) && !chain.last().time().isBefore(moment)) {
        return at(chain, new MomentSearch(files, chain, moment).revision(), moment);
      }
    }
    Chain next =
        chains.stream()
            .filter(one -> one.base().time().isAfter(moment))
            .findFirst()
            .orElseThrow(() -> noTime(given));
    Optional<Chain> previous = before(next);
    // The history of the base may not be the one that the cluster had then.
    if (previous.filter(one -> isLost(one) || one.gap().isPresent()).isPresent()) {
      throw noTime(given);
    }
    long revision = revisionInBase(next, moment);
    if (revision < previous.map(Chain::revision).orElse(KvStore.FIRST_REVISION)) {
      throw noTime(given);
    }
    return revision < next.base().revision()
        ? at(next, revision, moment)
        : at(next, new MomentSearch(files, next, moment).revision(), moment);
  }

  private RestorePoint madeAt(Instant moment) throws BackupException {
    for (Chain chain : chains.reversed()) {
      for (BackupPart part : chain.parts()) {
        if (part.time().equals(moment)) {
          return RestorePoint.of(chain, part);
        }
      }
    }
    throw new BackupException(
        "no backup that can be restored was made at %s; give a whole second".formatted(moment));
  }

  /** The last revision before {@code moment} in a base; 0 if it does not tell. */
  private long revisionInBase(Chain chain, Instant moment) throws IOException {
    SpaceCheck.checkRestore(files, RestorePoint.of(chain, chain.base()), scratch.parent());
    BackupSource.copy(files, chain.base(), scratch.snapshot(), bytes -> {});
    long second = moment.getEpochSecond() - 1;
    TimeSearch search = new TimeSearch(second, Instant.now().getEpochSecond());
    try (SnapshotFile file = SnapshotFile.open(scratch.snapshot())) {
      file.checkFormat();
      return file.read((meta, disk) -> {
        KvStore memory = new KvStore(meta.revision(), meta.compacted(), 0);
        new RevisionTimes(new StoreView(memory.memtables(), disk))
            .marksAround(second)
            .forEach(search::add);
        return search.revision(meta.revision());
      });
    }
  }

  private BackupException noTime(Instant moment) {
    return new BackupException(
        "no backup covers %s; give a time %s"
            .formatted(
                moment,
                either(
                    chains,
                    one -> "from %s to %s".formatted(one.base().time(), one.last().time()))));
  }

  private RestorePoint at(Chain chain, long revision, Instant moment) {
    return between(
        chain,
        revision,
        part -> !part.time().isAfter(moment),
        part -> !part.time().isBefore(moment));
  }

  /** The job has another clock than the cluster, so both time and revision must fit. */
  private RestorePoint between(
      Chain chain, long revision, Predicate<BackupPart> isEarlier, Predicate<BackupPart> isLater) {
    Optional<BackupPart> previous = before(chain).filter(one -> !isLost(one)).map(Chain::last);
    return new RestorePoint(
        chain,
        revision,
        Stream.concat(previous.stream(), chain.parts().stream())
            .filter(isEarlier.and(part -> part.revision() <= revision))
            .reduce((older, newer) -> newer),
        chain.parts().stream()
            .filter(isLater.and(part -> part.revision() >= revision))
            .findFirst()
            .orElse(chain.last()));
  }

  private Optional<Chain> before(Chain chain) {
    return chains.stream().takeWhile(one -> !one.equals(chain)).reduce((older, newer) -> newer);
  }

  private static String either(List<Chain> choices, Function<Chain, String> text) {
    return choices.stream().map(text).collect(Collectors.joining(" or "));
  }
}
