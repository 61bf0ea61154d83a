package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.Listing;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.RetentionFile;
import io.quorate.tools.utl.flags.TimeSpan;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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
      Listing listing = target.files(open).listing();
      List<Chain> chains = Chain.of(listing.parts());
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
      printRetention(open, listing, chains);
      if (ageMax.isPresent()) {
        checkAge(chains, TimeSpan.parse("--max-age", ageMax.get()));
      }
      return 0;
    }
  }

  /** Scripts read the table, and may have no permission but to list, so this only adds notes. */
  private void printRetention(BackupTarget open, Listing listing, List<Chain> chains) {
    PrintWriter err = spec.commandLine().getErr();
    try {
      err.println(
          RetentionFile.read(open, listing)
              .map(policy -> "the retention policy of the target is " + policy)
              .orElse("the target has no retention policy"));
    } catch (IOException e) {
      err.println("Warning: " + e.getMessage());
    }
    chains.stream()
        .map(Chain::base)
        .filter(listing::isMarked)
        .forEach(base -> err.println(base.markText()));
    chains.forEach(chain -> chain.gap().ifPresent(err::println));
  }

  private static void checkAge(List<Chain> chains, Duration most) throws BackupException {
    Instant last = RestorePoint.end(chains);
    Optional<String> gap = chains.getLast().gap();
    if (gap.isPresent()) {
      throw new BackupException(gap.get());
    }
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
