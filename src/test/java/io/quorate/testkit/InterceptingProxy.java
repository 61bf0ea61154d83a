package io.quorate.testkit;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy between a client and a server. It can break their connections, or forward a request
 * and drop its response.
 */
public final class InterceptingProxy implements AutoCloseable {
  private static final int PIECE_BYTES_MAX = 16 * 1024;

  private final ServerSocket listening;
  private final int target;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private volatile boolean isDisconnected;
  private volatile @Nullable String awaitedText;
  private volatile boolean dropsResponses;
  private volatile CountDownLatch forwarded = new CountDownLatch(1);

  /** Forwards connections from {@link #endpoint} to the local port {@code target}. */
  public InterceptingProxy(int target) throws IOException {
    this.target = target;
    this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    thread(this::accept);
  }

  public String endpoint() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  /** Closes all connections and refuses new ones. */
  public void disconnect() {
    isDisconnected = true;
    closeAll();
  }

  /** Forwards everything again. */
  public void restore() {
    dropsResponses = false;
    isDisconnected = false;
  }

  /** Forwards the next request that contains {@code text}, and no response from then on. */
  public void dropResponseTo(String text) {
    forwarded = new CountDownLatch(1);
    awaitedText = text;
  }

  /** Waits until that request has been forwarded. */
  public void awaitForwarded() throws InterruptedException {
    if (!forwarded.await(WaitLimit.SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the request was not sent");
    }
  }

  private void forwardRequest(byte[] piece, int length, OutputStream out) throws IOException {
    String kept = awaitedText;
    boolean isMeant =
        kept != null && new String(piece, 0, length, StandardCharsets.ISO_8859_1).contains(kept);
    if (isMeant) {
      awaitedText = null;
      dropsResponses = true;
    }
    out.write(piece, 0, length);
    if (isMeant) {
      forwarded.countDown();
    }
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
    thread(() -> copy(from, to, true));
    thread(() -> copy(to, from, false));
  }

  private void copy(Socket from, Socket to, boolean isRequest) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] piece = new byte[PIECE_BYTES_MAX];
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        if (isRequest) {
          forwardRequest(piece, read, out);
        } else if (!dropsResponses) {
          out.write(piece, 0, read);
        }
      }
    } catch (IOException closed) {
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
  public void close() throws IOException {
    listening.close();
    disconnect();
  }
}
