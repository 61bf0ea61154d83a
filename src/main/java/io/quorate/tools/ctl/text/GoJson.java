package io.quorate.tools.ctl.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON as Go's {@code encoding/json} does for the messages of the API: fields have their
 * names in the protocol and are left out with the default value, bytes are in Base64, enums and
 * large numbers are numbers.
 */
public final class GoJson {
  private static final String ESCAPED = "\b\f\n\r\t\"\\";
  private static final String LETTERS = "bfnrt\"\\";

  /** How much text {@link #print} collects before it passes it on. */
  private static final int PART_CHARS = 64 << 10;

  private final StringBuilder text = new StringBuilder();
  private @Nullable Consumer<String> parts;
  private boolean needsComma;

  /** The JSON of one message. */
  public static String of(Message message) {
    return new GoJson().message(message).toString();
  }

  /**
   * Passes the JSON that {@code content} writes to {@code to} in parts, without holding it whole.
   */
  public static void print(Consumer<GoJson> content, Consumer<String> to) {
    GoJson json = new GoJson();
    json.parts = to;
    content.accept(json);
    to.accept(json.toString());
  }

  /** Begins an object or a list. */
  public GoJson begin(char bracket) {
    separate();
    text.append(bracket);
    needsComma = false;
    return this;
  }

  /** Ends an object or a list. */
  public GoJson end(char bracket) {
    text.append(bracket);
    needsComma = true;
    return this;
  }

  /** Writes a name, whose value must follow. */
  public GoJson name(String name) {
    separate();
    appendString(name);
    text.append(':');
    needsComma = false;
    return this;
  }

  /** Writes a string. */
  public GoJson string(String value) {
    separate();
    appendString(value);
    needsComma = true;
    return this;
  }

  /** Writes something that is JSON already: a number, a truth value or {@code null}. */
  public GoJson raw(String value) {
    separate();
    text.append(value);
    needsComma = true;
    return this;
  }

  /** Writes bytes. */
  public GoJson bytes(ByteString value) {
    return raw('"' + Base64.getEncoder().encodeToString(value.toByteArray()) + '"');
  }

  /** Writes a message as an object. */
  public GoJson message(Message message) {
    return begin('{').fields(message).end('}');
  }

  /** Writes the fields of a message into the present object. */
  public GoJson fields(Message message) {
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      name(field.getKey().getName());
      if (field.getKey().isRepeated()) {
        begin('[');
        ((List<?>) field.getValue()).forEach(value -> value(field.getKey(), value));
        end(']');
      } else {
        value(field.getKey(), field.getValue());
      }
    }
    return this;
  }

  private void value(FieldDescriptor field, Object value) {
    switch (field.getType()) {
      case MESSAGE -> message((Message) value);
      case STRING -> string((String) value);
      case BYTES -> bytes((ByteString) value);
      case ENUM -> raw(Integer.toString(((EnumValueDescriptor) value).getNumber()));
      case UINT64 -> raw(Long.toUnsignedString((Long) value));
      case UINT32 -> raw(Integer.toUnsignedString((Integer) value));
      default -> raw(value.toString());
    }
  }

  private void separate() {
    if (parts != null && text.length() >= PART_CHARS) {
      parts.accept(text.toString());
      text.setLength(0);
    }
    if (needsComma) {
      text.append(',');
    }
  }

  private void appendString(String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      int escape = ESCAPED.indexOf(c);
      if (escape >= 0) {
        text.append('\\').append(LETTERS.charAt(escape));
      } else if (c < ' ' || c == '<' || c == '>' || c == '&' || c == '\u2028' || c == '\u2029') {
        String hex = Integer.toHexString(c);
        text.append("\\u").append("0".repeat(4 - hex.length())).append(hex);
      } else {
        text.append(c);
      }
    }
    text.append('"');
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
