package io.quorate.tools.utl.migrate;

import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.node.etcdformat.EtcdDataDir;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.NewMember;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl import}. */
@Command(
    name = "import",
    description = {
      "Creates the data directory of a member from an etcd store.",
      "SOURCE is a snapshot of Quorate or etcd 3.5 to 3.7, also compressed with gzip or zip, or",
      "the data directory of a stopped member. The new cluster has all of its revisions, leases,",
      "alarms, users and roles. Run it for each member with the same source, and with the flags",
      "that the member will start with.",
      ""
    })
public final class ImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..*",
      paramLabel = "SOURCE",
      description = "the etcd snapshot or data directory")
  private List<String> sources = new ArrayList<>();

  @Mixin private NewMember member = new NewMember();

  @Override
  public Integer call() {
    if (sources.size() != 1) {
      throw new CommandException(Exit.BAD_ARGUMENTS, "import requires exactly one argument");
    }
    Path path = Path.of(sources.get(0));
    refuseIfIncomplete(path.toAbsolutePath().normalize());
    member.requireDataDir();
    PrintWriter err = spec.commandLine().getErr();
    if (Files.isDirectory(path)) {
      member.create(new EtcdDataDir(path, member.walDir()), "importing", err);
    } else {
      member.create(new AnySnapshot(path, member.skipsHashCheck()), "importing", err);
    }
    return 0;
  }

  private static void refuseIfIncomplete(Path path) {
    if (DataDirLayout.isInitialized(path)) {
      throw new CommandException(
          Exit.ERROR, path + " is a data directory of Quorate; use \"quorate utl export\"");
    }
    if (path.endsWith("member/snap/db") && Files.isDirectory(path.resolveSibling("../wal"))) {
      throw new CommandException(
          Exit.ERROR,
          "this file may lack the last writes of etcd's log; import the directory "
              + path.resolve("../../..").normalize());
    }
  }
}
