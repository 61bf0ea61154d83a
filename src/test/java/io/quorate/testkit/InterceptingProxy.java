package io.quorate.testkit;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy between a client and a server. It can break their connections, or forward a request
 * and drop its response.
 */
public final class InterceptingProxy extends TcpProxy {
  private volatile @Nullable String awaitedText;
  private volatile boolean dropsResponses;
  private volatile CountDownLatch forwarded = new CountDownLatch(1);

  /** Forwards connections from {@link #endpoint} to the local port {@code target}. */
  public InterceptingProxy(int target) throws IOException {
    super(target);
    begin();
  }

  public String endpoint() {
    return "127.0.0.1:" + port();
  }

  /** Forwards everything again. */
  @Override
  public void restore() {
    dropsResponses = false;
    super.restore();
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

  @Override
  protected Forwarder forwarder(boolean isTowards) {
    return isTowards
        ? (piece, length, out) -> {
          String kept = awaitedText;
          boolean isMeant =
              kept != null
                  && new String(piece, 0, length, StandardCharsets.ISO_8859_1).contains(kept);
          if (isMeant) {
            awaitedText = null;
            dropsResponses = true;
          }
          out.write(piece, 0, length);
          if (isMeant) {
            forwarded.countDown();
          }
          return true;
        }
        : (piece, length, out) -> {
          if (!dropsResponses) {
            out.write(piece, 0, length);
          }
          return true;
        };
  }
}
