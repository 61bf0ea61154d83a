package io.quorate.platform.process;

import ch.qos.logback.classic.Level;
import io.quorate.base.GoNumbers;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Executes picocli's commands by the rules of etcd's tools: a flag may stand anywhere, its last
 * value counts, and that value may be any text, also {@code @file} or the name of a command.
 */
public final class CommandRunner {
  private CommandRunner() {}

  /** Executes the command that {@code args} name below {@code root}; returns its exit code. */
  public static int execute(CommandLine root, String... args) {
    // Commands report failures themselves; warnings about broken connections would repeat them.
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)
        instanceof ch.qos.logback.classic.Logger logger) {
      logger.setLevel(Level.ERROR);
    }
    root.setExpandAtFiles(false);
    root.setOverwrittenOptionsAllowed(true);
    root.setAllowOptionsAsOptionParameters(true);
    root.setAllowSubcommandsAsOptionParameters(true);
    root.registerConverter(boolean.class, GoNumbers::parseBool);
    return root.execute(namesFirst(root, List.of(args)).toArray(String[]::new));
  }

  /** Moves the names to the front, since picocli gives a flag to the command before it. */
  private static List<String> namesFirst(CommandLine command, List<String> arguments) {
    int at = CommandNames.first(arguments, flag -> takesNext(command, flag));
    if (at < 0 || command.getSubcommands().isEmpty()) {
      return arguments;
    }
    List<String> rest = new ArrayList<>(arguments);
    List<String> sorted = new ArrayList<>(List.of(rest.remove(at)));
    CommandLine below = command.getSubcommands().get(sorted.get(0));
    sorted.addAll(below == null ? rest : namesFirst(below, rest));
    return sorted;
  }

  private static boolean takesNext(CommandLine command, String flag) {
    OptionSpec option = command.getCommandSpec().optionsMap().get(flag);
    return option != null
        ? option.arity().min() > 0
        : command.getSubcommands().values().stream().anyMatch(below -> takesNext(below, flag));
  }
}
