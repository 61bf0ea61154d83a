package io.quorate.tools.utl;

import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Reads arguments with the messages of etcdutl. */
final class Arguments {
  private Arguments() {}

  /** The only argument, which is a file or directory that exists. */
  static Path onlyPath(List<String> arguments) throws UtlException {
    if (arguments.size() != 1) {
      throw new UtlException(
          UtlException.Exit.ERROR, "accepts 1 arg(s), received " + arguments.size());
    }
    Path path = Path.of(arguments.get(0));
    if (!Files.exists(path)) {
      throw new UtlException(
          UtlException.Exit.ERROR, "stat " + path + ": no such file or directory");
    }
    return path;
  }

  /** The value of a flag that takes a duration, such as {@code 500ms} or {@code 7d}. */
  static Duration duration(String flag, String text) throws UtlException {
    return parsed(flag, text, () -> GoDuration.parseExtended(text));
  }

  /** The value of a flag that takes a signed number. */
  static long signed(String flag, String text) throws UtlException {
    return parsed(flag, text, () -> GoNumbers.parse(text, GoNumbers.BASE_BY_PREFIX));
  }

  /** The value of a flag that takes a number that is not negative, such as a size. */
  static long unsigned(String flag, String text) throws UtlException {
    return parsed(
        flag, text, () -> GoNumbers.parseUnsigned(text, GoNumbers.BASE_BY_PREFIX, Long.SIZE - 1));
  }

  private static <T> T parsed(String flag, String text, Supplier<T> parser) throws UtlException {
    try {
      return parser.get();
    } catch (NumberFormatException e) {
      throw new UtlException(
          UtlException.Exit.ERROR,
          "invalid argument %s for \"--%s\" flag: %s"
              .formatted(GoText.quote(text), flag, e.getMessage()),
          e);
    }
  }
}
