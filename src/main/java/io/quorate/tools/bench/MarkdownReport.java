package io.quorate.tools.bench;

import java.util.stream.Collectors;

/** The results in Markdown, as in {@code docs/reference/performance.md}. */
final class MarkdownReport {
  private MarkdownReport() {}

  static String of(Results results) {
    String facts =
        results.facts().stream()
            .map(each -> "- " + each.name() + ": " + each.value() + "\n")
            .collect(Collectors.joining());
    String failures =
        results.failures().stream().map(each -> "\n" + each + "\n").collect(Collectors.joining());
    String cases = results.rows().isEmpty() ? "" : "\n" + FigureTable.ofCases(results).toMarkdown();
    return facts + cases + failures + "\n" + FigureTable.ofTotals(results).toMarkdown();
  }
}
