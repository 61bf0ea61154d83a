package io.quorate.client.fake;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A server that is not a member. */
public final class BrokenServer implements AutoCloseable {
  private final ServerSocket server = new ServerSocket();
  private final int port;
  private final Behavior behavior;
  private final AtomicInteger dials = new AtomicInteger();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  /** What the server does with a connection. */
  public enum Behavior {
    /** It accepts connections and sends nothing. */
    SAYS_NOTHING,
    CLOSES_AT_ONCE,
    SPEAKS_HTTP_1,
    SPEAKS_NONSENSE,
    /** It does not listen. */
    REFUSES
  }

  public BrokenServer(Behavior behavior) throws IOException {
    this.behavior = behavior;
    server.bind(ReservedAddress.next());
    this.port = server.getLocalPort();
    if (behavior == Behavior.REFUSES) {
      server.close();
      return;
    }
    Thread thread = new Thread(this::accept, "broken-server");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        dials.incrementAndGet();
        sockets.add(socket);
        speak(socket);
      } catch (IOException e) {
        // The client has closed the connection, or the test has ended.
      }
    }
  }

  private void speak(Socket socket) throws IOException {
    OutputStream out = socket.getOutputStream();
    switch (behavior) {
      case CLOSES_AT_ONCE -> socket.close();
      case SPEAKS_HTTP_1 -> {
        InputStream in = socket.getInputStream();
        if (in.read() >= 0) {
          String answer = "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n";
          out.write(answer.getBytes(StandardCharsets.US_ASCII));
        }
      }
      case SPEAKS_NONSENSE -> {
        byte[] nonsense = new byte[4_096];
        new Random(dials.get()).nextBytes(nonsense);
        out.write(nonsense);
      }
      default -> {}
    }
  }

  public String endpoint() {
    return "127.0.0.1:" + port;
  }

  /** The number of accepted connections. */
  public int dials() {
    return dials.get();
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
