package io.quorate.node;

import io.quorate.testkit.TcpProxy;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A proxy before a member that can interrupt a connection after a number of bytes. It holds the
 * connection until the test resumes or disconnects it, and counts the bytes sent to the member.
 */
final class CuttingProxy extends TcpProxy {
  /** A connection that has carried less is taken for one of Raft, and is not held. */
  private static final int TRANSFER_BYTES_MIN = 1 << 20;

  private final AtomicLong passed = new AtomicLong();
  private volatile long holdAfterBytes = Long.MAX_VALUE;
  private final CountDownLatch held = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  /** Forwards connections to port {@code target} of this machine. */
  CuttingProxy(int target) throws IOException {
    super(target);
    begin();
  }

  /** Holds a snapshot transfer once the member has received {@code bytes}, from any leaders. */
  void holdAfter(long bytes) {
    holdAfterBytes = bytes;
  }

  /** Whether a connection is held. */
  boolean holds() {
    return held.getCount() == 0;
  }

  /** Resumes the held connection, and resets the counter. */
  void resume() {
    passed.set(0);
    holdAfterBytes = Long.MAX_VALUE;
    released.countDown();
  }

  @Override
  public void disconnect() {
    holdAfterBytes = Long.MAX_VALUE;
    super.disconnect();
    released.countDown();
  }

  /** Forwards everything, and resets the counter. */
  @Override
  public void restore() {
    passed.set(0);
    super.restore();
  }

  /** The bytes sent to the member since {@link #restore}. */
  long passed() {
    return passed.get();
  }

  @Override
  protected Forwarder forwarder(boolean isTowards) {
    AtomicLong carried = new AtomicLong();
    return (piece, length, out) -> {
      out.write(piece, 0, length);
      long all = carried.addAndGet(length);
      if (!isTowards) {
        return true;
      }
      if (passed.addAndGet(length) < holdAfterBytes || all < TRANSFER_BYTES_MIN) {
        return true;
      }
      held.countDown();
      released.await();
      return !isDisconnected();
    };
  }
}
