package io.quorate.tools.utl.flags;

import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Reads arguments with the messages of etcdutl. */
public final class Arguments {
  private Arguments() {}

  /** The only argument, which is a file or directory that exists. */
  public static Path onlyPath(List<String> arguments) {
    if (arguments.size() != 1) {
      throw new CommandException(Exit.ERROR, "accepts 1 arg(s), received " + arguments.size());
    }
    return existing(arguments.get(0));
  }

  /** The path of a file or directory that exists. */
  public static Path existing(String name) {
    Path path = Path.of(name);
    if (!Files.exists(path)) {
      throw new CommandException(Exit.ERROR, "stat " + path + ": no such file or directory");
    }
    return path;
  }

  /** The value of a flag that takes a duration, such as {@code 500ms} or {@code 7d}. */
  public static Duration duration(String flag, String text) {
    return parsed(flag, text, () -> GoDuration.parseExtended(text));
  }

  /** The value of a flag that takes a signed number. */
  public static long signed(String flag, String text) {
    return parsed(flag, text, () -> GoNumbers.parse(text, GoNumbers.BASE_BY_PREFIX));
  }

  /** The value of a flag that takes a number that is not negative, such as a size. */
  public static long unsigned(String flag, String text) {
    return parsed(
        flag, text, () -> GoNumbers.parseUnsigned(text, GoNumbers.BASE_BY_PREFIX, Long.SIZE - 1));
  }

  private static <T> T parsed(String flag, String text, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (NumberFormatException e) {
      throw new CommandException(
          Exit.ERROR,
          "invalid argument %s for \"--%s\" flag: %s"
              .formatted(GoText.quote(text), flag, e.getMessage()),
          e);
    }
  }
}
