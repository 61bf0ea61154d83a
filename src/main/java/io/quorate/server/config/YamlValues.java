package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads nodes of YAML with the types of etcd's library: {@code 8e9} is a whole number, {@code y} is
 * true, and dates and times such as {@code 12:30} are strings.
 */
final class YamlValues {
  private static final Pattern TRUE = Pattern.compile("[yY]|[yY]es|YES|[tT]rue|TRUE|[oO]n|ON");
  private static final Pattern FALSE = Pattern.compile("[nN]|[nN]o|NO|[fF]alse|FALSE|[oO]ff|OFF");
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");

  private YamlValues() {}

  static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  /** The entries by their keys in lower case. The last value of a key counts. */
  static Map<String, Node> mapping(Node node) throws BadValueException {
    if (!(node instanceof MappingNode mapping)) {
      throw expected("a mapping", node);
    }
    Map<String, Node> entries = new LinkedHashMap<>();
    for (NodeTuple entry : mapping.getValue()) {
      if (entry.getKeyNode() instanceof ScalarNode key) {
        entries.put(key.getValue().toLowerCase(Locale.ROOT), entry.getValueNode());
      }
    }
    return entries;
  }

  static List<String> strings(Node node) throws BadValueException {
    if (!(node instanceof SequenceNode sequence)) {
      throw expected("a list of strings", node);
    }
    List<String> strings = new ArrayList<>();
    for (Node item : sequence.getValue()) {
      if (!(item instanceof ScalarNode scalar)) {
        throw expected("a string", item);
      }
      strings.add(isNull(scalar) ? "" : scalar.getValue());
    }
    return strings;
  }

  /** Refuses a scalar only if etcd and SnakeYAML agree that it is a number or a boolean. */
  static String string(Node node) throws BadValueException {
    Tag tag = node.getTag();
    boolean isNumber = (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) && number(node).isPresent();
    if (!(node instanceof ScalarNode scalar)
        || isNumber
        || tag.equals(Tag.BOOL)
        || tag.equals(Tag.BINARY)) {
      throw expected("a string", node);
    }
    return scalar.getValue();
  }

  static boolean bool(Node node) throws BadValueException {
    String text = unquoted(node, Tag.BOOL);
    if (!TRUE.matcher(text).matches() && !FALSE.matcher(text).matches()) {
      throw expected("true or false", node);
    }
    return TRUE.matcher(text).matches();
  }

  /**
   * A whole number, in decimal digits.
   *
   * @param what what a refusal calls it
   */
  static String whole(Node node, String what) throws BadValueException {
    return number(node)
        .map(BigDecimal::stripTrailingZeros)
        .filter(number -> number.scale() <= 0)
        .orElseThrow(() -> expected(what, node))
        .toPlainString();
  }

  private static Optional<BigDecimal> number(Node node) {
    String given = unquoted(node, Tag.INT);
    String text = given.startsWith("_") ? "" : given.replace("_", "");
    try {
      return Optional.of(
          new BigDecimal(
              text.startsWith("-") || text.startsWith("+")
                  ? Long.toString(GoNumbers.parse(text, GoNumbers.BASE_BY_PREFIX))
                  : Long.toUnsignedString(
                      GoNumbers.parseUnsigned(text, GoNumbers.BASE_BY_PREFIX))));
    } catch (NumberFormatException e) {
      boolean isFloat = FLOAT.matcher(text).matches() && Double.isFinite(Double.parseDouble(text));
      return isFloat ? Optional.of(BigDecimal.valueOf(Double.parseDouble(text))) : Optional.empty();
    }
  }

  /** The text of a scalar without quotes or with this tag; otherwise empty. */
  private static String unquoted(Node node, Tag tag) {
    return node instanceof ScalarNode scalar && (scalar.isPlain() || scalar.getTag().equals(tag))
        ? scalar.getValue()
        : "";
  }

  private static BadValueException expected(String what, Node node) {
    String other = node instanceof SequenceNode ? "a list" : "a mapping";
    String got = node instanceof ScalarNode scalar ? GoText.quote(scalar.getValue()) : other;
    return new BadValueException("expected " + what + ", got " + got);
  }
}
