package io.quorate.tools.utl.backup;

import io.quorate.base.Plural;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.BackupTrial;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.backup.plan.Refusal;
import io.quorate.tools.backup.plan.Request;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code quorate utl backup verify}. */
@Command(
    name = "verify",
    description = {
      "Verifies all backups by restoring them into a temporary directory.",
      "All changes are replayed on their base, and the keys are compared with the fingerprints",
      "that the cluster reported. The target is not modified.",
      ""
    })
final class BackupVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TargetFlags target = new TargetFlags();

  @Mixin private ChainFlags cluster = new ChainFlags();

  @Override
  public Integer call() {
    return StopSignal.interrupts(this::run);
  }

  private void run() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    try (BackupTarget open = target.open()) {
      BackupFiles files = target.files(open);
      Request chosen =
          cluster.request(new Request.Latest(), Optional.of(Request.ANY), Optional.empty());
      Planner planner = target.planner(files, List.of());
      List<BackupPart> lasts = lasts(planner, chosen);
      int bad = 0;
      for (BackupPart last : lasts) {
        String result;
        try {
          RestorePoint point = planner.plan(chosen.at(last)).point();
          result =
              "revisions %d to %d of %s are %s"
                  .formatted(
                      point.chain().base().revision(),
                      last.revision(),
                      last.baseTime(),
                      BackupTrial.restore(files, point, target.workDir(), this::note)
                          ? "good"
                          : "readable, but have no fingerprints to compare with");
        } catch (BackupException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          bad++;
          String why = e instanceof Refusal refusal ? refusal.reason() : e.getMessage();
          result =
              "revisions up to %d of %s are not good: %s"
                  .formatted(last.revision(), last.baseTime(), why);
        }
        out.println(result);
      }
      if (bad > 0) {
        throw new BackupException(
            bad + " of " + Plural.of(lasts.size(), "backup") + " cannot be restored");
      }
      List<String> faults = planner.catalog().faults();
      if (!faults.isEmpty()) {
        throw new BackupException(String.join("; ", faults));
      }
    }
  }

  /** The last part of each chain that {@code chosen} admits; at least one. */
  private static List<BackupPart> lasts(Planner planner, Request chosen) throws IOException {
    try {
      List<BackupPart> lasts =
          planner.scope(chosen).stream().flatMap(one -> one.lasts().stream()).toList();
      return chosen.backup().isPresent() ? List.of(lasts.getLast()) : lasts;
    } catch (Refusal e) {
      throw new BackupException(e.reason(), e);
    }
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
  }
}
