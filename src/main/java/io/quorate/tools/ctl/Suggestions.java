package io.quorate.tools.ctl;

import io.quorate.base.GoText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.session.CommandLine;
import java.util.List;

/** What somebody who mistyped a command may have meant. */
final class Suggestions {
  /** The most letters to add, remove or replace. */
  private static final int EDITS_MAX = 2;

  private Suggestions() {}

  static CommandException unknown(String name, CommandLine line) {
    List<String> similar =
        line.command()
            .group()
            .matching(known -> known.startsWith(name) || edits(name, known) <= EDITS_MAX);
    String text = "unknown command " + GoText.quote(name) + " for \"" + line.path() + "\"";
    return new CommandException(
        Exit.ERROR,
        similar.isEmpty()
            ? text
            : text + "\n\nDid you mean this?\n\t" + String.join("\n\t", similar) + "\n");
  }

  /** The Levenshtein distance. */
  private static int edits(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }
}
