package io.quorate.server.load;

import static io.quorate.net.grpc.TestMessages.gzip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.quorate.server.load.Load.Format;
import io.quorate.server.load.Load.Transport;
import io.quorate.server.load.Load.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;

/** The bytes of one request in the body of a call. */
final class Encoding {
  private Encoding() {}

  static byte[] of(Message request, Wire wire) throws IOException {
    if (wire.format() == Format.JSON) {
      byte[] text = json(request).getBytes(UTF_8);
      return wire.transport() == Transport.WEB_SOCKET ? webSocketFrame(text) : text;
    }
    byte[] message = wire.gzip() ? gzip(request.toByteArray()) : request.toByteArray();
    ByteBuffer frame = ByteBuffer.allocate(5 + message.length);
    frame.put((byte) (wire.gzip() ? 1 : 0)).putInt(message.length).put(message);
    boolean isText = wire.format() == Format.GRPC_WEB_TEXT;
    return isText ? Base64.getEncoder().encode(frame.array()) : frame.array();
  }

  /** A text frame whose mask is zero. */
  private static byte[] webSocketFrame(byte[] text) {
    int lengthBytes = text.length < 126 ? 0 : text.length < 65_536 ? 2 : 8;
    ByteBuffer frame = ByteBuffer.allocate(6 + lengthBytes + text.length).put((byte) 0x81);
    switch (lengthBytes) {
      case 0 -> frame.put((byte) (0x80 | text.length));
      case 2 -> frame.put((byte) 0xfe).putShort((short) text.length);
      default -> frame.put((byte) 0xff).putLong(text.length);
    }
    return frame.putInt(0).put(text).array();
  }

  static String json(Object value) {
    if (value instanceof Message message) {
      StringJoiner object = new StringJoiner(",", "{", "}");
      message.getAllFields().forEach((f, v) -> object.add(json(f.getName()) + ":" + json(v)));
      for (var unknown : message.getUnknownFields().asMap().values()) {
        object.add("\"unknown\":" + json(unknown.getLengthDelimitedList()));
      }
      return object.toString();
    } else if (value instanceof List<?> list) {
      return list.stream().map(Encoding::json).collect(joining(",", "[", "]"));
    } else if (value instanceof ByteString bytes) {
      return json(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    } else if (value instanceof EnumValueDescriptor constant) {
      return Integer.toString(constant.getNumber());
    }
    return value instanceof String ? "\"" + value + "\"" : value.toString();
  }
}
