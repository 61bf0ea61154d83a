package io.quorate.platform.process;

import java.util.List;
import java.util.function.Predicate;

/** Finds the name of a command among flags, which may stand before it, as in Go's cobra. */
public final class CommandNames {
  private CommandNames() {}

  /**
   * The index of the first argument that is neither a flag nor its value; -1 if there is none
   * before {@code --}.
   *
   * @param takesNext whether an argument that begins with a dash takes the next one as its value
   */
  public static int first(List<String> arguments, Predicate<String> takesNext) {
    for (int at = 0; at < arguments.size(); at++) {
      String argument = arguments.get(at);
      if (argument.equals("--")) {
        return -1;
      }
      if (argument.startsWith("-")) {
        at += takesNext.test(argument) ? 1 : 0;
      } else if (!argument.isEmpty()) {
        return at;
      }
    }
    return -1;
  }
}
