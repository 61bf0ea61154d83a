package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.Catalog.Timeline;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.Listing;
import io.quorate.tools.backup.PartContents;
import io.quorate.tools.backup.RetentionFile;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.utl.flags.TimeSpan;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl backup list}. */
@Command(
    name = "list",
    description = {"Lists the revisions and times that can be restored, one line per base.", ""})
final class BackupListCommand implements Callable<Integer> {
  private static final String ROW = "%-16s  %-24s  %-24s  %12s  %12s  %5s  %s%n";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TargetFlags target = new TargetFlags();

  @Option(
      names = "--max-age",
      paramLabel = "TIME",
      description = "fail if the last backup is older than this, or lacks a part")
  private Optional<String> ageMax = Optional.empty();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    try (BackupTarget open = target.open()) {
      BackupFiles files = target.files(open);
      Listing listing = files.listing();
      PartContents contents = new PartContents(files, target.workDir());
      Planner planner;
      List<Chain> chains;
      try {
        planner = new Planner(files.catalog(listing, List.of()), contents, Instant.now());
        chains = planner.restorable();
      } catch (BackupException e) {
        // Scripts may have neither the key, nor a permission but to list.
        planner = new Planner(new Catalog(listing, List.of()), contents, Instant.now());
        chains = planner.chains().toList();
        note("Warning: only the names are checked: " + e.getMessage());
      }
      out.printf(ROW, "CLUSTER", "FROM", "TO", "FIRST", "LAST", "PARTS", "BACKUP");
      for (Chain chain : chains) {
        out.printf(
            ROW,
            chain.base().clusterText(),
            chain.base().time(),
            chain.last().time(),
            chain.base().revision(),
            chain.revision(),
            1 + chain.changes().size(),
            chain.last().name());
      }
      printNotes(open, planner.catalog());
      if (ageMax.isPresent()) {
        checkAge(planner.catalog(), TimeSpan.parse("--max-age", ageMax.get()));
      }
      return 0;
    }
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
  }

  /** Scripts read the table, so all else is a note. */
  private void printNotes(BackupTarget open, Catalog catalog) {
    try {
      note(
          RetentionFile.read(open, catalog.listing())
              .map(policy -> "the retention policy of the target is " + policy)
              .orElse("the target has no retention policy"));
    } catch (IOException e) {
      note("Warning: " + e.getMessage());
    }
    catalog.faults().forEach(this::note);
    Set<BackupPart> inherited =
        catalog.newest().map(one -> Set.copyOf(catalog.inherited(one.id()))).orElse(Set.of());
    for (Timeline timeline : catalog.timelines()) {
      if (!catalog.listing().timelines().isEmpty() || catalog.timelines().size() > 1) {
        note("timeline %s %s".formatted(Long.toHexString(timeline.id()), catalog.origin(timeline)));
      }
      for (BackupPart last : timeline.lasts()) {
        catalog.obstacle(timeline, last).ifPresent(this::note);
        if (catalog.listing().isMarked(last)) {
          note(last.markText());
        } else if (!inherited.contains(last)) {
          note(
              "%s* may have the only copy of some writes, and is kept until you delete it"
                  .formatted(last.chainName()));
        }
      }
    }
  }

  private static void checkAge(Catalog catalog, Duration most) throws BackupException {
    Timeline newest = catalog.newest().orElseThrow(() -> new BackupException("there is no backup"));
    Optional<String> obstacle =
        catalog.missingTimeline().or(() -> catalog.obstacle(newest, newest.last()));
    if (obstacle.isPresent()) {
      throw new BackupException(obstacle.get());
    }
    Instant last = newest.last().time();
    if (last.isAfter(Instant.now().plus(most))) {
      throw new BackupException("the last backup is from " + last + ", in the future");
    }
    if (last.isBefore(Instant.now().minus(most))) {
      throw new BackupException(
          "the last backup is from %s, more than %s ago"
              .formatted(last, most.toString().substring(2).toLowerCase(Locale.ROOT)));
    }
  }
}
