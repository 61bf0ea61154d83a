package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.RawText;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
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
 * Parses YAML as etcd's library does, where SnakeYAML differs: a byte order mark selects UTF-16,
 * tabs separate tokens, and only the first document counts.
 */
final class YamlDocument {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private YamlDocument() {}

  /** The root of the first document; empty if there is none. */
  static Optional<Node> parse(byte[] file) throws BadValueException {
    String text = decode(file);
    text = withoutTabs(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    try {
      Iterator<Node> documents = new Yaml(options).composeAll(new StringReader(text)).iterator();
      return documents.hasNext() ? Optional.of(documents.next()) : Optional.empty();
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 0 : e.getProblemMark().getLine() + 1;
      throw new BadValueException("line " + line + ": " + e.getProblem());
    } catch (YAMLException e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }

  private static String decode(byte[] file) throws BadValueException {
    int start = file.length < 2 ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(file).getShort());
    if (start == 0xfeff || start == 0xfffe) {
      try {
        return StandardCharsets.UTF_16.newDecoder().decode(ByteBuffer.wrap(file)).toString();
      } catch (CharacterCodingException e) {
        throw new BadValueException("it begins as UTF-16, but is not valid UTF-16");
      }
    }
    String text = RawText.of(file);
    List<String> lines = text.lines().toList();
    for (int at = 0; at < lines.size(); at++) {
      if (!RawText.isUtf8(lines.get(at)) || lines.get(at).indexOf('\0') >= 0) {
        throw new BadValueException(
            "line " + (at + 1) + ": not valid UTF-8; save the file with this encoding");
      }
    }
    return text;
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
