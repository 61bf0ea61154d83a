package io.quorate.tools.ctl.session;

import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.FlagUsage;
import java.util.ArrayList;
import java.util.List;

/** The help of a command, in the form of {@code cobra}. */
public final class Help {
  private static final int NAME_WIDTH = 11;

  private Help() {}

  /** The summary, the usage, and where to read on. */
  public static String of(CommandLine line) {
    return line.command().summary()
        + "\n\n"
        + usage(line)
        + "Use \""
        + CommandLine.PROGRAM
        + " options\" for the flags that all commands take.\n";
  }

  /** The usage, which follows the message about a wrong flag, too. */
  public static String usage(CommandLine line) {
    Command command = line.command();
    StringBuilder text = new StringBuilder("Usage:\n  ");
    if (command.action() == null) {
      text.append(line.path()).append(" [command]\n\nCommands:\n");
      for (Command below : command.group().all()) {
        text.append("  ").append(below.name());
        text.append(" ".repeat(Math.max(0, NAME_WIDTH - below.name().length())));
        text.append(' ').append(below.summary()).append('\n');
      }
    } else {
      int groups = line.path().length() - command.name().length();
      text.append(line.path(), 0, groups).append(command.usage()).append(" [flags]\n");
    }
    List<Flag> own = new ArrayList<>(line.flags().defined());
    own.removeAll(GlobalFlags.ALL);
    return text.append("\nFlags:\n").append(FlagUsage.of(own)).append('\n').toString();
  }
}
