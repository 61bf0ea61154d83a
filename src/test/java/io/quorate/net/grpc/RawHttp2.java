package io.quorate.net.grpc;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.quorate.base.WaitLimit;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** An HTTP/2 client that sends hand-written frames. It acts on one stream at a time. */
public final class RawHttp2 implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int CONTINUATION = 9;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int FRAME_HEAD_BYTES = 9;
  private static final int FRAME_BYTES_MAX = 16_384;

  /** What a client sends first. */
  public static final byte[] PREFACE =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** A response: its headers and trailers in one map, its data, and the frame that ended it. */
  static final class Response {
    final Map<String, String> headers = new LinkedHashMap<>();
    final ByteArrayOutputStream data = new ByteArrayOutputStream();
    String end = "";

    private void end(String how) {
      end = end.isEmpty() ? how : end;
    }

    String get(String name) {
      return headers.getOrDefault(name, "");
    }

    @Override
    public String toString() {
      return headers + " and " + data.size() + " bytes, then " + end;
    }
  }

  private final Map<Integer, Integer> settings = new HashMap<>();
  private int pings;
  private String goAwayText = "";
  private int stream = 1;
  private final Map<Integer, Response> responses = new HashMap<>();
  private final Socket socket;
  private final OutputStream out;
  private final DataInputStream in;
  private final DefaultHttp2HeadersDecoder hpack = new DefaultHttp2HeadersDecoder(false);

  /** A connection with default settings. */
  public RawHttp2(int port) throws IOException {
    this(port, new byte[0]);
  }

  /**
   * A connection with an initial flow control window of 0, so that the server cannot send any data.
   */
  public static RawHttp2 ofNoWindow(int port) throws IOException {
    return new RawHttp2(port, new byte[] {0, 4, 0, 0, 0, 0});
  }

  RawHttp2(int port, byte[] settings) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    out = socket.getOutputStream();
    in = new DataInputStream(socket.getInputStream());
    out.write(PREFACE);
    frame(SETTINGS, 0, 0, settings);
  }

  /** Switches to the next stream. */
  public RawHttp2 next() {
    return on(stream + 2);
  }

  /** Switches to {@code next}, which may be open already. */
  RawHttp2 on(int next) {
    stream = next;
    return this;
  }

  /**
   * Sends the headers of a gRPC call. {@code more} has names and values in turn: they add or
   * replace headers, and an empty value removes one.
   */
  public RawHttp2 headers(boolean end, String path, String... more) throws IOException {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(":method", "POST");
    headers.put(":scheme", "http");
    headers.put(":path", path);
    headers.put(":authority", "localhost");
    headers.put("content-type", "application/grpc");
    headers.put("te", "trailers");
    for (int i = 0; i < more.length; i += 2) {
      headers.put(more[i], more[i + 1]);
    }
    return block(end, headerBlock(headers));
  }

  /** The block of a HEADERS frame; without headers that have no value. */
  public static byte[] headerBlock(Map<String, String> headers) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    headers.forEach((name, value) -> {
      if (!value.isEmpty()) {
        // A literal without indexing and without Huffman coding.
        block.write(0);
        literal(block, name);
        literal(block, value);
      }
    });
    return block.toByteArray();
  }

  private RawHttp2 block(boolean end, byte[] block) throws IOException {
    int type = HEADERS;
    int at = 0;
    do {
      int next = Math.min(block.length, at + FRAME_BYTES_MAX);
      int flags = next == block.length ? END_HEADERS : 0;
      flags |= type == HEADERS && end ? END_STREAM : 0;
      frame(type, flags, stream, Arrays.copyOfRange(block, at, next));
      type = CONTINUATION;
      at = next;
    } while (at < block.length);
    return this;
  }

  private static void literal(ByteArrayOutputStream block, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    // An integer with a prefix of seven bits (RFC 7541, section 5.1).
    int rest = bytes.length - 127;
    block.write(Math.min(bytes.length, 127));
    while (rest >= 0) {
      block.write(rest >= 128 ? rest % 128 + 128 : rest);
      rest = rest >= 128 ? rest / 128 : -1;
    }
    block.write(bytes, 0, bytes.length);
  }

  public RawHttp2 data(boolean end, byte... bytes) throws IOException {
    frame(DATA, end ? END_STREAM : 0, stream, bytes);
    return this;
  }

  public RawHttp2 reset() throws IOException {
    frame(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
    return this;
  }

  /** Sends any frame on the current stream. */
  RawHttp2 frame(int type, int flags, byte... payload) throws IOException {
    frame(type, flags, stream, payload);
    return this;
  }

  /** Sends a ping. */
  public void ping() throws IOException {
    frame(PING, 0, 0, new byte[8]);
  }

  /** Reads until the server has sent its setting {@code id}. */
  public int setting(int id) throws IOException, Http2Exception {
    while (!settings.containsKey(id)) {
      readFrame();
    }
    return settings.get(id);
  }

  /** Whether the server has sent its setting {@code id} in what was read so far. */
  boolean hasSetting(int id) {
    return settings.containsKey(id);
  }

  /** Reads until the server has sent {@code count} pings, and answers them. */
  public void answerPings(int count) throws IOException, Http2Exception {
    while (pings < count) {
      int before = pings;
      readFrame();
      if (pings > before) {
        frame(PING, 1, 0, new byte[8]);
      }
    }
  }

  /** Reads until the server closes the connection; returns the text of its GOAWAY, if any. */
  public String awaitClose() throws IOException, Http2Exception {
    try {
      while (true) {
        readFrame();
      }
    } catch (EOFException | SocketException e) {
      return goAwayText;
    }
  }

  private void frame(int type, int flags, int streamId, byte[] payload) throws IOException {
    out.write(encode(type, flags, streamId, payload));
  }

  /** A frame as it is sent. */
  public static byte[] encode(int type, int flags, int streamId, byte... payload) {
    ByteBuffer frame = ByteBuffer.allocate(FRAME_HEAD_BYTES + payload.length);
    frame.put((byte) (payload.length >>> 16)).putShort((short) payload.length);
    frame.put((byte) type).put((byte) flags).putInt(streamId).put(payload);
    return frame.array();
  }

  /** Reads until the stream or the connection ends. */
  Response response() throws IOException, Http2Exception {
    Response response = responses.computeIfAbsent(stream, id -> new Response());
    while (response.end.isEmpty()) {
      readFrame();
    }
    return response;
  }

  /** How many of the responses that were read so far have the gRPC message {@code text}. */
  long count(String text) {
    return responses.values().stream().filter(it -> it.get("grpc-message").equals(text)).count();
  }

  /** Reads until the stream ends; returns its gRPC status. */
  public String status() throws IOException, Http2Exception {
    return response().get("grpc-status");
  }

  /** Reads until the stream has got {@code bytes} of data in all, or has ended. */
  Response data(int bytes) throws IOException, Http2Exception {
    Response response = responses.computeIfAbsent(stream, id -> new Response());
    while (response.end.isEmpty() && response.data.size() < bytes) {
      readFrame();
    }
    return response;
  }

  private void readFrame() throws IOException, Http2Exception {
    int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
    int type = in.readUnsignedByte();
    int flags = in.readUnsignedByte();
    int id = in.readInt();
    byte[] payload = in.readNBytes(length);
    Response response = responses.computeIfAbsent(id, other -> new Response());
    switch (type) {
      case HEADERS -> {
        Http2Headers headers = hpack.decodeHeaders(id, Unpooled.wrappedBuffer(payload));
        headers.forEach(e -> response.headers.put(e.getKey().toString(), e.getValue().toString()));
      }
      case DATA -> response.data.writeBytes(payload);
      case RST_STREAM -> response.end("reset " + payload[3]);
      case SETTINGS -> {
        for (ByteBuffer left = ByteBuffer.wrap(payload); left.hasRemaining(); ) {
          settings.put((int) left.getShort(), left.getInt());
        }
      }
      case PING -> pings += 1 - (flags & 1);
      case GOAWAY -> {
        goAwayText = new String(payload, 8, length - 8, StandardCharsets.US_ASCII);
        String last = "goaway " + ByteBuffer.wrap(payload).getInt();
        responses.values().forEach(each -> each.end(last));
      }
      default -> {}
    }
    if ((type == HEADERS || type == DATA) && (flags & END_STREAM) != 0) {
      response.end("end");
    }
  }

  /** A gRPC message with its prefix. */
  public static byte[] grpc(int flag, byte... message) {
    byte[] frame = new byte[FramedMessage.PREFIX_BYTES + message.length];
    frame[0] = (byte) flag;
    frame[3] = (byte) (message.length >>> 8);
    frame[4] = (byte) message.length;
    System.arraycopy(message, 0, frame, FramedMessage.PREFIX_BYTES, message.length);
    return frame;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
