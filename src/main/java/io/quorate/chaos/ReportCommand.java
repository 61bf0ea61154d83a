package io.quorate.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate chaos report}. */
@Command(
    name = "report",
    mixinStandardHelpOptions = true,
    description = "Checks an existing history and writes its report again.")
final class ReportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "RUN", description = "the directory of a run, or its history file")
  private Path run = Path.of("");

  @Override
  public Integer call() throws IOException {
    return RunReview.check(RunReview.historyFile(run), true, spec.commandLine().getOut());
  }
}
