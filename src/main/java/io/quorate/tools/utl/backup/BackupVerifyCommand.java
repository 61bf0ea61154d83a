package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.BackupTrial;
import io.quorate.tools.backup.Chain;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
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
      int bad = 0;
      List<Chain> chains = cluster.chains(files, spec.commandLine().getErr()::println);
      for (Chain chain : chains) {
        String result;
        try {
          result =
              BackupTrial.restore(
                      files, chain, target.workDir(), spec.commandLine().getErr()::println)
                  ? "good"
                  : "readable, but have no fingerprints to compare with";
        } catch (BackupException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          bad++;
          result = "not good: " + e.getMessage();
        }
        out.println(
            "revisions %d to %d of %s are %s"
                .formatted(chain.base().revision(), chain.revision(), chain.base().time(), result));
      }
      if (bad > 0) {
        throw new BackupException(bad + " of " + chains.size() + " backups cannot be restored");
      }
    }
  }
}
