package io.quorate.tools.values;

import io.quorate.base.Bytes;
import io.quorate.base.RawText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The scalars of {@link KubernetesTypes}: what JSON writes in another way than as fields. */
final class KubernetesScalars {
  private static final DateTimeFormatter SECONDS = utc("uuuu-MM-dd'T'HH:mm:ss'Z'");
  private static final DateTimeFormatter MICROS = utc("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'");

  /** The end of the year 9999. */
  private static final long EPOCH_SECONDS_MAX = 253_402_300_799L;

  private KubernetesScalars() {}

  /** The tree of a {@link WireField#value}; null if it is not of this type. */
  static @Nullable Object read(String type, Object value) {
    return switch (type) {
      case "int" -> value instanceof Long number ? new Literal(number.toString()) : null;
      case "bool" -> value instanceof Long bit ? new Literal(Boolean.toString(bit != 0)) : null;
      case "string" -> string(value);
      case "bytes" -> value instanceof Bytes bytes ? base64(bytes) : null;
      default -> {
        List<WireField> fields = WireField.of(value);
        yield fields == null ? null : wrapped(type, fields);
      }
    };
  }

  static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.unsafeArray());
  }

  static @Nullable String string(Object value) {
    return value instanceof Bytes bytes ? RawText.of(bytes.unsafeArray()) : null;
  }

  /** The scalars that are messages in protobuf. */
  private static @Nullable Object wrapped(String type, List<WireField> fields) {
    return switch (type) {
      case "time" -> time(fields, SECONDS);
      case "microtime" -> time(fields, MICROS);
      case "quantity" -> string(WireField.last(fields, 1, Bytes.EMPTY));
      case "intorstring" ->
          WireField.last(fields, 1, 0L).equals(0L)
              ? read("int", WireField.last(fields, 2, 0L))
              : string(WireField.last(fields, 3, Bytes.EMPTY));
      case "json" -> json(WireField.last(fields, 1, Bytes.EMPTY));
      case "strings" -> strings(fields);
      default -> throw new IllegalStateException("the table has the unknown type " + type);
    };
  }

  private static @Nullable Object time(List<WireField> fields, DateTimeFormatter format) {
    if (fields.isEmpty()) {
      return Literal.NULL;
    }
    return WireField.last(fields, 1, 0L) instanceof Long seconds
            && WireField.last(fields, 2, 0L) instanceof Long nanos
            && seconds >= -EPOCH_SECONDS_MAX
            && seconds <= EPOCH_SECONDS_MAX
        ? format.format(Instant.ofEpochSecond(seconds, nanos))
        : null;
  }

  private static @Nullable Object json(Object value) {
    String text = string(value);
    return text == null ? null : text.isEmpty() ? Literal.NULL : Json.read(text);
  }

  private static @Nullable Object strings(List<WireField> fields) {
    List<String> strings = new ArrayList<>();
    for (WireField field : fields) {
      String string = string(field.value());
      if (string == null) {
        return null;
      }
      strings.add(string);
    }
    return strings;
  }

  private static DateTimeFormatter utc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
  }
}
