package io.quorate.tools.utl.offline;

import io.quorate.node.datadir.DataDirException;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.offline.Dump;
import io.quorate.tools.offline.DumpFormat;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.utl.flags.Arguments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl dump}. */
@Command(
    name = "dump",
    description = {
      "Prints the log or the store of a stopped member, or a snapshot.",
      "Each line holds one entry or row. Passwords are omitted.",
      ""
    })
public final class DumpCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..*",
      paramLabel = "log|store PATH",
      description = "what to print, and the data directory; or store and a snapshot")
  private List<String> arguments = new ArrayList<>();

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "simple, or json for one object per line; default ${DEFAULT-VALUE}")
  private String format = "";

  @Option(
      names = "--decode",
      description = "also print values for people: JSON indented, Kubernetes objects as YAML")
  private boolean isDecoded;

  @Override
  public Integer call() throws IOException, DataDirException {
    String what = arguments.isEmpty() ? "" : arguments.get(0);
    if (!what.equals("log") && !what.equals("store")) {
      throw new CommandException(Exit.BAD_ARGUMENTS, "dump requires log or store, and a path");
    }
    Path path = Arguments.onlyPath(arguments.subList(1, arguments.size()));
    PrintWriter out = spec.commandLine().getOut();
    Dump dump = new Dump(out, parsedFormat(), isDecoded);
    if (what.equals("store") && !Files.isDirectory(path)) {
      try (NativeFile file = NativeFile.of(path)) {
        dump.store(file.path());
      }
    } else {
      dumpMember(dump, what, path);
    }
    return 0;
  }

  private void dumpMember(Dump dump, String what, Path path) throws IOException, DataDirException {
    try (MemberFiles member = MemberFiles.open(path)) {
      if (what.equals("log")) {
        dump.log(member.log());
      } else {
        dump.store(member.storeFile());
        PrintWriter err = spec.commandLine().getErr();
        member.missingInStoreFile().ifPresent(line -> err.println("Warning: " + line));
      }
    }
  }

  private DumpFormat parsedFormat() {
    return switch (format) {
      case "simple" -> DumpFormat.SIMPLE;
      case "json" -> DumpFormat.JSON;
      default -> throw new CommandException(Exit.BAD_FEATURE, "unsupported output format");
    };
  }
}
