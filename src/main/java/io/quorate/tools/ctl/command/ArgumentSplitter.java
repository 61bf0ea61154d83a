package io.quorate.tools.ctl.command;

import io.quorate.base.GoText;
import io.quorate.base.RawText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a line of {@code txn} or {@code watch -i} into arguments. Those with blanks stand in
 * single quotes, or in double quotes with Go's escapes.
 */
final class ArgumentSplitter {
  private static final Pattern WORD =
      Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"|'[^']*'|[^'\"\\s]\\S*[^'\"\\s]?");

  private ArgumentSplitter() {}

  static List<String> of(String line) {
    return WORD.matcher(line).results().map(found -> plain(found.group())).toList();
  }

  private static String plain(String word) {
    if (word.startsWith("'")) {
      return word.substring(1, word.length() - 1);
    }
    try {
      return word.startsWith("\"") ? RawText.of(GoText.unquote(word)) : word;
    } catch (IllegalArgumentException e) {
      throw new CommandException(Exit.INVALID_INPUT, "invalid escape in " + word);
    }
  }
}
