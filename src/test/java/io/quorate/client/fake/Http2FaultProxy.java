package io.quorate.client.fake;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy between a client and a member that reads HTTP/2 frames and injects faults: it delays,
 * drops and resets, and sends GOAWAY.
 */
public final class Http2FaultProxy implements AutoCloseable {
  public static final int REFUSED_STREAM = 7;
  public static final int NO_ERROR = 0;
  public static final int INTERNAL_ERROR = 2;
  public static final int ENHANCE_YOUR_CALM = 11;

  private static final int CANCEL = 8;
  private static final int PREFACE_BYTES = 24;
  private static final int LARGE_FRAME_BYTES = 8 * 1024;

  private volatile int target;
  private final ServerSocket server;
  private final List<ProxyConnection> connections = new CopyOnWriteArrayList<>();
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final AtomicInteger dials = new AtomicInteger();
  private volatile Mode mode = Mode.PASS;
  private Runnable delay = () -> {};

  /** How the proxy treats data and new connections. */
  public enum Mode {
    PASS,
    /** New connections are closed at once. */
    REFUSE,
    /** Connections are accepted, and no data passes. */
    HOLD
  }

  /** An HTTP/2 frame. */
  public record Frame(int type, int flags, int stream, byte[] payload) {
    private static final int DATA = 0;
    private static final int RESET = 3;
    private static final int GO_AWAY = 7;

    byte[] encode() {
      return ByteBuffer.allocate(9 + payload.length)
          .put((byte) (payload.length >> 16))
          .putShort((short) payload.length)
          .put((byte) type)
          .put((byte) flags)
          .putInt(stream)
          .put(payload)
          .array();
    }

    boolean holds(String text) {
      return type == DATA && new String(payload, StandardCharsets.ISO_8859_1).contains(text);
    }
  }

  /** The fault for the next message that contains {@code text}. */
  private record Rule(String text, FrameAction action) {}

  /** Handles a frame instead of forwarding it. */
  public interface FrameAction {
    void run(ProxyConnection connection, Frame frame) throws IOException;
  }

  /** Starts a proxy for {@code member}. */
  public Http2FaultProxy(FakeGrpcMember member) {
    this(member.port());
  }

  /** Starts a proxy for the local port {@code target}. */
  public Http2FaultProxy(int target) {
    this.target = target;
    try {
      this.server = new ServerSocket();
      server.bind(ReservedAddress.next());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    start(this::accept);
  }

  /** Cuts all connections, and leads later ones to {@code member}. */
  public void redirect(FakeGrpcMember member) {
    target = member.port();
    cut();
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "fault-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        dials.incrementAndGet();
        if (mode == Mode.REFUSE) {
          client.close();
          continue;
        }
        ProxyConnection connection =
            new ProxyConnection(client, new Socket(InetAddress.getLoopbackAddress(), target));
        connections.add(connection);
        if (server.isClosed()) {
          // It was accepted just before the others were cut.
          cut();
        }
        start(connection::up);
        start(connection::down);
      } catch (IOException e) {
        // This connection failed; the loop ends when the server socket is closed.
      }
    }
  }

  /** A connection of a client, and the one to the member. */
  public final class ProxyConnection {
    private final Socket client;
    private final Socket member;
    private volatile boolean isMuted;
    private int forwarded;
    private int lastSeen = Integer.MAX_VALUE;

    private ProxyConnection(Socket client, Socket member) throws IOException {
      this.client = client;
      this.member = member;
      client.setTcpNoDelay(true);
      member.setTcpNoDelay(true);
    }

    private void up() {
      try {
        DataInputStream in = new DataInputStream(client.getInputStream());
        write(member.getOutputStream(), in.readNBytes(PREFACE_BYTES));
        for (Frame frame = read(in); ; frame = read(in)) {
          awaitPass();
          if (frame.stream() <= lastSeen && !isCaught(frame)) {
            forward(frame);
          }
        }
      } catch (IOException | InterruptedException e) {
        cut();
      }
    }

    private boolean isCaught(Frame frame) throws IOException {
      for (Rule rule : rules) {
        if (frame.holds(rule.text()) && rules.remove(rule)) {
          rule.action().run(this, frame);
          return true;
        }
      }
      return false;
    }

    private void down() {
      try {
        DataInputStream in = new DataInputStream(member.getInputStream());
        for (Frame frame = read(in); ; frame = read(in)) {
          awaitPass();
          if (frame.payload().length >= LARGE_FRAME_BYTES) {
            delay();
          }
          if (!isMuted) {
            write(client.getOutputStream(), frame.encode());
          }
        }
      } catch (IOException | InterruptedException e) {
        cut();
      }
    }

    private Frame read(DataInputStream in) throws IOException {
      int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
      int type = in.readUnsignedByte();
      int flags = in.readUnsignedByte();
      int stream = in.readInt();
      return new Frame(type, flags, stream, in.readNBytes(length));
    }

    private void write(OutputStream out, byte[] bytes) throws IOException {
      synchronized (out) {
        out.write(bytes);
      }
    }

    /** Forwards {@code frame} to the member. */
    public void forward(Frame frame) throws IOException {
      if (frame.type() == Frame.DATA) {
        forwarded = Math.max(forwarded, frame.stream());
      }
      write(member.getOutputStream(), frame.encode());
    }

    /** Drops everything that the member sends from now on. */
    public void mute() {
      isMuted = true;
    }

    /** Resets a stream on both sides. */
    public void reset(int stream, int code) throws IOException {
      write(member.getOutputStream(), encode(stream, CANCEL));
      resetClient(stream, code);
    }

    /** Resets a stream for the client, while the member keeps it open. */
    public void resetClient(int stream, int code) throws IOException {
      write(client.getOutputStream(), encode(stream, code));
    }

    private static byte[] encode(int stream, int code) {
      byte[] payload = ByteBuffer.allocate(4).putInt(code).array();
      return new Frame(Frame.RESET, 0, stream, payload).encode();
    }

    /**
     * Sends GOAWAY to the client. The last stream id is {@code least}, or higher if a later stream
     * was forwarded already, since messages of different streams may overtake each other.
     */
    public void goAway(int least, int code) throws IOException {
      int last = Math.max(least, forwarded);
      lastSeen = last;
      byte[] payload = ByteBuffer.allocate(8).putInt(last).putInt(code).array();
      write(client.getOutputStream(), new Frame(Frame.GO_AWAY, 0, 0, payload).encode());
    }

    /** Closes both connections. */
    public void cut() {
      connections.remove(this);
      try {
        client.close();
        member.close();
      } catch (IOException e) {
        // Nothing is left to close.
      }
    }
  }

  private synchronized void awaitPass() throws InterruptedException {
    while (mode == Mode.HOLD) {
      wait();
    }
  }

  private synchronized void delay() {
    delay.run();
  }

  /** Runs {@code next} before each large frame of the member, which has at most 16 KiB. */
  public synchronized void delayLargeFrames(Runnable next) {
    delay = next;
  }

  public synchronized void setMode(Mode next) {
    mode = next;
    notifyAll();
  }

  /** Runs {@code action} once, for the next message that contains {@code text}. */
  public Http2FaultProxy on(String text, FrameAction action) {
    rules.add(new Rule(text, action));
    return this;
  }

  /** Closes all connections. */
  public void cut() {
    new ArrayList<>(connections).forEach(ProxyConnection::cut);
  }

  /** The number of accepted connections. */
  public int dials() {
    return dials.get();
  }

  public String endpoint() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  @Override
  public void close() {
    try {
      server.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    setMode(Mode.PASS);
    cut();
  }
}
