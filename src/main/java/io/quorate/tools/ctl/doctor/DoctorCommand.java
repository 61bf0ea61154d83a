package io.quorate.tools.ctl.doctor;

import io.quorate.platform.files.FileErrors;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.doctor.Facts.Backups;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** {@code doctor}: what is wrong with a cluster, and what to do. */
public final class DoctorCommand {
  private static final Duration WINDOW_MAX = Duration.ofMinutes(10);

  private DoctorCommand() {}

  /** The command. */
  public static Command command() {
    return Command.of(
        "doctor [options]",
        "Checks all members, and says what is wrong and what to do; exits with 1 on a problem",
        DoctorCommand::run,
        Flag.text("backup", "folder or --metrics-file of \"quorate utl backup\", to check its age"),
        Flag.duration("backup-max-age", "1h0m0s", "an older backup is a problem"),
        Flag.text("bundle", "new ZIP file for a bug report, without keys, values or secrets"),
        Flag.duration("window", "2s", "time between the two looks at each member"));
  }

  private static void run(Session session, List<String> arguments) {
    Flags flags = session.flags();
    check(flags, arguments);
    boolean isJson = session.format().isJsonInsteadOfColumns();
    Optional<String> backup = Optional.of(flags.file("backup")).filter(path -> !path.isEmpty());
    String bundle = flags.file("bundle");
    Duration ageMax = flags.duration("backup-max-age");
    Facts facts;
    Diagnosis diagnosis;
    Optional<Coverage> coverage = Optional.empty();
    try (FactCollector examiner = new FactCollector(session.connector().target())) {
      facts =
          examiner.examine(
              flags.duration("window"),
              id -> backup.map(in -> new Backups(in, LastBackup.in(Path.of(in), id), ageMax)));
      diagnosis = Diagnosis.of(facts);
      if (diagnosis.roster().up().stream().anyMatch(it -> it.last().value(DoctorText.REACH) > 0)) {
        Observation<Coverage> seen = examiner.coverage();
        coverage = seen.value();
        if (coverage.isEmpty()) {
          diagnosis.findings().skip("the undo history of each prefix", seen.reason());
        }
      }
    }
    DoctorText report = new DoctorText(diagnosis.roster(), diagnosis.findings(), coverage);
    if (isJson) {
      session.out().line(report.json());
    } else {
      report.print(session.out());
    }
    if (!bundle.isEmpty()) {
      try {
        Bundle.write(Path.of(bundle), facts, new DoctorText(diagnosis));
      } catch (IOException e) {
        throw new CommandException(
            Exit.ERROR, "cannot write " + bundle + ": " + FileErrors.reason(e), e);
      }
      session.err().line("Wrote " + bundle + ", which has the names and addresses of members.");
    }
    if (diagnosis.findings().problems() > 0) {
      throw new CommandException(Exit.ERROR, "");
    }
  }

  private static void check(Flags flags, List<String> arguments) {
    Duration window = flags.duration("window");
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("doctor command does not accept arguments");
    }
    if (window.isNegative() || window.compareTo(WINDOW_MAX) > 0) {
      throw CommandException.badArguments("--window must be between 0s and 10m");
    }
    if (flags.duration("backup-max-age").compareTo(Duration.ZERO) <= 0) {
      throw CommandException.badArguments("--backup-max-age must be positive");
    }
    if (flags.text("backup").contains("://")) {
      throw CommandException.badArguments(
          "--backup takes a folder or a metrics file; check a bucket with \"quorate utl backup"
              + " list --max-age\"");
    }
  }
}
