package io.quorate.tools.utl.migrate;

import io.quorate.node.datadir.DataDirException;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.EtcdExport;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl export}. */
@Command(
    name = "export",
    description = {
      "Writes a snapshot file for etcd.",
      "\"etcdutl snapshot restore\" accepts it, with all revisions, leases, alarms, users"
          + " and roles.",
      "SOURCE is any snapshot file, or the data directory of a stopped member.",
      ""
    })
public final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..*",
      paramLabel = "SOURCE FILE",
      description = "what to export, and the file to create")
  private List<String> paths = new ArrayList<>();

  @Option(
      names = "--skip-hash-check",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      paramLabel = "BOOL",
      description = "accept a snapshot with a missing or wrong hash")
  private boolean skipHashCheck;

  @Override
  public Integer call() throws DataDirException {
    if (paths.size() != 2) {
      throw new CommandException(Exit.BAD_ARGUMENTS, "export requires exactly two arguments");
    }
    PrintWriter err = spec.commandLine().getErr();
    ProgressBar bar = ProgressBar.of(err, "exporting");
    Path file = Path.of(paths.get(1));
    try {
      new EtcdExport(Path.of(paths.get(0)), skipHashCheck, file, bar::show).run();
    } finally {
      bar.end();
    }
    spec.commandLine().getOut().println("Snapshot saved at " + file);
    return 0;
  }
}
