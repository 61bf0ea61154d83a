package io.quorate.tools.utl.offline;

import io.quorate.base.HumanBytes;
import io.quorate.node.datadir.DataDirException;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.utl.flags.ToolOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl defrag}. */
@Command(
    name = "defrag",
    description = {
      "Defragments the store of a stopped member, returning free space to the file system.",
      "It temporarily needs space for a second copy of the store.",
      ""
    })
public final class DefragCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ToolOptions options = new ToolOptions();

  @Option(names = "--data-dir", paramLabel = "DIR", description = "the data directory; required")
  private String dataDir = "";

  @Override
  public Integer call() {
    if (dataDir.isEmpty()) {
      throw new CommandException(Exit.ERROR, "required flag(s) \"data-dir\" not set");
    }
    options.format();
    try (MemberFiles member = MemberFiles.open(Path.of(dataDir))) {
      MemberFiles.Defragmented sizes = member.defragment();
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "defragmented %s: %s before, %s after"
              .formatted(dataDir, HumanBytes.of(sizes.before()), HumanBytes.of(sizes.after())));
      if (sizes.erasedValues() > 0) {
        err.println("values erased from the undo history: " + sizes.erasedValues());
      }
      return 0;
    } catch (DataDirException | IOException e) {
      throw new CommandException(
          Exit.ERROR,
          "Failed to defragment etcd data[%s] (%s)".formatted(dataDir, e.getMessage()),
          e);
    }
  }
}
