package io.quorate.tools.utl.snapshot;

import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.NewMember;
import io.quorate.tools.utl.flags.RowCheck;
import io.quorate.tools.utl.flags.ToolOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl snapshot restore}. */
@Command(
    name = "restore",
    description = {
      "Restores a snapshot into the data directory of one member of a new cluster.",
      "Run it for each member with the same file, and with the flags that it will start with.",
      ""
    })
final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "FILE", description = "the snapshot")
  private List<String> files = new ArrayList<>();

  @Mixin private NewMember member = new NewMember();
  @Mixin private RowCheck rows = new RowCheck();
  @Mixin private ToolOptions options = new ToolOptions();

  @Override
  public Integer call() {
    options.format();
    if (files.size() != 1) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "snapshot restore requires exactly one argument");
    }
    rows.check(member.bump().orElse(0L) != 0);
    member.create(
        new AnySnapshot(Path.of(files.get(0)), member.skipsHashCheck(), rows.isSkipped()),
        "restoring",
        spec.commandLine().getErr());
    return 0;
  }
}
