package io.quorate.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy before a port of this machine. A {@link Forwarder} forwards the bytes of each
 * direction. The proxy can disconnect all connections and refuse new ones.
 */
public abstract class TcpProxy implements AutoCloseable {
  private static final int PIECE_BYTES_MAX = 16 * 1024;

  private final ServerSocket listening;
  private final int target;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isDisconnected;

  /** Forwards one direction of a connection, on a thread of its own. */
  public interface Forwarder {
    /** Forwards the first {@code length} bytes, or drops them; false closes the connection. */
    boolean forward(byte[] piece, int length, OutputStream out)
        throws IOException, InterruptedException;
  }

  /** A proxy before port {@code target}, which accepts nothing until {@link #begin}. */
  public TcpProxy(int target) throws IOException {
    this.target = target;
    this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /** Accepts connections. Subclasses call it at the end of their constructor. */
  public final void begin() {
    thread(this::accept);
  }

  /** The forwarder for one direction of a new connection: to the target, or back. */
  protected abstract Forwarder forwarder(boolean isTowards);

  /** The port on which the proxy listens. */
  public final int port() {
    return listening.getLocalPort();
  }

  /** Closes all connections and refuses new ones. */
  public void disconnect() {
    isDisconnected = true;
    closeAll();
  }

  /** Accepts connections again. */
  public void restore() {
    isDisconnected = false;
  }

  /** Whether new connections are refused. */
  public final boolean isDisconnected() {
    return isDisconnected;
  }

  private static void thread(Runnable task) {
    Thread thread = new Thread(task, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket from = listening.accept();
        if (isDisconnected) {
          from.close();
        } else {
          join(from);
        }
      }
    } catch (IOException closed) {
      closeAll();
    }
  }

  private void join(Socket from) throws IOException {
    Socket to;
    try {
      to = new Socket(InetAddress.getLoopbackAddress(), target);
    } catch (IOException refused) {
      // The target would refuse the connection, too.
      from.close();
      return;
    }
    open.add(from);
    open.add(to);
    thread(() -> copy(from, to, forwarder(true)));
    thread(() -> copy(to, from, forwarder(false)));
  }

  private void copy(Socket from, Socket to, Forwarder carrier) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] piece = new byte[PIECE_BYTES_MAX];
      int read = in.read(piece);
      while (read >= 0 && carrier.forward(piece, read, out)) {
        read = in.read(piece);
      }
    } catch (IOException | InterruptedException closed) {
      // One side has closed the connection, or the proxy has disconnected it.
    } finally {
      open.remove(from);
      open.remove(to);
    }
  }

  private void closeAll() {
    for (Socket socket : open) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public final void close() throws IOException {
    listening.close();
    disconnect();
  }
}
