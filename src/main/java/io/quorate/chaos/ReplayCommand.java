package io.quorate.chaos;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate chaos replay}. */
@Command(
    name = "replay",
    mixinStandardHelpOptions = true,
    description = {
      "Repeats a run with its options and its seed: the same faults and requests in the same"
          + " order.",
      "Processes and threads are scheduled differently, so the result may differ."
    })
final class ReplayCommand implements Callable<Integer> {
  @Parameters(paramLabel = "RUN", description = "the directory of a run, or its history file")
  private Path run = Path.of("");

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description = "a new output directory; default: chaos-SEED")
  private @Nullable Path out;

  @Override
  public Integer call() throws IOException {
    Path file = RunReview.historyFile(run);
    Fact.Run begun =
        HistoryFile.read(file).of(Fact.Run.class).stream()
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(file + " does not begin with the options of its run"));
    List<String> arguments = new ArrayList<>(List.of("run"));
    arguments.addAll(Options.arguments(begun.options()));
    if (out != null) {
      arguments.add("--out=" + out);
    }
    return ChaosMain.execute(arguments.toArray(String[]::new));
  }
}
