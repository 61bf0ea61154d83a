package io.quorate.tools.ctl.session;

import io.quorate.tools.ctl.flags.Flag;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A command, or a group of commands. The commands of a group are made when somebody asks for them,
 * so that a run loads only the classes of its own command.
 *
 * @param usage the name and what follows it, such as {@code get [options] <key> [range_end]}
 * @param summary one line for the help
 * @param flags the flags; those of a group belong to all of its commands
 * @param action what it does; null for a group
 * @param hasKeys whether its arguments may be any bytes, and not only UTF-8
 * @param group the commands of a group
 */
public record Command(
    String usage,
    String summary,
    List<Flag> flags,
    @Nullable Action action,
    boolean hasKeys,
    Group group) {
  /** What a command does. */
  public interface Action {
    /**
     * Executes the command. Blocks.
     *
     * @param arguments what is not a flag
     * @throws io.quorate.tools.cli.CommandException to end with an error
     */
    void run(Session session, List<String> arguments);
  }

  /**
   * The commands of a group.
   *
   * @param names their names in the order of the help
   * @param added those among them that etcdctl lacks
   * @param named makes the command with one of these names
   */
  public record Group(List<String> names, List<String> added, Function<String, Command> named) {
    private static final Group NONE =
        new Group(
            List.of(),
            List.of(),
            name -> {
              throw new IllegalArgumentException("no command " + name);
            });

    /** Makes all commands. */
    public List<Command> all() {
      return names.stream().map(named).toList();
    }

    /** The command with this name, or the only one whose name begins so. */
    @Nullable Command find(String name) {
      if (names.contains(name)) {
        return named.apply(name);
      }
      List<String> found = matching(candidate -> candidate.startsWith(name));
      return found.size() == 1 ? named.apply(found.get(0)) : null;
    }

    /**
     * The names that pass a test. Added ones count only if no other passes, so that etcdctl's
     * abbreviations keep their meaning.
     */
    public List<String> matching(Predicate<String> test) {
      List<String> found = names.stream().filter(test).toList();
      List<String> original = found.stream().filter(name -> !added.contains(name)).toList();
      return original.isEmpty() ? found : original;
    }
  }

  /** A command. */
  public static Command of(String usage, String summary, Action action, Flag... flags) {
    return new Command(usage, summary, List.of(flags), action, false, Group.NONE);
  }

  /** A group of commands. */
  public static Command group(
      String usage,
      String summary,
      List<String> names,
      Function<String, Command> named,
      Flag... flags) {
    return new Command(
        usage, summary, List.of(flags), null, false, new Group(names, List.of(), named));
  }

  /** Returns a copy whose arguments may be any bytes. */
  public Command withKeys() {
    return new Command(usage, summary, flags, action, true, group);
  }

  /** The name. */
  public String name() {
    int end = usage.indexOf(' ');
    return end < 0 ? usage : usage.substring(0, end);
  }
}
