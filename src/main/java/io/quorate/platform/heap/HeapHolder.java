package io.quorate.platform.heap;

/**
 * A client of the {@link HeapAccount}, usually a connection. The more it holds, the sooner it is
 * refused. Its claims may outlast the connection. Thread-safe.
 */
public final class HeapHolder {
  final HeapAccount account;
  final Balances held = new Balances();
  private volatile boolean isWrittenOff;

  HeapHolder(HeapAccount account) {
    this.account = account;
  }

  /** A holder with an account of its own that has room for everything: for calls without a port. */
  public static HeapHolder unlimited() {
    return new HeapAccount(Long.MAX_VALUE >> 8, 0).newHolder();
  }

  /** An empty claim. */
  public HeapClaim claim(HeapUse use) {
    return claim(use, () -> {});
  }

  /** An empty claim that runs {@code onClose} once, when it is closed. */
  public HeapClaim claim(HeapUse use, Runnable onClose) {
    return new HeapClaim(this, use, onClose);
  }

  /** What all its claims for {@code use} hold. */
  public long bytes(HeapUse use) {
    return held.of(use);
  }

  /** What its connection, streams and watches hold. */
  public long longLivedBytes() {
    return held.of(HeapUse.Kind.LONG_LIVED);
  }

  /** What its calls hold. */
  public long transientBytes() {
    return held.of(HeapUse.Kind.TRANSIENT);
  }

  /** Stops counting its claims, after a failure that may have left some of them open for ever. */
  public void writeOff() {
    isWrittenOff = true;
    for (HeapUse use : HeapUse.values()) {
      clear(use);
    }
  }

  void add(HeapUse use, long bytes) {
    held.add(use, bytes);
    account.used.add(use, bytes);
    if (isWrittenOff) {
      clear(use);
    }
  }

  private void clear(HeapUse use) {
    account.used.add(use, -held.clear(use));
  }
}
