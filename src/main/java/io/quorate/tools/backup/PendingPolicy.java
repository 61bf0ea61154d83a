package io.quorate.tools.backup;

import io.quorate.base.FormatVersions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The evidence that a target without a policy belongs to a job without flags. A single run cannot
 * tell that, since cron and an operator start it alike. But a job with flags stores its policy at
 * its first run, and a job of an earlier release adds backups without updating this file. If
 * neither happens for longer than the job has ever paused, the runs without flags are the job.
 *
 * @param since when the first of these runs began
 * @param runs how many of them have begun
 * @param last the time of the newest part when the latest of them began
 * @param own the times of the parts of that run; any others after {@code last} are foreign
 * @param chains what to keep: the default, or as many chains as the target had if that is more
 * @param pause the longest known pause of the earlier job
 */
record PendingPolicy(
    Instant since, long runs, Instant last, List<Instant> own, int chains, Duration pause) {
  static final String NAME = RetentionFile.NAME + "-pending";

  /** The runs and base intervals to wait, which a volume with room for nine chains allows. */
  private static final int TURNS = 2;

  /** The same for a target with more than the default keeps, which a job may have kept. */
  private static final int ARCHIVE_TURNS = 7;

  private static final String FORMAT = "quorate pending " + FormatVersions.BACKUP_PENDING + "\n";
  private static final Pattern LINES =
      Pattern.compile(
          FORMAT
              + "since (\\S+)\nruns (\\d+)\nlast (\\S+)\nown (.*)\n"
              + "keep ([1-9]\\d*)\npause (\\S+)\n");

  /**
   * The evidence as a run begins in a target with backups. It starts anew after a foreign backup.
   */
  static PendingPolicy before(
      Optional<PendingPolicy> stored, Listing listing, long cluster, Instant now) {
    NavigableSet<Instant> times = times(listing.parts().stream());
    // Chains that never expire leave a gap that is no pause.
    Stream<BackupPart> expiring =
        listing.parts().stream()
            .filter(part -> part.cluster() == cluster && !listing.isMarked(part));
    Duration pause = Retention.longestPause(times(expiring), Instant.MIN);
    if (stored.isPresent()) {
      PendingPolicy old = stored.get();
      Optional<Instant> foreign =
          times.tailSet(old.last, false).stream()
              .filter(time -> !old.own.contains(time))
              .findFirst();
      if (foreign.isEmpty() && !old.since.isAfter(now)) {
        return new PendingPolicy(
            old.since, old.runs + 1, times.last(), List.of(), old.chains, old.pause);
      }
      // Manual backups fill the pauses of a job, so the names alone no longer show them.
      Duration silence = Duration.between(old.since, foreign.orElse(old.since));
      pause = Collections.max(List.of(pause, old.pause, silence));
    }
    int had =
        Retention.DEFAULT.keepsAll(listing, cluster, now) ? 0 : listing.chains(cluster).size();
    // A clock that is behind must not shorten the wait.
    Instant since = Collections.max(List.of(now, times.last()));
    return new PendingPolicy(
        since, 1, times.last(), List.of(), Math.max(had, Retention.DEFAULT.chains()), pause);
  }

  private static NavigableSet<Instant> times(Stream<BackupPart> parts) {
    return parts.map(BackupPart::time).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The policy, once the evidence suffices and the target has outgrown it. */
  Optional<Retention> policy(Listing listing, long cluster, Instant now, Duration baseEvery) {
    int turns = chains > Retention.DEFAULT.chains() ? ARCHIVE_TURNS : TURNS;
    // The half intervals allow for runs that start a little early or late.
    Duration wait =
        Collections.max(List.of(pause.multipliedBy(3), baseEvery.multipliedBy(2L * turns - 1)))
            .dividedBy(2);
    boolean isProven = runs > turns && Duration.between(since, now).compareTo(wait) > 0;
    return Optional.of(new Retention(chains, Duration.ZERO))
        .filter(policy -> isProven && !policy.keepsAll(listing, cluster, now));
  }

  /** The evidence before the run writes the last of {@code parts}, which a crash may follow. */
  PendingPolicy with(List<BackupPart> parts) {
    List<Instant> times = parts.stream().map(BackupPart::time).distinct().toList();
    return new PendingPolicy(since, runs, last, times, chains, pause);
  }

  /** Reads the file; empty if it is missing or damaged, which only prolongs the wait. Blocks. */
  static Optional<PendingPolicy> read(BackupTarget target) throws IOException {
    if (!target.names().contains(NAME)) {
      return Optional.empty();
    }
    Matcher lines = LINES.matcher(RetentionFile.readLines(target, NAME).orElse(""));
    try {
      return lines.matches()
          ? Optional.of(
              new PendingPolicy(
                  Instant.parse(lines.group(1)),
                  Long.parseLong(lines.group(2)),
                  Instant.parse(lines.group(3)),
                  Stream.of(lines.group(4).split(" ", -1))
                      .filter(time -> !time.isEmpty())
                      .map(Instant::parse)
                      .toList(),
                  Integer.parseInt(lines.group(5)),
                  Duration.parse(lines.group(6))))
          : Optional.empty();
    } catch (NumberFormatException | DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Replaces the file atomically. Blocks. */
  void write(BackupTarget target) throws IOException {
    String times = own.stream().map(Instant::toString).collect(Collectors.joining(" "));
    String lines = "since %s\nruns %s\nlast %s\nown %s\nkeep %s\npause %s\n";
    RetentionFile.writeLines(
        target, NAME, FORMAT + lines.formatted(since, runs, last, times, chains, pause));
  }
}
