package io.quorate.tools.utl.migrate;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.ChangeSpool;
import io.quorate.tools.backup.SpoolFiles;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.HumanBytes;
import io.quorate.tools.cli.ProgressBar;
import io.quorate.tools.utl.migrate.KeyComparison.Match;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies what clients write to one cluster to another one, which began with its snapshot.
 *
 * <p>It says "equal" only if keys, leases, users and roles are, if the copy has no alarm, and if
 * both clusters are still at the compared revision afterwards. All keys are compared once, while
 * the source is still written. They stay equal as long as each revision is copied to the same one,
 * so the cutover compares them again only if that is quick.
 */
final class Migration implements AutoCloseable {
  /** The most heap that the writes of one revision may take, in bytes. */
  private static final long REVISION_BYTES_MAX = 48L << 20;

  /** No further revision is read from the spool while this many bytes wait to be copied. */
  private static final long PENDING_BYTES_MAX = 2 << 20;

  /** How long to wait for a change before the source is asked for its revision. */
  private static final Duration QUIET = Duration.ofMillis(200);

  /** The copy has caught up once a round of copying takes no longer than this. */
  private static final Duration LAG_MAX = Duration.ofSeconds(1);

  /** A compaction reads the whole store, so the copy gets one for this many reports at most. */
  private static final int REPORTS_PER_COMPACTION = 3;

  /** How long the source has for its last response. */
  private static final long LAST_CHECK_SECONDS_MAX = 30;

  private static final int KEY_BYTES_SHOWN_MAX = 200;

  /**
   * The times of a migration.
   *
   * @param report how often the progress is told
   * @param comparisonMax a comparison of all keys that has taken longer is not repeated
   */
  record Times(Duration report, Duration comparisonMax) {}

  /**
   * The outcome of a comparison in which the keys were equal.
   *
   * @param behind how many revisions the source was ahead afterwards
   * @param difference how leases, users or roles differ
   */
  private record Comparison(Match keys, long behind, Optional<String> difference) {}

  private final MigrationSide fromSide;
  private final MigrationSide toSide;
  private final Client from;
  private final Client to;
  private final LeaseCopy leases;
  private final ClusterCopy copy;
  private final Path workDir;
  private final Times times;
  private final Consumer<String> report;

  /** The revisions after {@link #copied} that have left the spool. */
  private final List<List<MvccKeyValue>> pending = new ArrayList<>();

  private @Nullable Feed feed;
  private long copied;
  private Optional<Match> verified = Optional.empty();
  private boolean isComparisonQuick = true;
  private Bytes lastKey = Bytes.EMPTY;
  private long reportedNanos = System.nanoTime();
  private long reports;

  /** The changes of the source after revision {@code after}. */
  private record Feed(long after, ChangeSpool spool, SpoolFiles.Reader reader) {}

  /**
   * @param workDir a folder for the changes that are not copied yet
   * @param report receives lines for the user, from any thread
   */
  Migration(
      MigrationSide fromSide,
      MigrationSide toSide,
      Path workDir,
      Times times,
      Consumer<String> report) {
    this.fromSide = fromSide;
    this.toSide = toSide;
    this.from = fromSide.client();
    this.to = toSide.client();
    this.leases = new LeaseCopy(from, to);
    this.copy = new ClusterCopy(from, toSide, leases);
    this.workDir = workDir;
    this.times = times;
    this.report = report;
  }

  /**
   * Copies until {@code isLast} says that nobody writes to the source any more, and everything is
   * copied. Blocks. Call {@link #watchSource} afterwards.
   *
   * @return the last revision of both clusters
   */
  Match run(BooleanSupplier isLast) throws InterruptedException {
    follow(isLast, "stop all writers of the source, and press Enter");
    // An expiry after the cutover would look like the write of a client.
    new LeaseCopy(to, from).keepPresent();
    return finish();
  }

  /** Like {@link #run}, but fences the source. A failure lifts a fence that it has raised. */
  Match runFenced(BooleanSupplier isLast) throws InterruptedException {
    follow(isLast, "press Enter to fence the source against writes");
    Fence fence = new Fence(from.maintenance());
    boolean wasRaised = fence.isRaised();
    report.accept("fencing the source; \"migrate --lift-fence\" lets it accept writes again");
    try {
      fence.raise();
      Match last = finish();
      if (!fence.isRaised() || behind() > 0) {
        throw ClusterCopy.failed("somebody has lifted the fence of the source: run this again");
      }
      return last;
    } catch (RuntimeException e) {
      report.accept(
          !wasRaised && isLifted(fence)
              ? "the fence is lifted: keep the clients on the source"
              : "the source may still be fenced; see \"migrate --lift-fence\"");
      throw e;
    }
  }

  private static boolean isLifted(Fence fence) {
    try {
      fence.lift();
      return true;
    } catch (ClientException e) {
      return false;
    }
  }

  /** Catches up, and copies until {@code isLast}. */
  private void follow(BooleanSupplier isLast, String prompt) throws InterruptedException {
    begin();
    catchUp();
    boolean last = isLast.getAsBoolean();
    if (!last || verified.isEmpty()) {
      tell(compare());
      catchUp();
    }
    if (!last) {
      report.accept("waiting for you: " + prompt);
    }
    while (!last) {
      copyNext();
      last = isLast.getAsBoolean();
    }
    catchUp();
  }

  /** Copies until the copy is at most a moment behind; returns its revision. */
  private long catchUp() {
    long beginNanos;
    do {
      beginNanos = System.nanoTime();
      copyUpTo(copied + behind());
    } while (System.nanoTime() - beginNanos > LAG_MAX.toNanos());
    return copied;
  }

  /** Copies until the source stands still for one comparison. */
  private Match finish() throws InterruptedException {
    report.accept("waiting for the last revisions of the source, and comparing both clusters");
    long toldNanos = System.nanoTime();
    while (true) {
      copyUpTo(copied + behind());
      if (behind() == 0) {
        Comparison found = compare();
        if (found.behind() == 0) {
          leases.abandon();
          return conclude(found);
        }
      } else if (System.nanoTime() - toldNanos >= times.report().toNanos()) {
        report.accept("waiting for the writers of the source to stop; one wrote " + shown(lastKey));
        toldNanos = System.nanoTime();
      }
    }
  }

  private void copyUpTo(long revision) {
    while (copied < revision) {
      copyNext();
    }
  }

  private void copyNext() {
    if (!hasPending()) {
      copy.checkAt(copied);
      return;
    }
    List<List<MvccKeyValue>> applied = pending.subList(0, copy.apply(pending));
    MvccKeyValue last = applied.get(applied.size() - 1).get(0);
    applied.clear();
    copied = last.modRevision();
    lastKey = last.key();
    feed().spool().files().release(copied);
    tellProgress();
  }

  /** Takes revisions from the spool; false if the source is quiet. */
  private boolean hasPending() {
    long bytes = pending.stream().mapToLong(ClusterCopy::requestBytes).sum();
    try {
      while (pending.size() < ClusterCopy.BATCH_REVISIONS_MAX && bytes < PENDING_BYTES_MAX) {
        var next = feed().reader().next(pending.isEmpty() ? QUIET : Duration.ZERO);
        if (next.isEmpty()) {
          break;
        }
        pending.add(next.get());
        bytes += ClusterCopy.requestBytes(next.get());
      }
    } catch (BackupException e) {
      if (pending.isEmpty()) {
        throw lost(e);
      }
    }
    return !pending.isEmpty();
  }

  private static CommandException lost(BackupException why) {
    return ClusterCopy.failed("cannot follow the source: " + why.getMessage());
  }

  /** The last revision of the source that a compaction can no longer take away. */
  long followed() {
    return feed().spool().files().last();
  }

  private Feed feed() {
    return Objects.requireNonNull(feed);
  }

  private void followSource(long after) {
    close();
    SpoolFiles files = new SpoolFiles(workDir, after);
    ChangeSpool spool = ChangeSpool.follow(from, files, ChangeSpool.NEVER, REVISION_BYTES_MAX);
    feed = new Feed(after, spool, files.read(after));
  }

  /** Stops following the source. */
  @Override
  public void close() {
    copy.close();
    if (feed != null) {
      feed.spool().close();
    }
  }

  /**
   * Blocks until {@code isOver}. Fails as soon as a key of the source changes after the cutover, or
   * if the source does not confirm at the end that none has.
   */
  void watchSource(BooleanSupplier isOver) throws InterruptedException {
    while (!isOver.getAsBoolean()) {
      if (hasPending()) {
        MvccKeyValue late = pending.get(0).get(0);
        throw missed(late.modRevision(), ", beginning with " + shown(late.key()));
      }
    }
    long last;
    try {
      last =
          from.range(ClusterCopy.REVISION)
              .toCompletableFuture()
              .get(LAST_CHECK_SECONDS_MAX, TimeUnit.SECONDS)
              .revision();
    } catch (ExecutionException | TimeoutException e) {
      throw ClusterCopy.failed(
          ("the source does not respond, so a write after revision %d may be missing in the copy:"
                  + " start the source, and check its revision")
              .formatted(copied));
    }
    if (last > copied) {
      throw missed(copied + 1, "");
    }
  }

  private static CommandException missed(long revision, String detail) {
    return ClusterCopy.failed(
        ("a client still writes to the source: its changes from revision %d on are MISSING in the"
                + " copy%s; stop that client, and start over or repeat its changes there")
            .formatted(revision, detail));
  }

  private static String shown(Bytes key) {
    return GoText.quote(key.slice(0, Math.min(key.size(), KEY_BYTES_SHOWN_MAX)).toArray());
  }

  /** Checks that the copy began with a snapshot of the source. */
  private void begin() throws InterruptedException {
    if (!Files.isDirectory(workDir) || !Files.isWritable(workDir)) {
      throw ClusterCopy.failed(workDir + " is not a writable directory; give another --work-dir");
    }
    followSource(ClusterCopy.revision(from));
    report.accept("waiting for the copy at " + String.join(",", toSide.endpoints()));
    awaitCopy();
    // Before the checks, which may take longer than a lease lives.
    leases.keepPresent();
    checkNoAlarm();
    report.accept("waiting for all members of both clusters, and comparing their keys");
    MigrationSide.check(fromSide, toSide);
    copied = ClusterCopy.revision(to);
    try {
      behind();
      joinSpool();
      if (!ClusterCopy.isCompacted(from, copied)) {
        compareKeys();
      }
    } catch (CommandException differs) {
      String remedy = ": start over, and start the copy after \"waiting for the copy\"";
      throw copy.expiry(copied).map(cause -> ClusterCopy.failed(cause + remedy)).orElse(differs);
    }
    report.accept("copying from revision " + copied + ", " + behind() + " behind");
  }

  /** Waits as long as a snapshot and its import take, unless the changes cannot be kept. */
  private void awaitCopy() throws InterruptedException {
    SpoolFiles files = feed().spool().files();
    CompletableFuture<?> asked = to.leases().list().toCompletableFuture();
    while (true) {
      try {
        files.checkOpen();
        asked.get(Math.max(times.report().toMillis(), LAG_MAX.toMillis()), TimeUnit.MILLISECONDS);
        return;
      } catch (BackupException e) {
        throw lost(e);
      } catch (TimeoutException e) {
        report.accept(
            "waiting for the copy, with %s of changes from revision %d to %d"
                .formatted(HumanBytes.of(files.bytes()), feed().after(), followed()));
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof ClientException.Unavailable down)) {
          return;
        }
        report.accept("Warning: the copy does not respond: " + down.getMessage());
        Thread.sleep(LAG_MAX.toMillis());
        asked = to.leases().list().toCompletableFuture();
      }
    }
  }

  /** Goes to the revision of the copy in the changes of the source. */
  private void joinSpool() {
    if (copied < feed().after()) {
      if (ClusterCopy.isCompacted(from, copied)) {
        throw ClusterCopy.failed(
            "the source has compacted revision %d: start over, and run migrate before the snapshot"
                .formatted(copied));
      }
      followSource(copied);
    } else if (copied > feed().after()) {
      Feed old = feed();
      feed = new Feed(old.after(), old.spool(), old.spool().files().read(copied - 1));
      while (!hasPending()) {
        behind();
      }
      // It may be too late to compare all keys before the first write to the copy.
      copy.checkHas(pending.remove(0));
    }
  }

  private void checkNoAlarm() {
    Optional<String> alarm = copy.alarm();
    if (alarm.isPresent()) {
      throw ClusterCopy.failed(alarm.get());
    }
  }

  /** How many revisions the source is ahead now. */
  private long behind() {
    long source = ClusterCopy.revision(from);
    if (copied > source) {
      throw ClusterCopy.failed(
          "the copy is at revision %d, ahead of the source at %d".formatted(copied, source));
    }
    return source - copied;
  }

  /** Compares all keys, or relies on an earlier comparison. May copy more revisions. */
  private Match compareKeys() throws InterruptedException {
    if (verified.isPresent() && !isComparisonQuick) {
      return verified.get().at(copied);
    }
    long beginNanos = System.nanoTime();
    try (ProgressBar bar = ProgressBar.inLines(report, "comparing the keys")) {
      verified = Optional.of(new KeyComparison(fromSide, toSide, bar).run(copied, this::catchUp));
    }
    isComparisonQuick = System.nanoTime() - beginNanos < times.comparisonMax().toNanos();
    return verified.get();
  }

  private Comparison compare() throws InterruptedException {
    Match keys = compareKeys();
    checkNoAlarm();
    Optional<String> ofLeases = leases.synchronize();
    Optional<String> ofAccounts =
        Accounts.of(from.auth())
            .differenceOf(Accounts.of(to.auth()))
            .map(what ->
                what + ": make the same changes in the copy, or start over with a new snapshot");
    copy.checkAt(copied);
    long behind = behind();
    // A lease that has ended in the source stays until the deletion of its keys is copied.
    return new Comparison(keys, behind, behind > 0 ? ofAccounts : ofAccounts.or(() -> ofLeases));
  }

  private static Match conclude(Comparison found) {
    if (found.difference().isPresent()) {
      throw ClusterCopy.failed("the clusters differ: " + found.difference().get());
    }
    return found.keys();
  }

  private void tell(Comparison found) {
    String at = found.keys().toString();
    report.accept(
        found.behind() == 0 && found.difference().isEmpty()
            ? "equal at " + at
            : "keys verified up to " + at + ", " + found.behind() + " behind");
    found.difference().ifPresent(what -> report.accept("Warning: " + what));
  }

  private void tellProgress() {
    if (System.nanoTime() - reportedNanos >= times.report().toNanos()) {
      leases.dropEnded();
      if (++reports % REPORTS_PER_COMPACTION == 0) {
        copy.followCompaction(copied);
      }
      report.accept("copied up to revision " + copied + ", " + behind() + " behind");
      reportedNanos = System.nanoTime();
    }
  }
}
