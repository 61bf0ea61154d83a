package io.quorate.tools.ctl.session;

import io.quorate.platform.process.CommandNames;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the command in a command line. Flags may stand before the name of a command, and a unique
 * beginning of the name is enough. The rules are those of Go's {@code cobra}, even the odd one that
 * an unknown flag takes the next argument as its value while the name is looked for.
 *
 * @param path the names of the command and of its groups
 * @param command the command
 * @param flags its flags with those of its groups and the global ones; not parsed yet
 * @param arguments everything but the names
 */
public record CommandLine(String path, Command command, Flags flags, List<String> arguments) {
  /** The name of the program, which is the path of the root. */
  public static final String PROGRAM = "quorate ctl";

  /** The flag that every command has. */
  private static final Flag HELP = Flag.isSet("help", "print this help").orLetter("h");

  /** Finds the command that {@code arguments} name, beginning at {@code root}. */
  public static CommandLine find(Command root, List<String> arguments) {
    Flags flags = new Flags(root.flags());
    flags.add(List.of(HELP));
    CommandLine found = new CommandLine(PROGRAM, root, flags, arguments);
    for (CommandLine next = found; next != null; next = next.next()) {
      found = next;
    }
    return found;
  }

  private @Nullable CommandLine next() {
    int at = firstName();
    Command below = at < 0 ? null : command.group().find(arguments.get(at));
    if (below == null) {
      return null;
    }
    List<String> rest = new ArrayList<>(arguments);
    rest.remove(at);
    flags.add(below.flags());
    return new CommandLine(path + " " + below.name(), below, flags, rest);
  }

  private int firstName() {
    return CommandNames.first(arguments, flags::takesNext);
  }

  /** What stands where the name of a command is missing; null if nothing does. */
  public @Nullable String unknownName() {
    int at = firstName();
    return at < 0 || command.action() != null ? null : arguments.get(at);
  }

  /**
   * Parses the flags.
   *
   * @return the arguments that are not flags; null if the help was requested
   * @throws CommandException if a flag is wrong
   */
  public @Nullable List<String> parse() {
    List<String> others = flags.parse(arguments);
    return flags.isSet(HELP.name()) ? null : others;
  }
}
