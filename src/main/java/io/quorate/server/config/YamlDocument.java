package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.platform.files.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.util.Iterator;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/**
 * Parses YAML as etcd's library does, where SnakeYAML differs: tabs separate tokens, and only the
 * first document counts.
 */
final class YamlDocument {
  private YamlDocument() {}

  /** The root of the first document; empty if there is none. */
  static Optional<Node> parse(byte[] file) throws BadValueException {
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    try {
      String text = withoutTabs(TextFiles.decode(file));
      Iterator<Node> documents = new Yaml(options).composeAll(new StringReader(text)).iterator();
      return documents.hasNext() ? Optional.of(documents.next()) : Optional.empty();
    } catch (IOException e) {
      throw new BadValueException("not valid UTF-8; save the file with this encoding");
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine() + 1;
      throw new BadValueException("line " + line + ": " + e.getProblem());
    } catch (YAMLException e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Replaces the tabs between tokens with spaces. Those within scalars stay, and so do those that
   * indent a block, which YAML forbids. A copy without any tab shows where the tokens are.
   */
  private static String withoutTabs(String text) {
    if (text.indexOf('\t') < 0) {
      return text;
    }
    int[] points = text.codePoints().toArray();
    Scanner tokens =
        new ScannerImpl(new StreamReader(text.replace('\t', ' ')), new LoaderOptions());
    int end = 0;
    int brackets = 0;
    try {
      while (tokens.checkToken()) {
        Token token = tokens.getToken();
        replaceTabs(points, end, token.getStartMark().getIndex(), brackets > 0);
        end = Math.max(end, token.getEndMark().getIndex());
        brackets +=
            switch (token.getTokenId()) {
              case FlowMappingStart, FlowSequenceStart -> 1;
              case FlowMappingEnd, FlowSequenceEnd -> -1;
              default -> 0;
            };
      }
    } catch (YAMLException e) {
      // The parser reports it, unless it lies behind the first document.
    }
    return new String(points, 0, points.length);
  }

  /** Replaces the tabs in the gap before a token, unless they indent it outside of brackets. */
  private static void replaceTabs(int[] points, int from, int to, boolean isInBrackets) {
    int lineStart = to;
    while (lineStart > from && points[lineStart - 1] != '\n') {
      lineStart--;
    }
    boolean isFirstOfLine = lineStart == 0 || points[lineStart - 1] == '\n';
    int end = isFirstOfLine && !isInBrackets && to < points.length ? lineStart : to;
    for (int at = from; at < end; at++) {
      points[at] = points[at] == '\t' ? ' ' : points[at];
    }
  }
}
