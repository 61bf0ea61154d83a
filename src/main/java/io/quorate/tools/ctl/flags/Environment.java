package io.quorate.tools.ctl.flags;

import io.quorate.platform.process.FlagVariables;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The variables that replace global flags: {@code ETCDCTL_ENDPOINTS} for {@code --endpoints}. As in
 * etcd a flag and its variable must not both be given, and unknown variables are reported.
 */
public final class Environment {
  /** The variables of etcdctl. */
  public static final FlagVariables VARIABLES = new FlagVariables("ETCDCTL_");

  private Environment() {}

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
      String name = VARIABLES.name(flag.name());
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
                + ": unset the variable or omit the flag");
      }
      try {
        flags.set(flag, value);
      } catch (CommandException e) {
        warnings.accept("ignored environment variable: " + e.text(), name + "=" + value);
      }
    }
    VARIABLES
        .unknown(variables, known)
        .forEach(each -> warnings.accept("unrecognized environment variable", each));
  }
}
