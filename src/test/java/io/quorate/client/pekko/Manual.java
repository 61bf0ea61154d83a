package io.quorate.client.pekko;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The examples of configuration in the manual. */
final class Manual {
  private static final Pattern BLOCK = Pattern.compile("```hocon\n(.*?)```", Pattern.DOTALL);

  private Manual() {}

  /** The first example that contains {@code text}. */
  static String settings(String text) {
    try {
      return BLOCK
          .matcher(Files.readString(Path.of("docs/develop/pekko.md")))
          .results()
          .map(block -> block.group(1))
          .filter(block -> block.contains(text))
          .findFirst()
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
