package io.quorate.tools.ctl.session;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import java.time.ZoneId;

/** Turns {@code --rev} or {@code --time} into a revision. */
public final class RevisionFlags {
  /** The flag of every command that has {@code --rev}. */
  public static final Flag TIME =
      Flag.text(
          "time", "instead of --rev: 2026-12-24T09:30:00Z, \"2026-12-24 09:30\" or \"10m ago\"");

  private RevisionFlags() {}

  /** Whether {@code --time} is given; refuses it beside {@code --rev}. */
  public static boolean hasTime(Flags flags) {
    if (flags.isGiven("time") && flags.isGiven("rev")) {
      throw CommandException.badArguments(
          "`--rev` and `--time` cannot be set at the same time, choose one");
    }
    return flags.isGiven("time");
  }

  /** The value of {@code --time}, in seconds since 1970. */
  public static long time(Flags flags, Connection connection) {
    return connection.inspect(on -> on.time(flags.text("time"), ZoneId.systemDefault()));
  }

  /** The revision to read at, which includes the whole second of {@code --time}. */
  public static long last(Flags flags, Connection connection) {
    return hasTime(flags)
        ? connection.inspect(on -> on.revisionAt(time(flags, connection)))
        : flags.number("rev");
  }

  /** The revision at which changes begin, which includes the whole second of {@code --time}. */
  public static long first(Flags flags, Connection connection) {
    return hasTime(flags)
        ? connection.inspect(on -> on.revisionAt(time(flags, connection) - 1)) + 1
        : flags.number("rev");
  }

  /** The revision of {@code --time}, which may be compacted but is in the undo history. */
  public static long past(Flags flags, Connection connection) {
    long time = time(flags, connection);
    return connection.inspectPast(on -> on.revisionAt(time));
  }
}
