package io.quorate.tools.utl.offline;

import io.quorate.node.datadir.DataDirException;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.utl.flags.Arguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl force-new-cluster}. */
@Command(
    name = "force-new-cluster",
    mixinStandardHelpOptions = true,
    description = {
      "Makes a stopped member the only member of its cluster, after the loss of a majority.",
      "The member removes all others at its next start, as with --force-new-cluster, but only",
      "once. It keeps its data. Writes that reached only the lost members are gone. It skips",
      "their revisions, and marks the history as compacted, so that clients list their keys again.",
      ""
    })
public final class ForceNewClusterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "DIR", description = "the data directory")
  private List<String> paths = new ArrayList<>();

  @Override
  public Integer call() throws IOException, DataDirException {
    try (MemberFiles member = MemberFiles.open(Arguments.onlyPath(paths))) {
      Path request = member.requestForceNew();
      PrintWriter out = spec.commandLine().getOut();
      out.println("start the member with its usual flags; it then removes all other members");
      out.println("to cancel before that, delete " + request);
      return 0;
    }
  }
}
