package io.quorate.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the relative links in Markdown files, and the paths of manual pages in all files. */
class LinksTest {
  /** The directories with sources. The files at the root are checked too. */
  private static final List<String> DIRECTORIES =
      List.of(".ci", "bench", "bin", "compat", "conf", "docs", "examples", "k8s", "src");

  private static final Pattern BUILT = Pattern.compile("/(target|node_modules|\\.gradle)/");
  private static final long FILE_BYTES_MAX = 1 << 20;

  private static final Pattern URL = Pattern.compile("(https?://|mailto:)[^\\s)]+");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern PAGE =
      Pattern.compile("\\b(docs/[\\w/-]+\\.(md|png|svg)(#[\\w-]+)?)");

  @Test
  void everyLinkResolves() throws IOException {
    Path root = Path.of(".");
    List<Path> files = files(root);
    assertThat(files).contains(root.resolve("README.md"), root.resolve("bin/quorate"));
    assertThat(brokenLinks(root, files)).isEmpty();
  }

  @Test
  void findsMissingFilesAndAnchors(@TempDir Path root) throws IOException {
    Path docs = Files.createDirectory(root.resolve("docs"));
    Files.writeString(docs.resolve("a.md"), "# Quorate's `own` flags\n```\n# comment\n```\n");
    Files.writeString(
        docs.resolve("b.md"),
        """
        # B
        [good](a.md#quorates-own-flags) [good](#b) [good](../run) [good](https://example.org/x)
        [bad](c.md) [bad](a.md#comment) [bad](#a)
        """);
    Files.writeString(root.resolve("run"), "# See %1$s/a.md and %1$s/OLD.md.\n".formatted("docs"));
    assertThat(brokenLinks(root, files(root)))
        .map(line -> line.substring(line.lastIndexOf(' ') + 1))
        .containsExactlyInAnyOrder("c.md", "a.md#comment", "#a", "docs" + "/OLD.md");
  }

  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> top = Files.list(root)) {
      top.forEach(files::add);
    }
    for (String directory : DIRECTORIES) {
      if (Files.isDirectory(root.resolve(directory))) {
        try (Stream<Path> below = Files.walk(root.resolve(directory))) {
          below.filter(path -> !isBuilt(root.relativize(path))).forEach(files::add);
        }
      }
    }
    files.removeIf(path -> !Files.isRegularFile(path) || path.toFile().length() > FILE_BYTES_MAX);
    return files;
  }

  private static boolean isBuilt(Path path) {
    return BUILT.matcher(path.toString()).find();
  }

  private static List<String> brokenLinks(Path root, List<Path> files) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files) {
      // Unlike Files.readString, this accepts binary files.
      String text = URL.matcher(new String(Files.readAllBytes(file), UTF_8)).replaceAll("");
      for (String page : matches(PAGE, text)) {
        if (!resolves(root.resolve("README.md"), page)) {
          broken.add(file + " names " + page);
        }
      }
      if (file.toString().endsWith(".md")) {
        for (String link : matches(LINK, withoutCode(text))) {
          if (!resolves(file, link)) {
            broken.add(file + " links to " + link);
          }
        }
      }
    }
    return broken;
  }

  private static boolean resolves(Path from, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  /** Returns the anchors that GitHub derives from the headings of a page. */
  private static List<String> anchors(Path page) throws IOException {
    return matches(HEADING, withoutCode(Files.readString(page))).stream()
        .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
        .map(heading -> heading.replace(' ', '-'))
        .toList();
  }

  private static String withoutCode(String markdown) {
    return CODE_BLOCK.matcher(markdown).replaceAll("");
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }
}
