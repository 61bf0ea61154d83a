package io.quorate.tools.utl.migrate;

import io.quorate.base.Heap;
import io.quorate.base.HumanBytes;
import io.quorate.base.Plural;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Cluster;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.ChangeSpool;
import io.quorate.tools.backup.SpoolFiles;
import io.quorate.tools.cli.CommandException;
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
import java.util.concurrent.locks.LockSupport;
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
 *
 * <p>The cutover fences the source, which then refuses writes but still renews leases. So the
 * migration ends only when no client can hold a lease there any more.
 */
final class Migration implements AutoCloseable {
  /** The most heap that the writes of one revision may take, in bytes. It is held several times. */
  private static final long REVISION_BYTES_MAX =
      Math.clamp(Heap.MAX_BYTES / 6, 48L << 20, 512L << 20);

  /** No further revision is read from the spool while this many bytes wait to be copied. */
  private static final long PENDING_BYTES_MAX = 2 << 20;

  /** How long to wait for a change before the source is asked for its revision. */
  private static final Duration QUIET = Duration.ofMillis(200);

  /** The copy has caught up once a round of copying takes no longer than this. */
  private static final Duration LAG_MAX = Duration.ofSeconds(1);

  /** A compaction reads the whole store, so the copy gets one for this many reports at most. */
  private static final int REPORTS_PER_COMPACTION = 3;

  /** How long the source has for each response after the cutover. */
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The times of a migration.
   *
   * @param report how often the progress is told
   * @param comparisonMax a comparison of all keys that has taken longer is not repeated
   * @param refusalMax how long a revision is tried that the copy refuses
   * @param silenceMax how long leases are renewed after the cutover without word from the source
   */
  record Times(Duration report, Duration comparisonMax, Duration refusalMax, Duration silenceMax) {}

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

  /** The client URLs of a source with several members, which outlives the one that was named. */
  private final List<String> sourceUrls = new ArrayList<>();

  private @Nullable Feed feed;
  private long copied;
  private Optional<Match> verified = Optional.empty();
  private boolean isComparisonQuick = true;
  private boolean isCuttingOver;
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
   * Copies until {@code isLast}, fences the source, and copies the rest. A failure lifts a fence
   * that it has raised. Blocks. Call {@link #keepLeases} afterwards.
   *
   * @return the last revision of both clusters
   */
  Match run(BooleanSupplier isLast) throws InterruptedException {
    follow(isLast);
    List<Cluster.Member> members = Calls.result(from.cluster().members());
    if (members.size() > 1) {
      members.forEach(member -> sourceUrls.addAll(member.clientUrls()));
    }
    Fence fence = new Fence(from.maintenance());
    boolean wasRaised = fence.isRaised();
    report.accept("fencing the source; \"migrate --lift-fence\" lets it accept writes again");
    isCuttingOver = true;
    try {
      fence.raise();
      report.accept("waiting for the last revisions of the source, and comparing both clusters");
      copyUpTo(copied + behind());
      Comparison found = compare();
      if (!isFenced(from)) {
        throw ClusterCopy.failed("somebody has lifted the fence of the source: run this again");
      }
      Match last = conclude(found);
      leases.unmark();
      return last;
    } catch (RuntimeException e) {
      report.accept(
          !wasRaised && isLifted(fence)
              ? "the fence is lifted: keep the clients on the source"
              : "the source may still be fenced; see \"migrate --lift-fence\"");
      throw e;
    }
  }

  private boolean isFenced(Client source) {
    return new Fence(source.maintenance()).isRaised() && ClusterCopy.revision(source) == copied;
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
  private void follow(BooleanSupplier isLast) throws InterruptedException {
    begin();
    catchUp();
    boolean last = isLast.getAsBoolean();
    if (!last || verified.isEmpty()) {
      tell(compare());
      catchUp();
    }
    if (!last) {
      report.accept("waiting for you: press Enter to fence the source against writes");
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

  private void copyUpTo(long revision) {
    while (copied < revision) {
      copyNext();
    }
  }

  private void copyNext() {
    leases.resume();
    if (!hasPending()) {
      copy.checkAt(copied);
      return;
    }
    List<List<MvccKeyValue>> applied = pending.subList(0, applyPending());
    MvccKeyValue last = applied.get(applied.size() - 1).get(0);
    applied.clear();
    copied = last.modRevision();
    feed().spool().files().release(copied);
    tellProgress();
  }

  /**
   * Returns how many revisions were applied. A refusal leaves the operator time to remove its
   * cause, since the spool and the leases would not outlast an exit. Fenced clients cannot wait.
   */
  private int applyPending() {
    long beginNanos = System.nanoTime();
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return copy.apply(pending);
      } catch (ClusterCopy.Refusal e) {
        if (isCuttingOver || hasPassed(times.refusalMax(), beginNanos)) {
          throw ClusterCopy.failed(String.valueOf(e.getMessage()));
        }
        if (isReportDue() || isFirst) {
          report.accept("waiting for the copy to accept a revision: " + e.getMessage());
        }
        LockSupport.parkNanos(LAG_MAX.toNanos());
        leases.resume();
      }
    }
  }

  private static boolean hasPassed(Duration span, long sinceNanos) {
    return System.nanoTime() - sinceNanos >= span.toNanos();
  }

  private boolean isReportDue() {
    boolean isDue = hasPassed(times.report(), reportedNanos);
    reportedNanos = isDue ? System.nanoTime() : reportedNanos;
    return isDue;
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
    ChangeSpool spool =
        ChangeSpool.follow(from, _ -> List.of(), files, ChangeSpool.NEVER, REVISION_BYTES_MAX);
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
   * Renews each lease in the copy for as long as it lives in the source, where a client may hold a
   * lock with it. A source that does not respond may still serve others, so only the operator can
   * say that it has stopped. Blocks.
   *
   * @param isStopped whether the operator has said so since the last call
   * @param tell receives lines for the user
   */
  void keepLeases(BooleanSupplier isStopped, Consumer<String> tell) throws InterruptedException {
    long answeredNanos = System.nanoTime();
    List<Client> sources = new ArrayList<>(List.of(openSource(fromSide.endpoints())));
    try {
      if (leases.count() > 0) {
        sourceUrls.forEach(url -> openIfFenced(url).ifPresent(sources::add));
      }
      for (boolean isFirst = true; leases.count() > 0; isFirst = false) {
        boolean isConfirmed = isStopped.getAsBoolean();
        boolean answers = sources.stream().anyMatch(this::followExpiries);
        if (answers) {
          answeredNanos = System.nanoTime();
        } else if (isConfirmed) {
          return;
        } else if (hasPassed(times.silenceMax(), answeredNanos)) {
          throw ClusterCopy.failed(
              "the source does not respond, and its leases are no longer renewed in the copy: make"
                  + " sure that all its members are stopped");
        }
        if (leases.count() > 0 && (isReportDue() || isFirst || isConfirmed)) {
          tell.accept(
              ("renewing %s in the copy, since the source %s: stop all its members, and"
                      + " press Enter")
                  .formatted(
                      Plural.of(leases.count(), "lease"),
                      answers ? "still has them" : "may still have them"));
        }
        Thread.sleep(LAG_MAX);
        leases.resume();
      }
    } finally {
      sources.forEach(Client::close);
    }
  }

  private Client openSource(List<String> endpoints) {
    return fromSide.builder().apply(endpoints).callTimeout(SOURCE_TIMEOUT).open();
  }

  /** From here, the URL that a member advertises may lead nowhere, or to another cluster. */
  private Optional<Client> openIfFenced(String url) {
    try (Client probe = openSource(List.of(url))) {
      return isFenced(probe) ? Optional.of(openSource(List.of(url))) : Optional.empty();
    } catch (ClientException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the source has responded. */
  private boolean followExpiries(Client source) {
    try {
      if (!isFenced(source)) {
        throw ClusterCopy.failed(
            ("somebody has lifted the fence of the source, and its changes after revision %d are"
                    + " missing in the copy: let all clients use the same cluster")
                .formatted(copied));
      }
      leases.abandonExpiredIn(source.leases());
      return true;
    } catch (ClientException.Unavailable | ClientException.Ambiguous e) {
      return false;
    }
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
    report.accept("keys verified up to " + found.keys() + ", " + found.behind() + " behind");
    found.difference().ifPresent(what -> report.accept("Warning: " + what));
  }

  private void tellProgress() {
    if (isReportDue()) {
      leases.dropEnded();
      if (++reports % REPORTS_PER_COMPACTION == 0) {
        copy.followCompaction(copied);
      }
      report.accept("copied up to revision " + copied + ", " + behind() + " behind");
    }
  }
}
