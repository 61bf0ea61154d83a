package io.quorate.tools.utl;

import io.quorate.node.datadir.DataDirException;
import io.quorate.platform.process.CommandRunner;
import io.quorate.platform.process.PlatformText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.backup.BackupCommand;
import io.quorate.tools.utl.migrate.ExportCommand;
import io.quorate.tools.utl.migrate.ImportCommand;
import io.quorate.tools.utl.migrate.MigrateCommand;
import io.quorate.tools.utl.offline.DefragCommand;
import io.quorate.tools.utl.offline.DumpCommand;
import io.quorate.tools.utl.offline.ForceNewClusterCommand;
import io.quorate.tools.utl.offline.HashKvCommand;
import io.quorate.tools.utl.offline.RepairCommand;
import io.quorate.tools.utl.offline.VerifyCommand;
import io.quorate.tools.utl.snapshot.SnapshotCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code quorate utl}. */
@Command(
    name = "quorate utl",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    scope = ScopeType.INHERIT,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Saves, backs up and restores a cluster. Imports a store from etcd,",
      "and exports one to it. Verifies, repairs, defragments and dumps the data of stopped"
          + " members.",
      ""
    })
public final class UtlMain implements Runnable {

  private static final List<Class<?>> COMMANDS =
      List.of(
          SnapshotCommand.class,
          BackupCommand.class,
          ImportCommand.class,
          ExportCommand.class,
          MigrateCommand.class,
          HashKvCommand.class,
          VerifyCommand.class,
          RepairCommand.class,
          ForceNewClusterCommand.class,
          DumpCommand.class,
          DefragCommand.class,
          ChartSecretsCommand.class,
          VersionCommand.class);

  private static final int HELP_COLUMNS = 100;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Executes the command, and exits the process. */
  public static void main(String... args) {
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    Locale.setDefault(Locale.ROOT);
    System.exit(
        refusalOfInput(args)
            .map(why -> refused(err, why, Exit.BAD_ARGUMENTS))
            .orElseGet(() -> execute(out, err, args)));
  }

  /** Most arguments and variables are paths or names, which must not be changed. */
  private static Optional<String> refusalOfInput(String... args) {
    Map<String, String> input = new LinkedHashMap<>();
    for (int at = 0; at < args.length; at++) {
      input.put("argument " + (at + 1), args[at]);
    }
    System.getenv()
        .forEach((name, value) -> {
          if (name.startsWith("ETCDCTL_") || name.startsWith("AWS_")) {
            input.put(name, value);
          }
        });
    return PlatformText.refusal(input);
  }

  /** Executes the command, and returns its exit code. The writers must flush each line. */
  public static int execute(PrintWriter out, PrintWriter err, String... args) {
    CommandLine line = commandLine(args);
    line.setUsageHelpWidth(HELP_COLUMNS);
    line.setOut(out);
    line.setErr(err);
    line.setParameterExceptionHandler((e, given) -> refused(err, text(e), Exit.ERROR));
    line.setExecutionExceptionHandler((e, command, parsed) ->
        switch (e) {
          case CommandException refusal -> refused(err, "" + e.getMessage(), refusal.exit());
          case IOException _, DataDirException _ -> refused(err, "" + e.getMessage(), Exit.ERROR);
          default -> refused(err, e.toString(), Exit.ERROR);
        });
    return CommandRunner.execute(line, args);
  }

  /**
   * The command that {@code args} begin with, or else all, which take a tenth of a second to build.
   */
  public static CommandLine commandLine(String... args) {
    List<Class<?>> named =
        COMMANDS.stream()
            .filter(
                type -> args.length > 0 && type.getAnnotation(Command.class).name().equals(args[0]))
            .toList();
    CommandLine line = new CommandLine(new UtlMain());
    (named.isEmpty() ? COMMANDS : named).forEach(line::addSubcommand);
    return line;
  }

  private static int refused(PrintWriter err, String why, int exit) {
    err.println("Error: " + why);
    return exit;
  }

  /** The message for a wrong argument; that of etcd if it has one. */
  private static String text(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      List<String> arguments = unmatched.getUnmatched();
      String first = arguments.isEmpty() ? "" : arguments.get(0);
      String name = e.getCommandLine().getCommandSpec().qualifiedName();
      return first.startsWith("-")
          ? "unknown flag: " + first
          : "unknown command \"" + first + "\" for \"" + name + "\"";
    }
    return String.valueOf(e.getMessage());
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
