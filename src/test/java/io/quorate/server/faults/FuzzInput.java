package io.quorate.server.faults;

import io.quorate.base.SeededRandom;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.testkit.GrpcMethods;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a broken client sends over one connection: correct requests with a few wrong bytes, in
 * pieces of any size. The seed alone determines it. No request can delete keys, or change members
 * and users, even if a byte of it is wrong.
 *
 * @param pieces what it sends, in order
 * @param end how it leaves
 */
record FuzzInput(List<byte[]> pieces, End end) {
  /** The protocols of a port. */
  enum Port {
    /** gRPC over HTTP/2, JSON over HTTP/1.1 and web sockets. */
    CLIENT,
    /** Quorate's own protocol, and HTTP. */
    PEER
  }

  /** The ways to leave. */
  enum End {
    /** Closes the connection. */
    CLOSE,
    /** Resets the connection. */
    RESET,
    /** Sends nothing more, and reads until the server closes the connection. */
    HALF_CLOSE
  }

  private static final List<String> CALLS =
      List.of(
          "Range key: \"fuzz\" range_end: \"fuzz9\" limit: 5 sort_order: DESCEND",
          "RangeStream key: \"fuzz\" range_end: \"fuzz9\"",
          "Put key: \"fuzz1\" value: \"value\" prev_kv: true",
          "Txn compare { key: \"fuzz1\" version: 1 } success { request_put { key: \"fuzz2\" } }",
          "Watch create_request { key: \"fuzz\" range_end: \"fuzz9\" start_revision: 1 }",
          "LeaseKeepAlive ID: 7",
          "LeaseTimeToLive ID: 7 keys: true",
          "Status",
          "HashKV revision: 1",
          "MemberList",
          "Authenticate name: \"n\" password: \"p\"",
          "HealthCheck service: \"\"");

  private static final List<String> DOCUMENTS =
      List.of(
          "POST /v3/kv/range {\"key\":\"ZnV6eg==\",\"range_end\":\"AA==\",\"limit\":\"3\"}",
          "POST /v3/kv/put {\"key\":\"ZnV6ejE=\",\"value\":\"dg==\",\"prev_kv\":true}",
          "POST /v3/kv/txn {\"success\":[{\"requestPut\":{\"key\":\"ZnV6ejI=\"}}]}",
          "POST /v3/watch {\"create_request\":{\"key\":\"ZnV6eg==\",\"filters\":[0,\"NODELETE\"]}}",
          "POST /v3/lease/keepalive {\"ID\":7}{\"ID\":\"7\"}",
          "POST /v3/maintenance/status {}",
          "POST /v3/auth/authenticate {\"name\":\"\\u00e9\\ud83d\",\"password\":1e999}",
          "GET /metrics ",
          "GET /health?serializable=true ",
          "OPTIONS /version ",
          "PUT /v2/keys/x value=1");

  private static final int CHANGES_MAX = 5;
  private static final int INSERTED_BYTES_MAX = 40;
  private static final int NOISE_BYTES_MAX = 2000;
  private static final int NESTING_MAX = 20_000;
  private static final int FRAME_TYPES = 12;

  /** The input of {@code seed}. */
  static FuzzInput of(Port port, long seed) {
    SeededRandom random = new SeededRandom(seed);
    byte[] bytes =
        switch (random.nextInt(port == Port.PEER ? 8 : 5)) {
          case 0 -> noise(random, NOISE_BYTES_MAX);
          case 1 -> http1(random);
          case 2 -> webSocket(random);
          case 3, 4 -> http2(random);
          default -> peer(random);
        };
    for (int i = random.nextInt(CHANGES_MAX); i > 0; i--) {
      bytes = changed(random, bytes);
    }
    End end = End.values()[random.nextInt(End.values().length)];
    return new FuzzInput(pieces(random, bytes), end);
  }

  private static <T> T one(SeededRandom random, List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static byte[] noise(SeededRandom random, int bytesMax) {
    byte[] noise = new byte[random.nextInt(bytesMax)];
    for (int i = 0; i < noise.length; i++) {
      noise[i] = (byte) random.nextLong();
    }
    return noise;
  }

  private static byte[] http1(SeededRandom random) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int i = random.nextInt(3); i >= 0; i--) {
      String[] words = one(random, DOCUMENTS).split(" ", 3);
      String body = random.chance(50) ? "[".repeat(random.nextInt(NESTING_MAX)) : words[2];
      boolean isChunked = random.chance(300);
      int length = random.chance(100) ? random.nextInt(1 << 30) : body.length();
      String request =
          "%s %s HTTP/1.1\r\nHost: localhost\r\nX-Pad: %s\r\n%s\r\n\r\n%s"
              .formatted(
                  words[0],
                  words[1],
                  "x".repeat(random.nextInt(100)),
                  isChunked ? "Transfer-Encoding: chunked" : "Content-Length: " + length,
                  isChunked ? Integer.toHexString(length) + "\r\n" + body + "\r\n0\r\n\r\n" : body);
      out.writeBytes(request.getBytes(StandardCharsets.UTF_8));
    }
    return out.toByteArray();
  }

  private static byte[] webSocket(SeededRandom random) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(
        ("GET /v3/watch HTTP/1.1\r\n"
                + "Host: localhost\r\n"
                + "Upgrade: websocket\r\n"
                + "Connection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                + "Sec-WebSocket-Version: 13\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII));
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] text =
          "{\"create_request\":{\"key\":\"ZnV6eg==\"}}".getBytes(StandardCharsets.US_ASCII);
      // The mask is zero; the opcode is mostly that of a text.
      int opcode = random.chance(800) ? 0x81 : (int) random.nextLong();
      out.writeBytes(new byte[] {(byte) opcode, (byte) (0x80 | text.length), 0, 0, 0, 0});
      out.writeBytes(text);
    }
    return out.toByteArray();
  }

  private static byte[] http2(SeededRandom random) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(RawHttp2.PREFACE);
    out.writeBytes(RawHttp2.encode(4, 0, 0));
    for (int stream = 1; stream < 2 + random.nextInt(8); stream += 2) {
      String[] call = one(random, CALLS).split(" ", 2);
      Map<String, String> headers = new LinkedHashMap<>();
      headers.put(":method", "POST");
      headers.put(":scheme", "http");
      headers.put(":path", GrpcMethods.path(call[0]));
      headers.put("content-type", "application/grpc");
      headers.put("grpc-timeout", random.chance(300) ? random.nextInt(100) + "m" : "");
      headers.put("token", random.chance(100) ? "x.".repeat(random.nextInt(5000)) : "");
      out.writeBytes(
          RawHttp2.encode(1, random.chance(950) ? 4 : 0, stream, RawHttp2.headerBlock(headers)));
      byte[] request = GrpcMethods.request(call[0], call.length > 1 ? call[1] : "").toByteArray();
      out.writeBytes(
          RawHttp2.encode(0, random.nextInt(2), stream, RawHttp2.grpc(random.nextInt(2), request)));
      if (random.chance(400)) {
        out.writeBytes(
            RawHttp2.encode(
                random.nextInt(FRAME_TYPES),
                random.nextInt(64),
                random.nextInt(8),
                noise(random, INSERTED_BYTES_MAX)));
      }
    }
    return out.toByteArray();
  }

  /** The preface of a process that is no member, or of a member that nobody knows; requests. */
  private static byte[] peer(SeededRandom random) {
    boolean isMember = random.chance(300);
    ByteBuffer preface = ByteBuffer.allocate(30).put("QRLK".getBytes(StandardCharsets.US_ASCII));
    preface.put((byte) 1).put((byte) (isMember ? 1 + random.nextInt(3) : 3));
    for (int i = 0; i < 3; i++) {
      preface.putLong(isMember ? random.nextLong() : 0);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(frame(preface.array()));
    for (int i = random.nextInt(5); i > 0; i--) {
      // Asks for the members.
      ByteBuffer request = ByteBuffer.allocate(13).put((byte) 1).putLong(i).putInt(1);
      out.writeBytes(frame(random.chance(700) ? request.array() : noise(random, NOISE_BYTES_MAX)));
    }
    return out.toByteArray();
  }

  private static byte[] frame(byte[] payload) {
    return ByteBuffer.allocate(4 + payload.length).putInt(payload.length).put(payload).array();
  }

  /** {@code bytes} with a part that is changed, missing, repeated or new. */
  private static byte[] changed(SeededRandom random, byte[] bytes) {
    int from = random.nextInt(bytes.length + 1);
    int to = Math.min(bytes.length, from + random.nextInt(INSERTED_BYTES_MAX));
    byte[] part =
        switch (random.nextInt(5)) {
          case 0 -> new byte[0];
          case 1 -> noise(random, INSERTED_BYTES_MAX);
          case 2 -> new byte[] {-1, -1, -1, -1};
          case 3 -> Arrays.copyOfRange(bytes, Math.max(0, from - 100), to);
          default -> new byte[] {(byte) random.nextLong()};
        };
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(bytes, 0, from);
    out.writeBytes(part);
    int rest = random.chance(500) ? to : from;
    out.write(bytes, rest, bytes.length - rest);
    return out.toByteArray();
  }

  private static List<byte[]> pieces(SeededRandom random, byte[] bytes) {
    List<byte[]> pieces = new ArrayList<>();
    int at = 0;
    while (at < bytes.length && pieces.size() < 5) {
      int end = random.chance(500) ? bytes.length : at + 1 + random.nextInt(bytes.length - at);
      pieces.add(Arrays.copyOfRange(bytes, at, end));
      at = end;
    }
    return pieces;
  }
}
