package io.quorate.tools.utl.snapshot;

import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.platform.log.ProgressBar;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.Arguments;
import io.quorate.tools.utl.flags.ToolOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl snapshot status}. */
@Command(
    name = "status",
    description = {
      "Shows hash, revision, number of keys, size and version of a snapshot.",
      "Reads the whole file, and verifies all checksums."
    })
final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "FILE", description = "the snapshot")
  private List<String> files = new ArrayList<>();

  @Mixin private ToolOptions options = new ToolOptions();

  @Override
  public Integer call() throws IOException {
    if (files.size() != 1) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "snapshot status requires exactly one argument");
    }
    Path path = Arguments.existing(files.get(0));
    String format = options.format();
    StatusText.check(format);
    PrintWriter err = spec.commandLine().getErr();
    SnapshotFile.SnapshotStatus facts;
    try (ProgressBar bar = ProgressBar.of(err, "reading")) {
      facts = new AnySnapshot(path, false).status(bar::show);
    }
    spec.commandLine().getOut().println(StatusText.of(facts, format));
    return 0;
  }
}
