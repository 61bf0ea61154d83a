package io.quorate.tools.backup;

import io.quorate.client.Maintenance;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Makes backups of one cluster. Each {@link #backUp} adds the changes since the last part, or a new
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

  /** The most bases within the interval of one that need no warning. */
  private static final int RECENT_BASES_MAX = 3;

  /** What a cluster has written. All methods block. */
  interface History {
    /** The id of the cluster, unsigned. */
    long clusterId() throws BackupException;

    /** The time of the cluster; empty if it does not tell. */
    Optional<Instant> time();

    /** The newest revision; linearizable. */
    long revision() throws BackupException;

    /**
     * The history after revision {@code after}, up to {@code to}, which is 0 for the newest one.
     *
     * @return empty if the cluster has other keys than {@code expected} at that revision, or has
     *     not reached one of both
     * @throws BackupException.Discontinued if the cluster cannot tell
     */
    Optional<Maintenance.Proof> continuation(long after, Fingerprint expected, long to)
        throws BackupException;

    /**
     * Writes the changes after revision {@code after}, up to and including {@code to}.
     *
     * @return the fingerprint of these writes
     * @throws BackupException.Discontinued if some of them are compacted
     */
    Fingerprint writeChanges(long after, long to, OutputStream out) throws IOException;
  }

  /** The snapshots of a cluster. */
  interface Bases {
    /** Passes a snapshot of the present to {@code writer}, and returns its result. Blocks. */
    Base save(BaseWriter writer, Consumer<String> notes) throws IOException;
  }

  /** Adds a snapshot to the target. */
  interface BaseWriter {
    Base write(long revision, PartHead head, BackupTarget.Content snapshot) throws IOException;
  }

  private final ListedTarget target;
  private final BackupFiles files;
  private final LostWrites losses;
  private final History cluster;
  private final Bases bases;
  private final Duration baseEvery;
  private final Clock ownClock;
  private Clock clock;
  private final Consumer<String> notes;

  /** A base that was added. */
  record Base(BackupPart part, PartHead head) {}

  /**
   * Makes backups of {@code cluster} in {@code files}.
   *
   * @param baseEvery the age of a base after which a new one is made
   * @param notes gets a line for each chain that ends early, for all that is deleted, and warnings
   */
  public Backup(
      BackupFiles files,
      History cluster,
      Bases bases,
      Duration baseEvery,
      Clock clock,
      Consumer<String> notes) {
    this.target = new ListedTarget(files.target());
    this.files = files.through(target);
    this.cluster = cluster;
    this.bases = bases;
    this.baseEvery = baseEvery;
    this.ownClock = clock;
    this.clock = clock;
    this.notes = notes;
    this.losses = new LostWrites(this.files, cluster, notes);
  }

  /** Makes a backup, which {@link #expire} follows; returns the part that it has added. Blocks. */
  public BackupPart backUp(Retention.Flags flags) throws IOException {
    target.forget();
    checkClock(cluster.time());
    long id = cluster.clusterId();
    Expiry expiry = new Expiry(files, flags, notes);
    Listing listing = files.listing();
    if (!listing.hasPolicy()) {
      losses.markEarlierLosses(listing, id);
    }
    if (listing.hasPolicy() || flags.setsAny()) {
      return runOrMakeRoom(expiry, Optional.empty(), id);
    }
    if (expiry.isOwnTarget(id, clock.instant())) {
      return runOrMakeRoom(expiry, Optional.of(Retention.DEFAULT), id);
    }
    PendingPolicy pending =
        PendingPolicy.before(PendingPolicy.read(target), files.listing(), id, clock.instant());
    // A run that fails counts as well, since the target may be full.
    record(pending);
    List<BackupPart> own = new ArrayList<>();
    target.announceTo(
        part -> {
          own.add(part);
          record(pending.with(own));
        });
    return runOrMakeRoom(
        expiry, pending.policy(files.listing(), id, clock.instant(), baseEvery), id);
  }

  private void record(PendingPolicy pending) {
    try {
      if (!files.listing().hasPolicy()) {
        pending.write(target);
      }
    } catch (IOException e) {
      notes.accept("Warning: " + e.getMessage());
    }
  }

  private BackupPart runOrMakeRoom(Expiry expiry, Optional<Retention> inferred, long id)
      throws IOException {
    try {
      // Before the first part, or an interruption would leave a new target without a policy.
      expiry.adopt(inferred);
      return run();
    } catch (BackupException.NotStored e) {
      Expiry.Room room = makeRoom(expiry, inferred, id, e);
      notes.accept("trying again after this failure: " + e.getMessage());
      expiry.adopt(inferred);
      return room == Expiry.Room.MADE_FOR_BASE ? addBase(id, latest(files.list())).part() : run();
    }
  }

  /** Deletes what is no longer needed; throws {@code refusal} if that is nothing. */
  private Expiry.Room makeRoom(
      Expiry expiry, Optional<Retention> inferred, long id, BackupException refusal)
      throws IOException {
    AtomicBoolean hasDeleted = new AtomicBoolean();
    if (!Thread.currentThread().isInterrupted()) {
      try {
        files.deleteUnfinished(clock.instant(), notes.andThen(note -> hasDeleted.set(true)));
        // The refused file may have been a mark, without which its chain would expire.
        losses.markBeforeBase(cluster.clusterId());
        Expiry.Room room = expiry.makeRoom(inferred, id, clock.instant());
        if (room != Expiry.Room.NONE || hasDeleted.get()) {
          return room;
        }
      } catch (BackupException e) {
        notes.accept("Warning: cannot make room: " + e.getMessage());
      }
    }
    throw refusal;
  }

  private static Instant latest(List<BackupPart> parts) {
    return parts.stream()
        .map(BackupPart::time)
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  /**
   * Compares this job's clock with the cluster's, before a run. Names order the parts, so a time
   * that is behind does no harm, but one that is ahead would outlast its clock. The earlier clock
   * therefore counts, and the parts of a run that is in the future by both get the present time.
   * Blocks.
   */
  private void checkClock(Optional<Instant> clusterTime) throws IOException {
    clock = ownClock;
    if (clusterTime.isEmpty()) {
      return;
    }
    Duration ahead = Duration.between(clusterTime.get(), ownClock.instant());
    if (ahead.compareTo(CLOCK_SKEW_MAX) > 0) {
      notes.accept("this clock is ahead of the cluster's, which is used instead; check the clocks");
      clock = Clock.offset(ownClock, ahead.negated());
    } else if (ahead.abs().compareTo(CLOCK_SKEW_MAX) <= 0) {
      new FutureParts(files, losses, clock.instant()).redate(notes);
    }
  }

  /**
   * Stores the policy of {@code flags} after the backup {@code added}, and deletes what has
   * expired. Blocks.
   *
   * @return false after a warning that nothing can expire
   */
  public boolean expire(Retention.Flags flags, BackupPart added) throws IOException {
    boolean isApplied = new Expiry(files, flags, notes).run(added, clock.instant());
    if (added.isBase()) {
      files.deleteUnfinished(clock.instant(), notes);
    }
    return isApplied;
  }

  /** Adds a part, and returns it. Blocks. */
  BackupPart run() throws IOException {
    long id = cluster.clusterId();
    List<BackupPart> parts = files.list();
    Instant latest = latest(parts);
    if (latest.isAfter(clock.instant().plus(CLOCK_SKEW_MAX))) {
      notes.accept("the last backup is from " + latest + ", in the future; check the clocks");
    }
    Optional<Chain> chain = Chain.newest(Chain.of(parts), id);
    BackupPart added = chain.isPresent() ? follow(chain.get(), latest) : addBase(id, latest).part();
    if (added.isBase() && isOvertaken(added, parts)) {
      added = follow(new Chain(added, List.of(), Optional.empty()), added.time());
    }
    if (added.isBase()) {
      warnOfManyBases(added, parts);
    }
    return added;
  }

  private void warnOfManyBases(BackupPart added, List<BackupPart> before) {
    Instant since = added.time().minus(baseEvery);
    long recent =
        before.stream()
            .filter(part -> part.isBase() && part.cluster() == added.cluster())
            .filter(part -> part.time().isAfter(since))
            .count();
    if (recent >= RECENT_BASES_MAX) {
      notes.accept(
          "Warning: more than %d bases since %s; unscheduled bases displace older chains"
              .formatted(RECENT_BASES_MAX, since));
    }
  }

  /**
   * Whether another job has added a part while the snapshot was saved. It may have a later state
   * than {@code base}, which a restore would prefer.
   */
  private boolean isOvertaken(BackupPart base, List<BackupPart> before) throws IOException {
    Set<BackupPart> known = Set.copyOf(before);
    // Only the newest chain and later ones can have grown.
    String newest =
        Chain.newest(Chain.of(before), base.cluster())
            .map(old -> old.base().chainName())
            .orElse("");
    return target.names(base.clusterName(), newest).stream()
        .map(BackupPart::parse)
        .flatMap(Optional::stream)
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

  private Maintenance.Proof prove(BackupPart last, Fingerprint start, long to) throws IOException {
    Optional<Maintenance.Proof> proof = cluster.continuation(last.revision(), start, to);
    if (proof.isEmpty()) {
      if (!files.listing().isMarked(last)) {
        losses.mark(last);
      }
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
    losses.markBeforeBase(id);
    return bases.save(
        (revision, head, snapshot) -> {
          BackupPart part = BackupPart.base(id, revision, now(latest));
          files.write(part, head, snapshot);
          verify(part);
          return new Base(part, head);
        },
        notes);
  }

  private void verify(BackupPart part) throws IOException {
    try {
      files.verify(part);
    } catch (BackupException.Damaged e) {
      notes.accept("deleting " + part.name() + ", which was not stored as it was written");
      files.delete(List.of(part));
      throw e;
    }
  }
}
