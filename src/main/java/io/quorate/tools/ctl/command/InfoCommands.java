package io.quorate.tools.ctl.command;

import io.quorate.base.EtcdVersion;
import io.quorate.base.GoText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.FlagUsage;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.GlobalFlags;
import io.quorate.tools.ctl.session.Help;

/**
 * Commands that need no cluster: {@code completion}, {@code help}, {@code options}, {@code
 * version}.
 */
final class InfoCommands {

  private InfoCommands() {}

  static Command completion() {
    return Command.of(
        "completion [bash|zsh|fish]",
        "Prints a shell completion script",
        (session, arguments) -> {
          if (arguments.size() != 1) {
            throw new CommandException(
                Exit.ERROR, "accepts 1 arg(s), received " + arguments.size());
          }
          String shell = arguments.get(0);
          session
              .out()
              .print(
                  switch (shell) {
                    case "bash", "zsh" -> Completion.bash(shell.equals("zsh"));
                    case "fish" -> Completion.fish();
                    default ->
                        throw new CommandException(
                            Exit.ERROR,
                            "invalid argument "
                                + GoText.quote(shell)
                                + " for \""
                                + session.commandLine().path()
                                + "\"");
                  });
        });
  }

  static Command help() {
    return Command.of(
        "help [command]",
        "Prints the help of a command",
        (session, arguments) ->
            session.out().print(Help.of(CommandLine.find(Commands.root(), arguments))));
  }

  static Command options() {
    return Command.of(
        "options",
        "Prints the global flags",
        (session, arguments) -> {
          session.out().line("The following options can be passed to any command:\n");
          session.out().print(FlagUsage.of(GlobalFlags.ALL));
        });
  }

  static Command version() {
    return Command.of(
        "version",
        "Prints the version of etcdctl that these commands are compatible with",
        (session, arguments) -> {
          session.out().line("etcdctl version: " + EtcdVersion.RELEASE);
          session.out().line("API version: " + EtcdVersion.API);
        });
  }
}
