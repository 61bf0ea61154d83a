package io.quorate.server.training;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Sends requests to one member of a training run, and notes which of them fail. One thread. */
final class TrainingClient {
  /** The exchange ends if the server is silent for so long. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  /** Types and flags of frames (RFC 9113, section 6). */
  private static final int DATA = 0;

  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int END_STREAM = 1;

  private final SocketAddress address;
  private final IntFunction<SocketFactory> sockets;
  private final Duration readTimeout;
  private final Set<String> failed = new TreeSet<>();
  private int connections;

  /**
   * @param sockets the factory for the connection with a number
   */
  TrainingClient(SocketAddress address, IntFunction<SocketFactory> sockets, Duration readTimeout) {
    this.address = address;
    this.sockets = sockets;
    this.readTimeout = readTimeout;
  }

  /** A client without TLS. */
  static TrainingClient plain(SocketAddress address) {
    return new TrainingClient(address, number -> SocketFactory.getDefault(), READ_TIMEOUT);
  }

  /** A client that uses TLS, with the context for the number of each connection. */
  static TrainingClient secure(SocketAddress address, IntFunction<SSLContext> tls) {
    return new TrainingClient(
        address, number -> tls.apply(number).getSocketFactory(), READ_TIMEOUT);
  }

  /** The paths of the requests that have failed or timed out so far. */
  Set<String> failed() {
    return failed;
  }

  /** Gets {@code path} with HTTP/1.1, and reads until the server closes the connection. */
  void get(String path) {
    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    StringBuilder response = new StringBuilder();
    exchange(
        request.getBytes(StandardCharsets.ISO_8859_1),
        in -> response.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)));
    if (!response.toString().startsWith("HTTP/1.1 200 ")) {
      failed.add(path);
    }
  }

  /**
   * Sends {@code calls} on one connection, and waits for their responses. A call with an error
   * status has no message. That tells it from a success without decoding the trailers, which would
   * distort the profiles of the server's HPACK decoder.
   */
  void send(List<TrainingCall> calls) {
    BitSet answered = new BitSet();
    exchange(Http2Frames.of(calls), in -> readResponses(in, calls, answered));
    for (int i = answered.nextClearBit(0); i < calls.size(); i = answered.nextClearBit(i + 1)) {
      failed.add(calls.get(i).path());
    }
  }

  /** Reads frames (RFC 9113, section 4.1) until no call is open. */
  private static void readResponses(DataInputStream in, List<TrainingCall> calls, BitSet answered)
      throws IOException {
    BitSet open = new BitSet();
    open.set(0, calls.size());
    while (!open.isEmpty()) {
      int length = in.readUnsignedShort() << Byte.SIZE | in.readUnsignedByte();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      int call = in.readInt() / 2;
      in.skipNBytes(length);
      if (type == DATA) {
        answered.set(call);
      }
      boolean ends = type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0);
      if (ends || (type == DATA && !calls.get(call).ends())) {
        open.clear(call);
      }
    }
  }

  @FunctionalInterface
  private interface Reader {
    void read(DataInputStream in) throws IOException;
  }

  private void exchange(byte[] request, Reader reader) {
    try (Socket socket = sockets.apply(connections++).createSocket()) {
      socket.setTcpNoDelay(true);
      socket.connect(address);
      socket.setSoTimeout((int) readTimeout.toMillis());
      if (socket instanceof SSLSocket secure) {
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
        secure.setSSLParameters(parameters);
      }
      OutputStream out = socket.getOutputStream();
      out.write(request);
      out.flush();
      reader.read(new DataInputStream(new BufferedInputStream(socket.getInputStream())));
    } catch (IOException e) {
      // The caller notes what is unanswered. It has loaded classes all the same.
    }
  }
}
