package io.quorate.tools.backup;

import io.quorate.client.Maintenance;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes backups of one cluster. Each {@link #run} adds the changes since the last part, or a new
 * base, and reads the part back. For one thread.
 *
 * <p>A cluster that was restored, or forced to go on without its majority, may have other writes
 * under the same revisions. So changes follow a part only if the cluster proves that it had the
 * same keys at its end, and that these are the writes since then.
 */
public final class Backup {
  /**
   * The most heap that the writes of one revision may take, in bytes. A backup and a restore hold
   * them several times. Beyond that, such as after a large deletion, a new base begins.
   */
  private static final long REVISION_BYTES_MAX = 24L << 20;

  /** How far the clock of another job may be ahead without a note. */
  static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  private final BackupFiles files;
  private final ClusterHistory cluster;
  private final BaseSaver bases;
  private final Duration baseEvery;
  private final Clock ownClock;
  private Clock clock;
  private final Consumer<String> notes;

  /** A base that was added. */
  private record Base(BackupPart part, PartHead head) {}

  /**
   * Makes backups of {@code cluster} in {@code files}.
   *
   * @param baseEvery the age of a base after which a new one is made
   * @param notes gets a line for each chain that ends early, and other warnings
   */
  public Backup(
      BackupFiles files,
      ClusterHistory cluster,
      BaseSaver bases,
      Duration baseEvery,
      Clock clock,
      Consumer<String> notes) {
    this.files = files;
    this.cluster = cluster;
    this.bases = bases;
    this.baseEvery = baseEvery;
    this.ownClock = clock;
    this.clock = clock;
    this.notes = notes;
  }

  /**
   * Compares this job's clock with the cluster's, before a run. Names order the parts, so a time
   * that is behind does no harm, but one that is ahead would outlast its clock. The earlier clock
   * therefore counts, and the parts of a run that is in the future by both get the present time.
   * Blocks.
   */
  public void checkClock(Optional<Instant> clusterTime) throws IOException {
    clock = ownClock;
    if (clusterTime.isEmpty()) {
      return;
    }
    Duration ahead = Duration.between(clusterTime.get(), ownClock.instant());
    if (ahead.compareTo(CLOCK_SKEW_MAX) > 0) {
      notes.accept("this clock is ahead of the cluster's, which is used instead; check the clocks");
      clock = Clock.offset(ownClock, ahead.negated());
    } else if (ahead.abs().compareTo(CLOCK_SKEW_MAX) <= 0) {
      new FutureParts(files, clock.instant()).redate(notes);
    }
  }

  /** Deletes the backups of the cluster that {@code kept} does not keep. Blocks. */
  public void deleteObsolete(Retention kept) throws IOException {
    Instant now = clock.instant();
    files.delete(kept.obsolete(files.list(), cluster.clusterId(), now), now);
  }

  /** Makes a backup; returns the part that it has added. Blocks. */
  public BackupPart run() throws IOException {
    long id = cluster.clusterId();
    List<BackupPart> parts = files.list();
    Instant latest =
        parts.stream().map(BackupPart::time).max(Comparator.naturalOrder()).orElse(Instant.EPOCH);
    if (latest.isAfter(clock.instant().plus(CLOCK_SKEW_MAX))) {
      notes.accept("the last backup is from " + latest + ", in the future; check the clocks");
    }
    Optional<Chain> chain = Chain.newest(Chain.of(parts), id);
    BackupPart added = chain.isPresent() ? follow(chain.get(), latest) : addBase(id, latest).part();
    if (added.isBase() && isOvertaken(added, parts)) {
      added = follow(new Chain(added, List.of(), Optional.empty()), added.time());
    }
    return added;
  }

  /**
   * Whether another job has added a part while the snapshot was saved. It may have a later state
   * than {@code base}, which a restore would prefer.
   */
  private boolean isOvertaken(BackupPart base, List<BackupPart> before) throws IOException {
    Set<BackupPart> known = Set.copyOf(before);
    return files.list().stream()
        .anyMatch(part -> !known.contains(part) && part.time().isBefore(base.time()));
  }

  private BackupPart follow(Chain chain, Instant latest) throws IOException {
    files.checkEncryption(chain.last());
    long id = chain.base().cluster();
    if (chain.base().time().isAfter(clock.instant().minus(baseEvery))) {
      try {
        return addChanges(chain, Optional.empty(), latest);
      } catch (BackupException.Discontinued e) {
        notes.accept("starting a new base: " + e.getMessage());
        return addBase(id, latest).part();
      }
    }
    Base base = addBase(id, latest);
    try {
      // So that the revisions between the last backup and the new base can be restored, too.
      addChanges(chain, Optional.of(base), latest);
    } catch (BackupException.Discontinued e) {
      notes.accept("the new base does not continue the last backup: " + e.getMessage());
    }
    return base.part();
  }

  /**
   * The time of a new part. Names order the parts, so it follows all others, whatever the clock.
   */
  private Instant now(Instant latest) {
    Instant now = clock.instant();
    return now.toEpochMilli() > latest.toEpochMilli() ? now : latest.plusMillis(1);
  }

  /** Adds the changes up to {@code base}, or else up to the present. */
  private BackupPart addChanges(Chain chain, Optional<Base> base, Instant latest)
      throws IOException {
    BackupPart last = chain.last();
    Fingerprint start = endOf(chain);
    Maintenance.Proof proof = prove(last, start, base.map(to -> to.part().revision()).orElse(0L));
    BackupPart part =
        last.next(proof.revision(), base.map(to -> to.part().time()).orElseGet(() -> now(latest)));
    AuthState auth =
        base.map(to -> to.head().auth()).orElseGet(() -> AuthCodec.decode(proof.auth()));
    files.write(
        part,
        new PartHead(
            start,
            Fingerprint.decode(proof.fingerprints().end()),
            proof.compactRevision(),
            auth,
            TimeMark.decode(proof.times())),
        out -> {
          Fingerprint written = cluster.writeChanges(part.after(), part.revision(), out);
          if (!written.encode().equals(proof.fingerprints().changes())) {
            throw new BackupException.Discontinued("the history changed while it was being read");
          }
        });
    verify(part);
    return part;
  }

  /** The fingerprint at the end of {@code chain}, if a restore would get there. */
  private Fingerprint endOf(Chain chain) throws IOException {
    if (chain.gap().isPresent()) {
      throw new BackupException.Discontinued(chain.gap().get());
    }
    BackupPart last = chain.last();
    try {
      // Only verify reads the whole chain, which may have gigabytes.
      Optional<PartHead> base = files.head(chain.base());
      return (last.isBase() ? base : files.verify(last))
          .orElseThrow(() -> new BackupException.Discontinued(last.name() + " has no fingerprint"))
          .end();
    } catch (BackupException.Damaged e) {
      throw new BackupException.Discontinued(String.valueOf(e.getMessage()), e);
    }
  }

  private Maintenance.Proof prove(BackupPart last, Fingerprint start, long to)
      throws BackupException {
    Optional<Maintenance.Proof> proof = cluster.continuation(last.revision(), start, to);
    if (proof.isEmpty()) {
      throw new BackupException.Discontinued(
          "the cluster does not have the keys of revision %d in %s; it was restored, or lost writes"
              .formatted(last.revision(), last.name()));
    }
    if (proof.get().largestRevisionBytes() > REVISION_BYTES_MAX) {
      throw new BackupException.Discontinued(
          "one revision has more than %d MiB of changes".formatted(REVISION_BYTES_MAX >> 20));
    }
    return proof.get();
  }

  private Base addBase(long id, Instant latest) throws IOException {
    try (ScratchFolder scratch = bases.scratch()) {
      BaseSaver.Saved saved = bases.save(scratch.snapshot());
      BackupPart part = BackupPart.base(id, saved.revision(), now(latest));
      files.write(part, saved.head(), out -> Files.copy(scratch.snapshot(), out));
      verify(part);
      return new Base(part, saved.head());
    }
  }

  private void verify(BackupPart part) throws IOException {
    try {
      files.verify(part);
    } catch (BackupException.Damaged e) {
      files.delete(List.of(part), clock.instant());
      throw e;
    }
  }
}
