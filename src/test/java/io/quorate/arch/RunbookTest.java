package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the manual explains every alert, and every warning and error of a member. */
class RunbookTest {
  private static final Path SOURCES = Path.of("src/main/java/io/quorate");
  private static final Path MESSAGES = Path.of("docs/operate/log-messages.md");
  private static final Path RUNBOOK = Path.of("docs/operate/runbook.md");
  private static final Path ALERTS = Path.of("k8s/chart/files/alerts.yml");

  /** The folders that are no part of a member. */
  private static final Set<String> ELSEWHERE =
      Set.of("client", "embedded", "junit", "chaos", "tools");

  /** The lines that are written without a logger, by the file that has their text. */
  private static final Map<String, List<String>> WITHOUT_LOGGER =
      Map.of(
          "Serve.java",
          List.of("failed to verify flags", "failed to start", "stopped by a failure"),
          "LogQueue.java",
          List.of("log lines were dropped because the output is too slow"));

  /** The messages that contain a value, as they do in etcd. */
  private static final Set<String> OF_ETCD = Set.of("ignoring {} auto TLS since certs given");

  /** A call that logs a warning or an error, up to its message. */
  private static final Pattern CALL =
      Pattern.compile(
          "(?s)\\.at(?:Warn|Error|Level)\\(.*?\\.log\\("
              + "|\\.(?:warn|warning)\\(|(?i:log|logger|log\\(\\))\\s*\\.error\\(");

  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"");
  private static final Pattern CONSTANT = Pattern.compile("(?:\\s*" + LITERAL + "\\s*\\+?)++[,)]");
  private static final String COMPUTED = "{}";

  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(.+?)` \\| \\S");
  private static final Pattern ALERT = Pattern.compile("(?m)^[ -]*alert: *(\\w+)");
  private static final Pattern SECTION = Pattern.compile("(?m)^## (Quorate\\w+)$");

  @Test
  void theManualListsExactlyTheWarningsAndErrorsOfAMember() throws IOException {
    List<String> listed = matches(ROW, Files.readString(MESSAGES));
    Set<String> written = new HashSet<>();
    List<String> todo = new ArrayList<>();
    for (Path file : sources()) {
      String name = file.getFileName().toString();
      for (String message : messages(name, Files.readString(file))) {
        written.add(message);
        if (message.contains(COMPUTED) && !OF_ETCD.contains(message)) {
          todo.add(
              "In %s, give log() a string literal, and addKeyValue() the values of \"%s\""
                  .formatted(file, message));
        } else if (!listed.contains(message)) {
          todo.add(
              "For %s, add to a table of %s: | `%s` | What it means. What to do. |"
                  .formatted(name, MESSAGES, message));
        }
      }
    }
    listed.stream()
        .filter(message -> !written.contains(message))
        .forEach(message -> todo.add("From %s, remove the row `%s`".formatted(MESSAGES, message)));
    assertThat(todo).withFailMessage(() -> String.join("\n", todo)).isEmpty();
    assertThat(listed).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void everyAlertHasASection() throws IOException {
    assertThat(matches(SECTION, Files.readString(RUNBOOK)))
        .as("%s needs one heading \"## Name\" for each alert of %s", RUNBOOK, ALERTS)
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .hasSameElementsAs(matches(ALERT, Files.readString(ALERTS)));
  }

  @Test
  void findsEveryWayToLog() {
    String source =
        """
        LOG.warn("a", e);
        LOG.error("b; "
            + "\\"c\\"");
        getContext().getLog()
            .error("d: {}", e);
        describe(LOG.atError(), entry).addKeyValue("key", f("x")).log("e");
        LOG.atLevel(level).log(
            "f");
        LOG.atWarn().log("g" + value);
        log.warning(message);
        LOG.atInfo().log("no");
        HttpReplies.error("no");
        """;
    assertThat(messages("Any.java", source))
        .containsExactly("a", "b; \"c\"", "d: {}", "e", "f", COMPUTED, COMPUTED);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> !ELSEWHERE.contains(SOURCES.relativize(file).getName(0).toString()))
          .sorted()
          .toList();
    }
  }

  /** The warnings and errors in a file; {@link #COMPUTED} for a message that is no literal. */
  private static List<String> messages(String file, String source) {
    List<String> messages = new ArrayList<>(WITHOUT_LOGGER.getOrDefault(file, List.of()));
    messages.removeIf(message -> !source.contains('"' + message + '"'));
    for (MatchResult call : CALL.matcher(source).results().toList()) {
      Matcher constant = CONSTANT.matcher(source).region(call.end(), source.length());
      messages.add(
          constant.lookingAt()
              ? String.join("", matches(LITERAL, constant.group())).replaceAll("\\\\(.)", "$1")
              : COMPUTED);
    }
    return messages;
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }
}
