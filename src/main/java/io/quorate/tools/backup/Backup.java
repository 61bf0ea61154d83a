package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import io.quorate.client.Maintenance;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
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
 *
 * <p>A run follows the changes from its first moment, and ends only once it has caught up with
 * them. So the next run can continue the chain, however long a base or a proof has taken.
 */
public final class Backup {
  /**
   * The most heap that the writes of one revision may take, in bytes. A backup and a restore hold
   * them several times. Beyond that, such as after a large deletion, a new base begins.
   */
  static final long REVISION_BYTES_MAX = 24L << 20;

  /** A run has caught up once a round of changes takes no longer than this. */
  private static final Duration LAG_MAX = Duration.ofSeconds(5);

  /** It also ends after a round of at most this, if rounds have stopped getting shorter. */
  private static final Duration SLOW_LAG_MAX = Duration.ofSeconds(30);

  /** The most rounds in which a run tries to catch up. */
  private static final int ROUNDS_MAX = 20;

  /** How far the clock of another job may be ahead without a note. */
  public static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  /** The most bases within the interval of one that need no warning. */
  private static final int RECENT_BASES_MAX = 3;

  private static final long UNPROVED = -1;
  private static final String HISTORY_CHANGED = "the history changed while it was being read";
  private static final String NOT_CONTINUED = "the new base does not continue the last backup: ";

  /** What a cluster has written. All methods block. */
  interface History {
    /** The id of the cluster, unsigned. */
    long clusterId() throws BackupException;

    /** How the cluster came to its timeline; linearizable. */
    Ancestry ancestry() throws BackupException;

    /** Whether a member has never started, and so may yet have to be restored. */
    boolean awaitsMember() throws BackupException;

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

    /** Whether the users and roles of the cluster are still {@code auth}. */
    boolean hasUsers(AuthState auth) throws BackupException;

    /** Begins to keep the changes after revision {@code after}, or after the newest if earlier. */
    Changes follow(long after) throws BackupException;
  }

  /**
   * The changes that a run follows. All methods block, and throw {@link
   * BackupException.Discontinued} if some changes could not be kept.
   */
  interface Changes extends AutoCloseable {
    /**
     * Divides the changes after revision {@code after}, up to and including {@code to}, into at
     * least one part. They were all made after the run began.
     */
    List<Step> steps(long after, long to) throws BackupException;

    /**
     * Writes such changes, or earlier ones, and may forget all up to {@code to}.
     *
     * @return the fingerprint of these writes
     */
    Fingerprint write(long after, long to, OutputStream out) throws IOException;

    /** A number that grows whenever the changes may have switched to another history. */
    long interruptions();

    @Override
    void close();
  }

  /**
   * The changes for one part.
   *
   * @param revision the last revision
   * @param growth what this step and those before it add to the fingerprint of all keys
   * @param times the times of its revisions, as far as they are known
   */
  record Step(long revision, Fingerprint growth, List<TimeMark> times) {}

  /** The snapshots of a cluster. */
  interface Bases {
    /** Passes a snapshot of the present to {@code writer}, and returns its result. Blocks. */
    Stored save(BaseWriter writer, Clock clock, Consumer<String> notes) throws IOException;
  }

  /** Adds a snapshot to the target. */
  interface BaseWriter {
    /** The snapshot shows the store at {@code time}. */
    Stored write(long revision, Instant time, PartHead head, BackupTarget.Content snapshot)
        throws IOException;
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

  private Consumer<BackupPart> onAdded = part -> {};

  /** A part that was added. */
  record Stored(BackupPart part, PartHead head) {}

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

  /** Tells {@code listener} of each part that extends the newest chain, once it is verified. */
  public void reportTo(Consumer<BackupPart> listener) {
    onAdded = listener;
  }

  /**
   * Makes a backup, which {@link #expire} follows. Blocks.
   *
   * @return the base that it has added, or else its last part
   */
  public BackupPart backUp(Retention.Flags flags) throws IOException {
    target.forget();
    checkClock(cluster.time());
    long id = timeline();
    Expiry expiry = new Expiry(files, cluster, flags, notes);
    Listing listing = files.listing();
    if (!listing.hasPolicy()) {
      losses.markEarlierLosses(listing, id);
    }
    // Nobody knows how long the backups of a target without a policy are needed.
    boolean isNew = !listing.hasPolicy() && !flags.setsAny() && listing.parts().isEmpty();
    try {
      return run(expiry, isNew, true);
    } catch (BackupException.NotStored e) {
      Expiry.Freed room = makeRoom(expiry, e);
      notes.accept("trying again after this failure: " + e.getMessage());
      return run(expiry, isNew, room != Expiry.Freed.MADE_FOR_BASE);
    }
  }

  private BackupPart run(Expiry expiry, boolean isNew, boolean mayContinue) throws IOException {
    if (isNew) {
      // Before the first part, or an interruption would leave the target without a policy.
      expiry.storeDefault();
    }
    return run(mayContinue);
  }

  /** Deletes what is no longer needed; throws {@code refusal} if that is nothing. */
  private Expiry.Freed makeRoom(Expiry expiry, BackupException refusal) throws IOException {
    AtomicBoolean hasDeleted = new AtomicBoolean();
    if (!Thread.currentThread().isInterrupted()) {
      try {
        files.deleteUnfinished(clock.instant(), notes.andThen(note -> hasDeleted.set(true)));
        // The refused file may have been a mark, without which its chain would expire.
        long id = timeline();
        losses.markBeforeBase(id);
        Expiry.Freed room = expiry.makeRoom(id, clock.instant());
        if (room != Expiry.Freed.NONE || hasDeleted.get()) {
          return room;
        }
      } catch (BackupException e) {
        notes.accept("Warning: cannot make room: " + e.getMessage());
      }
    }
    throw refusal;
  }

  private long timeline() throws BackupException {
    return cluster.ancestry().timeline(cluster.clusterId());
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
    boolean isApplied = new Expiry(files, cluster, flags, notes).run(added, clock.instant());
    if (added.isBase()) {
      files.deleteUnfinished(clock.instant(), notes);
    }
    return isApplied;
  }

  /** Adds parts; returns the base among them, or else the last one. Blocks. */
  BackupPart run() throws IOException {
    return run(true);
  }

  private BackupPart run(boolean mayContinue) throws IOException {
    Listing listing = files.listing();
    Instant latest = latest(listing.parts());
    if (latest.isAfter(clock.instant().plus(CLOCK_SKEW_MAX))) {
      notes.accept("the last backup is from " + latest + ", in the future; check the clocks");
    }
    Optional<Chain> chain = listing.newest(timeline()).filter(_ -> mayContinue);
    if (chain.isPresent()) {
      files.checkEncryption(chain.get().last());
      boolean isDue = !chain.get().base().time().isAfter(clock.instant().minus(baseEvery));
      try (Changes changes = cluster.follow(chain.get().revision())) {
        Instant begun = clock.instant();
        long proved = changes.interruptions();
        Optional<Stored> added = addChanges(chain.get(), changes, latest, isDue);
        if (added.isPresent() && isDue) {
          return addBase(changes, added, latest);
        }
        if (added.isPresent()) {
          onAdded.accept(added.get().part());
          return isRecent(begun) ? added.get().part() : catchUp(added.get(), changes, proved);
        }
      }
    }
    try (Changes changes = cluster.follow(Long.MAX_VALUE)) {
      return addBase(changes, Optional.empty(), latest);
    }
  }

  private boolean isRecent(Instant time) {
    return Duration.between(time, clock.instant()).compareTo(LAG_MAX) <= 0;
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
   * Whether another job has added a part while the snapshot was saved. It may have later users than
   * {@code base}, which a restore would prefer.
   */
  private boolean isOvertaken(BackupPart base, List<BackupPart> before) throws IOException {
    Set<BackupPart> known = Set.copyOf(before);
    // Only the newest chain and later ones can have grown.
    String newest =
        before.stream()
            .filter(old -> old.isBase() && old.cluster() == base.cluster())
            .max(BackupPart.IN_ORDER)
            .map(BackupPart::chainName)
            .orElse("");
    return target.names(base.clusterName(), newest).stream()
        .map(BackupPart::parse)
        .flatMap(Optional::stream)
        .anyMatch(part -> !known.contains(part) && !part.baseTime().equals(base.time()));
  }

  /**
   * The time of a new part. Names order the parts, so it follows all others, whatever the clock.
   */
  private static Instant after(Instant latest, Instant time) {
    return time.toEpochMilli() > latest.toEpochMilli() ? time : latest.plusMillis(1);
  }

  /** Adds the changes up to the present; empty if the chain cannot continue. */
  private Optional<Stored> addChanges(
      Chain chain, Changes changes, Instant latest, boolean isBaseDue) throws IOException {
    BackupPart last = chain.last();
    try {
      Fingerprint start = endOf(chain);
      // A proof may take minutes, and shows the keys and users of its beginning.
      Instant begun = clock.instant();
      Maintenance.Proof proof = prove(last, last.revision(), start, 0);
      BackupPart part = last.next(proof.revision(), after(latest, begun));
      PartHead head =
          new PartHead(
              start,
              Fingerprint.decode(proof.fingerprints().end()),
              proof.compactRevision(),
              AuthCodec.decode(proof.auth()),
              TimeMark.decode(proof.times()),
              proof.incarnation());
      return Optional.of(
          store(
              part,
              head,
              out -> {
                Fingerprint written = changes.write(part.after(), part.revision(), out);
                if (!written.encode().equals(proof.fingerprints().changes())) {
                  throw new BackupException.Discontinued(HISTORY_CHANGED);
                }
              }));
    } catch (BackupException.Discontinued e) {
      notes.accept((isBaseDue ? NOT_CONTINUED : "starting a new base: ") + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Adds the changes that were made while {@code from} was stored, then those that were made
   * meanwhile, and so on. A proof may read the whole store, and so leave the run behind again. It
   * is therefore repeated only if the history or the users may have changed since the last one.
   *
   * @param proved the interruptions of {@code changes} before that proof, or {@link #UNPROVED}
   * @return the last part
   */
  private BackupPart catchUp(Stored from, Changes changes, long proved) throws IOException {
    Stored last = from;
    long trusted = proved;
    Duration shortest = SLOW_LAG_MAX;
    try {
      for (int round = 0; round < ROUNDS_MAX; round++) {
        long revision = Math.max(cluster.revision(), last.part().revision());
        Instant begun = clock.instant();
        List<Step> steps = changes.steps(last.part().revision(), revision);
        long interruptions = changes.interruptions();
        AuthState auth = last.head().auth();
        long compacted = last.head().compacted();
        long incarnation = last.head().incarnation();
        if (interruptions != trusted || !cluster.hasUsers(auth)) {
          Maintenance.Proof proof = prove(last.part(), revision, endOf(last, steps), revision);
          auth = AuthCodec.decode(proof.auth());
          compacted = proof.compactRevision();
          incarnation = proof.incarnation();
          trusted = interruptions;
        }
        last =
            append(last, changes, steps, new Reached(begun, auth, compacted, incarnation), onAdded);
        Duration lag = Duration.between(begun, clock.instant());
        if (isRecent(begun) || (lag.compareTo(shortest) >= 0 && lag.compareTo(SLOW_LAG_MAX) <= 0)) {
          return last.part();
        }
        shortest = Collections.min(List.of(shortest, lag));
      }
      notes.accept("Warning: the cluster writes faster than its changes are stored");
    } catch (BackupException.Discontinued e) {
      notes.accept("Warning: the changes during this backup are not stored: " + e.getMessage());
    }
    return last.part();
  }

  /** What the cluster had at the end of some steps. */
  private record Reached(Instant time, AuthState auth, long compacted, long incarnation) {}

  private static Fingerprint endOf(Stored from, List<Step> steps) {
    return from.head().end().plus(steps.get(steps.size() - 1).growth());
  }

  /** Adds a part for each step; returns the last one. */
  private Stored append(
      Stored from, Changes changes, List<Step> all, Reached end, Consumer<BackupPart> listener)
      throws IOException {
    // A restore relies on the users of each part, which are unknown amid their changes.
    boolean areUsersSame =
        AuthCodec.encode(end.auth()).equals(AuthCodec.encode(from.head().auth()));
    List<Step> steps = areUsersSame ? all : List.of(joined(all));
    Stored last = from;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      boolean isEnd = i == steps.size() - 1;
      Instant time = isEnd ? end.time() : timeOf(step, end.time());
      BackupPart part = last.part().next(step.revision(), after(last.part().time(), time));
      PartHead head =
          new PartHead(
              last.head().end(),
              from.head().end().plus(step.growth()),
              // A restore to any revision of the part compacts here.
              Math.min(end.compacted(), part.after()),
              end.auth(),
              step.times(),
              end.incarnation());
      last = store(part, head, out -> changes.write(part.after(), part.revision(), out));
      listener.accept(part);
    }
    return last;
  }

  private static Step joined(List<Step> steps) {
    return new Step(
        steps.getLast().revision(),
        steps.getLast().growth(),
        steps.stream().flatMap(step -> step.times().stream()).toList());
  }

  /** The end of the last second of {@code step}, unless that is unknown or after {@code limit}. */
  private static Instant timeOf(Step step, Instant limit) {
    return step.times().stream()
        .reduce((earlier, later) -> later)
        .filter(mark -> mark.unixSeconds() != RevisionTimes.UNKNOWN)
        .map(mark -> Instant.ofEpochSecond(mark.unixSeconds() + 1))
        .filter(limit::isAfter)
        .orElse(limit);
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

  /** Proves that the cluster has the {@code keys} of the chain of {@code last} at a revision. */
  private Maintenance.Proof prove(BackupPart last, long revision, Fingerprint keys, long to)
      throws IOException {
    Optional<Maintenance.Proof> proof = cluster.continuation(revision, keys, to);
    // After the proof, since the cluster may have been forced while the run waited for it.
    if (timeline() != files.listing().timeline(last)) {
      throw new BackupException.Discontinued("the cluster has begun a new timeline");
    }
    if (proof.isEmpty()) {
      if (!files.listing().isMarked(last)) {
        losses.mark(last);
      }
      throw new BackupException.Discontinued(
          "the cluster does not have the keys of revision %d in %s; it was restored, or lost writes"
              .formatted(revision, last.name()));
    }
    if (proof.get().largestRevisionBytes() > REVISION_BYTES_MAX) {
      throw ChangeSpool.tooLarge(REVISION_BYTES_MAX);
    }
    return proof.get();
  }

  /**
   * Adds a base, and the changes that are made meanwhile; returns the base.
   *
   * @param previous the end of the last chain, if {@code changes} follow it
   * @param latest the time of the last part before this run
   */
  private BackupPart addBase(Changes changes, Optional<Stored> previous, Instant latest)
      throws IOException {
    List<BackupPart> before = files.list();
    long id = cluster.clusterId();
    Ancestry ancestry = cluster.ancestry();
    long timeline = ancestry.timeline(id);
    losses.markBeforeBase(timeline);
    Stored base =
        bases.save(
            (revision, time, head, snapshot) -> {
              if (timeline() != timeline) {
                throw new BackupException("the cluster has begun a new timeline during the backup");
              }
              losses.markIfBootstrappedAgain(timeline, head.incarnation());
              BackupPart part = BackupPart.base(id, revision, after(latest, time));
              files.write(part, ancestry);
              return store(part, head, snapshot);
            },
            clock,
            notes);
    onAdded.accept(base.part());
    boolean isOvertaken = isOvertaken(base.part(), before);
    if (previous.isPresent() && previous.get().part().revision() < base.part().revision()) {
      link(previous.get(), base, changes);
    }
    if (isOvertaken || cluster.revision() > base.part().revision()) {
      catchUp(base, changes, UNPROVED);
    }
    warnOfManyBases(base.part(), before);
    return base.part();
  }

  /** Extends the last chain to {@code base}, so that the revisions between can be restored, too. */
  private void link(Stored previous, Stored base, Changes changes) throws IOException {
    try {
      List<Step> steps = changes.steps(previous.part().revision(), base.part().revision());
      PartHead head = base.head();
      if (!endOf(previous, steps).equals(head.end())) {
        throw new BackupException.Discontinued(HISTORY_CHANGED);
      }
      Reached end =
          new Reached(base.part().time(), head.auth(), head.compacted(), head.incarnation());
      append(previous, changes, steps, end, part -> {});
    } catch (BackupException.Discontinued e) {
      notes.accept(NOT_CONTINUED + e.getMessage());
    }
  }

  /** Writes a part, and reads it back. */
  private Stored store(BackupPart part, PartHead head, BackupTarget.Content content)
      throws IOException {
    files.write(part, head, content);
    try {
      files.verify(part);
      return new Stored(part, head);
    } catch (BackupException.Damaged e) {
      notes.accept("deleting " + part.name() + ", which was not stored as it was written");
      files.delete(List.of(part));
      throw e;
    }
  }
}
