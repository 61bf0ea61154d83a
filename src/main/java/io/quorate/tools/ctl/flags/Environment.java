package io.quorate.tools.ctl.flags;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The variables that replace global flags: {@code ETCDCTL_ENDPOINTS} for {@code --endpoints}. As in
 * etcd a flag and its variable must not both be given, and unknown variables are reported.
 */
public final class Environment {
  /** How the names of all variables begin. */
  public static final String PREFIX = "ETCDCTL_";

  private Environment() {}

  /** The variable for a flag. */
  public static String variable(String flag) {
    return PREFIX + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /**
   * Sets the flags that were not given.
   *
   * @param global the flags that have a variable
   * @param others variables that the command reads itself
   * @param warnings receives a message and the variable with its value
   * @throws CommandException if a flag and its variable are both given
   */
  public static void apply(
      Flags flags,
      Collection<Flag> global,
      Map<String, String> variables,
      Set<String> others,
      BiConsumer<String, String> warnings) {
    Set<String> known = new HashSet<>(others);
    for (Flag flag : global) {
      String name = variable(flag.name());
      String value = variables.getOrDefault(name, "");
      if (value.isEmpty()) {
        continue;
      }
      known.add(name);
      if (flags.isGiven(flag.name())) {
        throw new CommandException(
            Exit.ERROR,
            "conflicting environment variable "
                + name
                + " is shadowed by --"
                + flag.name()
                + ": unset the variable or leave out the flag");
      }
      try {
        flags.setMissing(flag, value);
      } catch (CommandException e) {
        warnings.accept("ignored environment variable: " + e.text(), name + "=" + value);
      }
    }
    new TreeMap<>(variables)
        .forEach(
            (name, value) -> {
              if (name.startsWith(PREFIX) && !known.contains(name)) {
                warnings.accept("unrecognized environment variable", name + "=" + value);
              }
            });
  }
}
