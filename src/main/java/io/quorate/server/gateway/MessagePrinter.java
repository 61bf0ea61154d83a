package io.quorate.server.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.BodyPart;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * Prints a message in protobuf's JSON format from its wire format, field by field without an object
 * for it. What the wire leaves out, the JSON leaves out: defaults. A large message is printed step
 * by step, while its text is sent. The messages are those of our own services, which write the
 * values of a repeated field one after the other. Not thread-safe.
 */
final class MessagePrinter {
  /** A message that is open, and the list that is open in it. */
  private static final class Level {
    private final MessageType type;
    // The end of the message around it.
    private final int outerLimit;
    private MessageType.@Nullable Field list;

    private Level(MessageType type, int outerLimit) {
      this.type = type;
      this.outerLimit = outerLimit;
    }
  }

  /** Longer values are printed in slices. A multiple of 3, so that only the last one is padded. */
  static final int SLICE_BYTES = 12 * 1024;

  private final ByteArrayOutputStream text = new ByteArrayOutputStream(256);
  private final JsonGenerator json =
      JsonFormat.FACTORY.createGenerator(ObjectWriteContext.empty(), text);
  private final ArrayDeque<Level> levels = new ArrayDeque<>();
  private boolean isLine;
  // What is left of a long value.
  private @Nullable ByteBuffer unprinted;

  private MessagePrinter() {}

  /** A printer that has begun with a message of {@code type}. */
  static MessagePrinter begin(MessageType type) {
    MessagePrinter printer = new MessagePrinter();
    printer.open(type, 0);
    return printer;
  }

  /** The document of a message: {@code length} bytes from {@code offset}. */
  static BodyPart message(MessageType type, byte[] array, int offset, int length) {
    MessagePrinter printer = begin(type);
    printer.print(input(array, offset, length), Integer.MAX_VALUE);
    return printer.end();
  }

  /** A printer that has begun with the line of a message in a stream. */
  static MessagePrinter beginResult(MessageType type) {
    MessagePrinter printer = new MessagePrinter();
    printer.isLine = true;
    printer.json.writeStartObject();
    printer.json.writeName("result");
    printer.open(type, 0);
    return printer;
  }

  /** The document of a refusal. */
  static BodyPart status(GrpcStatus status) {
    MessagePrinter printer = new MessagePrinter();
    printer.writeStatus(status);
    printer.json.close();
    return printer.take();
  }

  /** The last line of a stream that was refused. */
  static BodyPart error(GrpcStatus status) {
    MessagePrinter printer = new MessagePrinter();
    printer.json.writeStartObject();
    printer.json.writeName("error");
    printer.writeStatus(status);
    printer.endLine();
    return printer.take();
  }

  private void writeStatus(GrpcStatus status) {
    json.writeStartObject();
    json.writeNumberProperty("code", status.code().number());
    json.writeStringProperty("message", status.text());
    json.writeEndObject();
  }

  private void endLine() {
    json.writeEndObject();
    json.writeRaw('\n');
    json.close();
  }

  /** Reads {@code length} bytes from {@code offset}, without copies. */
  static CodedInputStream input(byte[] array, int offset, int length) {
    CodedInputStream in = CodedInputStream.newInstance(array, offset, length);
    in.enableAliasing(true);
    return in;
  }

  /** The text since the last call. */
  BodyPart take() {
    byte[] part = text.toByteArray();
    text.reset();
    return FramedMessage.raw(part);
  }

  /** Ends the message; returns the rest of its text. */
  BodyPart end() {
    close();
    if (isLine) {
      endLine();
    } else {
      json.close();
    }
    return take();
  }

  /**
   * Prints the fields in {@code in}, which are whole, until there are about {@code textBytesMax} of
   * text. Returns whether it has printed all.
   */
  boolean print(CodedInputStream in, int textBytesMax) {
    try {
      while (text.size() < textBytesMax) {
        if (unprinted != null) {
          printSlice(unprinted);
          continue;
        }
        int tag = in.readTag();
        if (tag != 0) {
          field(in, WireFormat.getTagFieldNumber(tag));
        } else if (levels.size() > 1) {
          in.popLimit(close());
        } else {
          json.flush();
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void open(MessageType type, int outerLimit) {
    json.writeStartObject();
    levels.addLast(new Level(type, outerLimit));
  }

  /** Closes the innermost message; returns the end of the one around it. */
  private int close() {
    Level closed = levels.removeLast();
    if (closed.list != null) {
      json.writeEndArray();
    }
    json.writeEndObject();
    return closed.outerLimit;
  }

  private void field(CodedInputStream in, int number) throws IOException {
    Level level = levels.getLast();
    MessageType.Field field = level.type.byNumber(number);
    if (!field.equals(level.list)) {
      if (level.list != null) {
        json.writeEndArray();
      }
      json.writeName(field.name());
      level.list = field.isRepeated() ? field : null;
      if (field.isRepeated()) {
        json.writeStartArray();
      }
    }
    value(field, in);
  }

  private void value(MessageType.Field field, CodedInputStream in) throws IOException {
    switch (field.kind()) {
      // JavaScript has no integers of 64 bits.
      case INT64 -> json.writeString(Long.toString(in.readInt64()));
      case UINT64 -> json.writeString(Long.toUnsignedString(in.readUInt64()));
      case INT32 -> json.writeNumber(in.readInt32());
      case UINT32 -> json.writeNumber(Integer.toUnsignedLong(in.readUInt32()));
      case BOOL -> json.writeBoolean(in.readBool());
      case STRING -> json.writeString(in.readStringRequireUtf8());
      case BYTES -> bytes(in.readByteBuffer());
      case ENUM -> {
        int number = in.readEnum();
        EnumValueDescriptor known = field.descriptor().getEnumType().findValueByNumber(number);
        if (known == null) {
          json.writeNumber(number);
        } else {
          json.writeString(known.getName());
        }
      }
      case MESSAGE -> open(field.message(), in.pushLimit(in.readRawVarint32()));
      default -> throw new IllegalStateException("no JSON for " + field.descriptor());
    }
  }

  private void bytes(ByteBuffer value) {
    if (value.remaining() > SLICE_BYTES) {
      json.writeRawValue("\"");
      json.flush();
      unprinted = value;
    } else {
      json.writeBinary(
          Base64Variants.getDefaultVariant(),
          value.array(),
          value.arrayOffset() + value.position(),
          value.remaining());
    }
  }

  private void printSlice(ByteBuffer value) {
    byte[] slice = new byte[Math.min(SLICE_BYTES, value.remaining())];
    value.get(slice);
    text.writeBytes(Base64.getEncoder().encode(slice));
    if (!value.hasRemaining()) {
      text.write('"');
      unprinted = null;
    }
  }
}
