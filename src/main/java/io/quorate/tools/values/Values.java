package io.quorate.tools.values;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.base.GoText;
import io.quorate.base.RawText;
import io.quorate.storage.values.CompressedObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns any bytes into text for people. Never throws. Thread-safe. */
public final class Values {
  /** The most characters of a decoded value. */
  public static final int TEXT_CHARS_MAX = 8 * 1024 * 1024;

  /** The most bytes that are read. Of a larger value they are shown as text or hex. */
  static final int VALUE_BYTES_MAX = CompressedObject.OBJECT_BYTES_MAX;

  /** A value is text unless more of its characters than this are controls or not UTF-8. */
  private static final int BINARY_PERCENT_MAX = 10;

  private static final int HEX_LINE_BYTES = 16;

  private final Bytes bytes;
  private final boolean isWhole;
  private final String text;
  private final @Nullable Object json;

  private Values(Bytes value) {
    isWhole = value.size() <= VALUE_BYTES_MAX;
    bytes = isWhole ? value : value.slice(0, VALUE_BYTES_MAX);
    text = RawText.of(bytes.unsafeArray());
    Object tree = isWhole ? Json.read(text) : null;
    // A lone number or string reads better as text.
    json = tree instanceof Map || tree instanceof List ? tree : null;
  }

  /** Shows {@code value} in the format that it has. */
  public static Decoded decode(Bytes value) {
    return new Values(CompressedObject.unwrap(value)).asItIs();
  }

  /**
   * Shows {@code value} as {@code wanted} if that is possible, and otherwise in the format that it
   * has. Text and hex are always possible, and YAML also for JSON. As text, a value of printable
   * UTF-8, tabs and line feeds is unchanged: {@code text().equals(value.utf8())}.
   */
  public static Decoded decode(Bytes value, Format wanted) {
    boolean isRaw = wanted == Format.TEXT || wanted == Format.HEX;
    Values read = new Values(isRaw ? value : CompressedObject.unwrap(value));
    return switch (wanted) {
      case TEXT -> read.asText(Format.TEXT, "text");
      case HEX -> read.asHex();
      case YAML ->
          read.json == null ? read.asItIs() : read.asYaml(Format.YAML, "JSON as YAML", read.json);
      case JSON, KUBERNETES, ENCRYPTED -> read.asItIs();
    };
  }

  /**
   * Shows a key, or any other bytes, in one line. Backslashes and whatever does not print are
   * escaped as in Go, so different keys have different lines.
   */
  public static String line(Bytes key) {
    return GoText.escape(RawText.of(key.unsafeArray()), "\"");
  }

  private Decoded asItIs() {
    if (json != null) {
      Lines lines = new Lines();
      Json.indent(text, lines);
      return decoded(Format.JSON, "JSON", lines);
    }
    Encryption encrypted = isWhole ? Encryption.of(bytes).orElse(null) : null;
    if (encrypted != null) {
      String provider = encrypted.provider() + " " + encrypted.version();
      String key = encrypted.key();
      return asYaml(
          Format.ENCRYPTED,
          "encrypted by " + provider + " with " + GoText.escape(key, ""),
          Map.of("encrypted", Map.of("provider", provider, "key", key)));
    }
    KubernetesObject object = isWhole ? KubernetesObject.read(bytes) : null;
    if (object != null) {
      return asYaml(Format.KUBERNETES, "Kubernetes " + object.type(), object.fields());
    }
    if (isBinary()) {
      return asHex();
    }
    return Yaml.resembles(text) ? asText(Format.YAML, "YAML") : asText(Format.TEXT, "text");
  }

  private boolean isBinary() {
    long binary =
        text.codePoints()
            .filter(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)
            .filter(c -> c != '\t' && c != '\n' && c != '\r')
            .count();
    return binary * 100 > (long) text.length() * BINARY_PERCENT_MAX;
  }

  private Decoded asYaml(Format format, String description, Object tree) {
    Lines lines = new Lines();
    Yaml.write(tree, lines);
    return decoded(format, description, lines);
  }

  private Decoded asText(Format format, String description) {
    return decoded(format, description, new Lines().add(GoText.escape(text, "\t\n\"\\")));
  }

  private Decoded asHex() {
    HexFormat hex = HexFormat.ofDelimiter(" ");
    Lines lines = new Lines();
    for (int from = 0; from < bytes.size(); from += HEX_LINE_BYTES) {
      int to = Math.min(from + HEX_LINE_BYTES, bytes.size());
      StringBuilder line = new StringBuilder(hex.toHexDigits(from)).append("  ");
      hex.formatHex(line, bytes.unsafeArray(), from, to);
      line.append("   ".repeat(from + HEX_LINE_BYTES - to)).append("  |");
      for (int at = from; at < to; at++) {
        byte b = bytes.at(at);
        line.append(b >= ' ' && b < 0x7f ? (char) b : '.');
      }
      lines.next(0).add(line.append('|').toString());
    }
    return decoded(Format.HEX, "hex", lines);
  }

  private Decoded decoded(Format format, String description, Lines lines) {
    if (!isWhole) {
      lines.cut();
    }
    return new Decoded(format, description, lines.toString(), lines.isCut());
  }
}
