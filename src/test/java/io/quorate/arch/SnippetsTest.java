package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that all Java code in the documentation is part of a test, or of a tested example. */
class SnippetsTest {
  private static final Pattern SNIPPET = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  @Test
  void everySnippetIsPartOfATest() throws IOException {
    List<String> tests = new ArrayList<>(texts(Path.of("src/test/java"), ".java"));
    tests.addAll(texts(Path.of("examples"), ".java"));
    List<String> untested = new ArrayList<>();
    int seen = 0;
    for (Path page : pages()) {
      Matcher snippets = SNIPPET.matcher(Files.readString(page));
      while (snippets.find()) {
        seen++;
        String snippet = snippets.group(1);
        if (!isPartOf(tests, snippet)) {
          untested.add(page + ": no test has these lines:\n" + snippet);
        }
      }
    }
    assertThat(untested).isEmpty();
    assertThat(seen).isGreaterThan(5);
  }

  @Test
  void findsASnippetThatNoTestHas() {
    List<String> tests = List.of("class A {\n  int a;\n}\n");
    assertThat(isPartOf(tests, "  int a;\n}\n")).isTrue();
    assertThat(isPartOf(tests, "int a;\n\n}")).isTrue();
    assertThat(isPartOf(tests, "int b;\n}\n")).isFalse();
  }

  @Test
  void findsAnImportThatTheTestOfASnippetLacks() {
    List<String> tests = List.of("import a.B;\nclass A {\n  B b;\n}\n", "import c.B;\n");
    assertThat(isPartOf(tests, "import a.B;\n\nB b;\n")).isTrue();
    assertThat(isPartOf(tests, "import c.B;\n\nB b;\n")).isFalse();
  }

  /** One test has each import of the snippet, and all of its other lines in a row. */
  private static boolean isPartOf(List<String> tests, String snippet) {
    List<String> wanted = new ArrayList<>();
    snippet.lines().filter(line -> line.startsWith("import ")).forEach(l -> wanted.add(plain(l)));
    wanted.add(plain(snippet.replaceAll("(?m)^import .*$", "")));
    return tests.stream()
        .map(SnippetsTest::plain)
        .anyMatch(test -> wanted.stream().allMatch(test::contains));
  }

  /** Removes indentation and empty lines, which may differ between document and test. */
  private static String plain(String text) {
    StringBuilder plain = new StringBuilder("\n");
    text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .forEach(line -> plain.append(line).append('\n'));
    return plain.toString();
  }

  /** Without the README, whose program {@link ReadmeIT} compiles and runs. */
  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(Path.of("docs"))) {
      return docs.filter(page -> page.toString().endsWith(".md")).sorted().toList();
    }
  }

  private static List<String> texts(Path folder, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(path -> path.toString().endsWith(ending)).map(SnippetsTest::read).toList();
    }
  }

  private static String read(Path path) {
    try {
      return Files.readString(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
