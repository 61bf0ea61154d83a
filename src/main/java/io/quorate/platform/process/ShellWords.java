package io.quorate.platform.process;

import java.io.File;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Converts between the words of a command and one line, such as the value of a flag. */
public final class ShellWords {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");
  private static final String APOSTROPHE = "'\\''";
  private static final Pattern WORD =
      Pattern.compile("(?:'([^']*(?:'\\\\''[^']*)*)'|\"([^\"]*)\")(?= |$)|[^ ]+");

  private ShellWords() {}

  /**
   * Splits a line at spaces, unless all of it is the path of a program. Quotes around a whole word
   * keep it together. Other quotes and backslashes are ordinary characters, since paths have them.
   */
  public static List<String> split(String line) {
    File whole = new File(line);
    return whole.isFile() && whole.canExecute()
        ? List.of(line)
        : WORD.matcher(line.strip()).results().map(ShellWords::unquote).toList();
  }

  /** Returns a line from which {@link #split} and a POSIX shell read {@code words}. */
  public static String join(List<String> words) {
    return String.join(" ", words.stream().map(ShellWords::quote).toList());
  }

  /** Puts a word in quotes if a POSIX shell needs them. */
  public static String quote(String word) {
    return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", APOSTROPHE) + "'";
  }

  private static String unquote(MatchResult word) {
    if (word.group(1) != null) {
      return word.group(1).replace(APOSTROPHE, "'");
    }
    return word.group(2) != null ? word.group(2) : word.group();
  }
}
