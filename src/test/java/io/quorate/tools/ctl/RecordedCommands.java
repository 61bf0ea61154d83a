package io.quorate.tools.ctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Commands with the output of {@code etcdctl}, recorded in {@code compat/recorded/ctl.answers}.
 *
 * <p>A line with {@code $} has a command, whose arguments are split as by a shell; {@code < text}
 * is its standard input, with {@code \n} for a line feed. Then come its output, its errors behind
 * {@code !}, and its exit code behind {@code =}. {@code $lease} is the lease of the last {@code
 * lease grant}, {@code $folder} the folder of the test.
 */
final class RecordedCommands {
  static final Path FILE = Path.of("compat/recorded/ctl.answers");

  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]+) granted");

  /** Replace what may differ between members, in this order. */
  private static final List<Substitution> SUBSTITUTIONS =
      List.of(
          substitution("127\\.0\\.0\\.1:\\d+", "HOST"),
          substitution("\\b\\d{15,20}\\b", "ID"),
          substitution("\\b[0-9a-f]{12,16}\\b", "ID"),
          substitution("(?i)(\"raft_?(term|index|appliedindex)\" ?:) ?\\d+", "$1N"),
          substitution("(?i)(\"db_?size(inuse)?\" ?:) ?\\d+", "$1N"),
          substitution("(\"hash\":|\"Hash\" : )\\d+", "$1N"),
          substitution("(\"ttl\":|\"TTL\" : |remaining\\()\\d+", "$1N"),
          substitution("\\d+(\\.\\d+)?(ms|µs|s)\\b", "TIME"),
          substitution("\\d+(\\.\\d+)? (kB|MB|GB|B)\\b", "SIZE"),
          substitution("\\d+%", "PERCENT"),
          substitution("HOST, \\d+, ", "HOST, HASH, "),
          // Columns are as wide as their cells.
          substitution("─+", "─"),
          substitution("[\\x00-\\x08\\x0b-\\x1f]", "?"),
          substitution(" {2,}", " "),
          substitution("(true|false)(, | │ )(true|false)(\\2\\d+){3}", "RAFT"),
          substitution("\\(\\d+ vs\\. ", "(N vs. "),
          substitution("quorate ctl", "etcdctl"));

  private record Substitution(Pattern pattern, String replacement) {}

  /**
   * A command.
   *
   * @param line the command line without {@code $}
   * @param answer the recorded lines
   */
  record Recorded(String line, List<String> answer) {
    /** The arguments, with the id of the last lease and the folder of the test. */
    List<String> arguments(String lease, Path folder) {
      String text = line.split(" < ", 2)[0].replace("$lease", lease);
      return WORD.matcher(text.replace("$folder", folder.toString()))
          .results()
          .map(Recorded::word)
          .toList();
    }

    private static String word(MatchResult found) {
      return found.group(1) != null ? found.group(1) : found.group(2);
    }

    /** The standard input. */
    String input() {
      String[] parts = line.split(" < ", 2);
      return parts.length < 2 ? "" : parts[1].replace("\\n", "\n");
    }
  }

  private RecordedCommands() {}

  private static Substitution substitution(String pattern, String replacement) {
    return new Substitution(Pattern.compile(pattern), replacement);
  }

  static List<Recorded> read() throws IOException {
    List<Recorded> commands = new ArrayList<>();
    for (String line : Files.readAllLines(FILE)) {
      if (line.startsWith("$ ")) {
        commands.add(new Recorded(line.substring(2), new ArrayList<>()));
      } else if (!commands.isEmpty() && !line.isEmpty()) {
        commands.get(commands.size() - 1).answer().add(line);
      }
    }
    return commands;
  }

  static void write(List<Recorded> commands) throws IOException {
    StringBuilder text =
        new StringBuilder("Commands of etcdctl 3.7.5 with their output; CtlTest compares ours.\n");
    for (Recorded command : commands) {
      text.append("\n$ ").append(command.line()).append('\n');
      command.answer().forEach(line -> text.append(line).append('\n'));
    }
    Files.writeString(FILE, text);
  }

  /** The lines to record or to compare. Logs and the usage after wrong flags are left out. */
  static List<String> answer(int exit, String out, String err, Path folder) {
    List<String> lines = new ArrayList<>();
    for (String line : normal(out.replace(folder.toString(), "$folder")).split("\n")) {
      if (!line.isBlank()) {
        lines.add(line.stripTrailing());
      }
    }
    for (String line : normal(err).split("\nUsage:", 2)[0].split("\n")) {
      if (!line.isBlank() && !line.startsWith("{\"level\"") && !line.startsWith("stty:")) {
        lines.add("! " + line.stripTrailing());
      }
    }
    lines.add("= " + exit);
    return lines;
  }

  private static String normal(String output) {
    String text = output;
    for (Substitution edit : SUBSTITUTIONS) {
      text = edit.pattern().matcher(text).replaceAll(edit.replacement());
    }
    return text;
  }

  /** The lease that {@code output} grants; otherwise {@code before}. */
  static String lease(String output, String before) {
    var found = GRANTED.matcher(output);
    return found.find() ? found.group(1) : before;
  }
}
