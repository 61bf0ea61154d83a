package io.quorate.tools.utl.offline;

import io.quorate.node.datadir.DataDirException;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.offline.Repair;
import io.quorate.tools.utl.flags.Arguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl repair}. */
@Command(
    name = "repair",
    description = {
      "Repairs a member with a damaged log or store, so that it can start again.",
      "Prints each step and the data that it loses beforehand. Keeps what it removes in",
      "member/repaired.",
      ""
    })
public final class RepairCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "DIR", description = "the data directory")
  private List<String> paths = new ArrayList<>();

  @Option(names = "--dry-run", description = "only print the steps")
  private boolean dryRun;

  @Override
  public Integer call() {
    try (ProgressBar bar = ProgressBar.inLines(spec.commandLine().getErr()::println, "repairing")) {
      return bar.progress().call(this::run);
    }
  }

  private int run() {
    PrintWriter out = spec.commandLine().getOut();
    try (MemberFiles member = MemberFiles.open(Arguments.onlyPath(paths))) {
      Repair repair = Repair.plan(member);
      repair.steps().forEach(out::println);
      if (repair.steps().isEmpty()) {
        out.println("nothing is damaged");
      } else if (!dryRun) {
        repair.execute();
        out.println("done");
      }
      return 0;
    } catch (DataDirException | IOException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    }
  }
}
