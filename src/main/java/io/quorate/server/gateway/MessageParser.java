package io.quorate.server.gateway;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.FramedMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.async.ByteArrayFeeder;

/**
 * Parses a message in protobuf's JSON format into its wire format, in one pass without a tree: a
 * document of millions of tiny values needs no more memory than its size. Unknown fields are
 * skipped, as etcd's gateway does. Errors other than those of syntax have the texts of Go's {@code
 * protojson}.
 */
final class MessageParser {
  /** How deep messages may be nested: the limit of protobuf's own parser. */
  private static final int DEPTH_MAX = 100;

  /** The length of an escaped character. */
  private static final int ESCAPE_CHARS = 6;

  private final byte[] source;
  private final int start;
  private final int end;
  private final JsonParser json;

  private MessageParser(byte[] source, int start, int end) {
    this.source = source;
    this.start = start;
    this.end = end;
    this.json =
        JsonFormat.FACTORY.createParser(ObjectReadContext.empty(), source, start, end - start);
  }

  /**
   * The message in the document from {@code start} to {@code end}, whose end {@link
   * DocumentScanner} has found.
   *
   * @throws EtcdException INVALID_ARGUMENT if it is malformed or does not fit the type
   */
  static FramedMessage parse(MessageType type, byte[] source, int start, int end) {
    int first = start;
    while (source[first] <= ' ') {
      first++;
    }
    try {
      MessageParser parser = new MessageParser(source, first, end);
      parser.json.nextToken();
      byte[] message = parser.message(type, DEPTH_MAX);
      byte[] framed = new byte[FramedMessage.PREFIX_BYTES + message.length];
      System.arraycopy(message, 0, framed, FramedMessage.PREFIX_BYTES, message.length);
      return FramedMessage.ofEncoded(framed, framed.length);
    } catch (JacksonException e) {
      throw malformed(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Checks the syntax of the beginning of a document.
   *
   * @throws EtcdException INVALID_ARGUMENT if no document begins like this
   */
  static void checkBeginning(byte[] source) {
    try (JsonParser json =
        JsonFormat.FACTORY.createNonBlockingByteArrayParser(ObjectReadContext.empty())) {
      ((ByteArrayFeeder) json.nonBlockingInputFeeder()).feedInput(source, 0, source.length);
      while (json.nextToken() != JsonToken.NOT_AVAILABLE) {
        // Reading a token checks it.
      }
    } catch (JacksonException e) {
      throw malformed(e);
    }
  }

  /** Jackson's own message advises on settings of Jackson, and may quote a password. */
  private static EtcdException malformed(JacksonException cause) {
    TokenStreamLocation at = cause.getLocation();
    return DocumentScanner.malformed(
        at == null ? "syntax error" : "syntax error near byte " + (at.getByteOffset() + 1));
  }

  private byte[] message(MessageType type, int depth) throws IOException {
    if (depth == 0) {
      throw refusal("exceeded max recursion depth");
    }
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw unexpectedToken();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
    BitSet seen = new BitSet();
    BitSet seenOneofs = new BitSet();
    while (json.nextToken() != JsonToken.END_OBJECT) {
      MessageType.Field field = type.byName(json.currentName());
      if (field == null) {
        json.nextToken();
        json.skipChildren();
        continue;
      }
      if (seen.get(field.number())) {
        throw refusalHere("duplicate field " + token(position()));
      }
      seen.set(field.number());
      int name = position();
      if (json.nextToken() == JsonToken.VALUE_NULL) {
        continue;
      }
      if (field.isRepeated()) {
        list(field, out, depth);
      } else {
        checkOneof(field, seenOneofs, name);
        value(field, out, depth);
      }
    }
    out.flush();
    return bytes.toByteArray();
  }

  private void checkOneof(MessageType.Field field, BitSet seen, int name) {
    var oneof = field.descriptor().getContainingOneof();
    if (oneof == null) {
      return;
    }
    if (seen.get(oneof.getIndex())) {
      throw refusal(
          name,
          "error parsing " + token(name) + ", oneof " + oneof.getFullName() + " is already set");
    }
    seen.set(oneof.getIndex());
  }

  private void list(MessageType.Field field, CodedOutputStream out, int depth) throws IOException {
    if (json.currentToken() != JsonToken.START_ARRAY) {
      throw unexpectedToken();
    }
    while (json.nextToken() != JsonToken.END_ARRAY) {
      value(field, out, depth);
    }
  }

  private void value(MessageType.Field field, CodedOutputStream out, int depth) throws IOException {
    if (field.kind() == FieldDescriptor.Type.MESSAGE) {
      out.writeByteArray(field.number(), message(field.message(), depth - 1));
      return;
    }
    try {
      scalar(field, out);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw refusalHere(
          "invalid value for %s field %s: %s"
              .formatted(
                  field.descriptor().getType().name().toLowerCase(Locale.ROOT),
                  field.descriptor().getJsonName(),
                  token(position())));
    }
  }

  /** Throws an IllegalArgumentException or ArithmeticException if the token does not fit. */
  private void scalar(MessageType.Field field, CodedOutputStream out) throws IOException {
    int number = field.number();
    switch (field.kind()) {
      case INT64 -> out.writeInt64(number, integer().longValueExact());
      case UINT64 -> out.writeUInt64(number, unsigned(64).longValue());
      case INT32 -> out.writeInt32(number, integer().intValueExact());
      case UINT32 -> out.writeUInt32(number, unsigned(32).intValue());
      case BOOL -> {
        check(json.currentToken().isBoolean());
        out.writeBool(number, json.currentToken() == JsonToken.VALUE_TRUE);
      }
      case STRING -> {
        String text = string();
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
          throw unpairedSurrogate();
        }
        out.writeString(number, text);
      }
      case BYTES -> out.writeByteArray(number, Base64Text.decode(string()));
      case ENUM -> enumeration(field, out);
      default -> throw new IllegalStateException("no JSON for " + field.descriptor());
    }
  }

  private static void check(boolean fits) {
    if (!fits) {
      throw new IllegalArgumentException();
    }
  }

  private String string() {
    check(json.currentToken() == JsonToken.VALUE_STRING);
    return json.getString();
  }

  private BigInteger integer() {
    check(json.currentToken().isNumeric() || json.currentToken() == JsonToken.VALUE_STRING);
    return IntegerText.parse(json.getString());
  }

  private BigInteger unsigned(int bits) {
    BigInteger value = integer();
    check(value.signum() >= 0 && value.bitLength() <= bits);
    return value;
  }

  /** A name or a number. An unknown name is skipped like an unknown field. */
  private void enumeration(MessageType.Field field, CodedOutputStream out) throws IOException {
    if (json.currentToken().isNumeric()) {
      out.writeEnum(field.number(), integer().intValueExact());
      return;
    }
    EnumValueDescriptor known = field.descriptor().getEnumType().findValueByName(string());
    if (known != null) {
      out.writeEnum(field.number(), known.getNumber());
    }
  }

  // ---- errors

  /** Where the current token begins, from the beginning of the document. */
  private int position() {
    return (int) json.currentTokenLocation().getByteOffset();
  }

  /** The token at {@code position}, as the client wrote it. */
  private String token(int position) {
    int from = start + position;
    int to = from + 1;
    if (source[from] == '"') {
      while (source[to] != '"') {
        to += source[to] == '\\' ? 2 : 1;
      }
      to++;
    } else if ("{}[]".indexOf(source[from]) < 0) {
      while (to < end && ",]} \t\r\n".indexOf(source[to]) < 0) {
        to++;
      }
    }
    return new String(source, from, to - from, StandardCharsets.UTF_8);
  }

  private EtcdException unexpectedToken() {
    int position = position();
    return refusal("syntax error " + place(position) + ": unexpected token " + token(position));
  }

  /**
   * The refusal of the current token, a string with half of a surrogate pair. As etcd does, it
   * shows what follows instead of the other half.
   */
  private EtcdException unpairedSurrogate() {
    int at = start + position();
    while (at < end) {
      boolean isCode = source[at] == '\\' && source[at + 1] == 'u';
      if (!isCode) {
        at += source[at] == '\\' ? 2 : 1;
        continue;
      }
      char half = escaped(at);
      at += ESCAPE_CHARS;
      if (!Character.isSurrogate(half)) {
        continue;
      }
      if (at + ESCAPE_CHARS > end) {
        break;
      }
      boolean hasOther = source[at] == '\\' && source[at + 1] == 'u';
      if (!hasOther || !Character.isSurrogatePair(half, escaped(at))) {
        String next = new String(source, at, ESCAPE_CHARS, StandardCharsets.UTF_8);
        String quoted = next.replace("\\", "\\\\").replace("\"", "\\\"");
        return refusal(
            "syntax error "
                + place(position())
                + ": invalid escape code \""
                + quoted
                + "\" in string");
      }
      at += ESCAPE_CHARS;
    }
    return refusal("unexpected EOF");
  }

  /** The character of the escape sequence at {@code at}, such as <code>&#92;u00e9</code>. */
  private char escaped(int at) {
    String digits = new String(source, at + 2, ESCAPE_CHARS - 2, StandardCharsets.US_ASCII);
    return (char) Integer.parseInt(digits, 16);
  }

  private EtcdException refusalHere(String why) {
    return refusal(position(), why);
  }

  private EtcdException refusal(int position, String why) {
    return refusal(place(position) + ": " + why);
  }

  private static EtcdException refusal(String why) {
    return new EtcdException(Code.INVALID_ARGUMENT, "proto: " + why);
  }

  /** A position as line and column; a column is a character. */
  private String place(int position) {
    String before = new String(source, start, position, StandardCharsets.UTF_8);
    int lines = (int) before.chars().filter(c -> c == '\n').count();
    String line = before.substring(before.lastIndexOf('\n') + 1);
    return "(line " + (lines + 1) + ":" + (line.codePointCount(0, line.length()) + 1) + ")";
  }
}
