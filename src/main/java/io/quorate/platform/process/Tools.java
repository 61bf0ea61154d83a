package io.quorate.platform.process;

import io.quorate.base.GoNumbers;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Executes picocli's commands by the rules of etcd's tools: a flag may stand anywhere, its last
 * value counts, and that value may be any text, also {@code @file} or the name of a command.
 */
public final class Tools {
  private Tools() {}

  /** Executes the command that {@code args} name below {@code root}; returns its exit code. */
  public static int execute(CommandLine root, String... args) {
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
