package io.quorate.chaos.cluster;

import io.quorate.chaos.cluster.Pipe.Chunk;
import io.quorate.chaos.cluster.Pipe.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection through a proxy: the socket of the dialer, the socket to the target, and a {@link
 * Pipe} in each direction. Only the event loop uses it.
 *
 * <p>The proxy dials the target once neither direction is blocked, since no handshake could
 * complete before. If the dialer closes before that, the target never sees the connection.
 * Afterwards everything that one side sends, including a reset, arrives in order or not at all. So
 * a partitioned member does not notice that the other one died. Bytes for a closed side are
 * dropped.
 */
final class ProxiedConnection implements CallTap.Gate {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private static final class Side {
    final SocketChannel channel;
    final Pipe in;
    final Pipe out;
    @Nullable SelectionKey key;
    boolean isGone;

    Side(SocketChannel channel, Pipe in, Pipe out) {
      this.channel = channel;
      this.in = in;
      this.out = out;
    }
  }

  private final NetworkLoop network;
  private final Selector selector;
  private final InetSocketAddress address;
  private final Side dialer;
  private final Side target;
  private long wakeNanos = Long.MAX_VALUE;
  private final @Nullable String instance;
  private final @Nullable CallTap tap;
  private boolean hasWrite;
  private boolean isStale;
  private boolean isDialled;
  private boolean isClosed;

  /**
   * Accepts a connection.
   *
   * @param link from the dialer to the target
   * @param listener the listener that has accepted it
   */
  ProxiedConnection(
      NetworkLoop conditions,
      Selector selector,
      SocketChannel accepted,
      DirectedLink link,
      ProxyListener listener)
      throws IOException {
    this.network = conditions;
    this.selector = selector;
    this.address = listener.target();
    this.instance = listener.instance();
    this.tap = instance == null ? null : network.instances().tap(instance, this);
    Pipe there = new Pipe(link);
    Pipe back = new Pipe(link.reversed());
    this.dialer = new Side(accepted, there, back);
    this.target = new Side(SocketChannel.open(), back, there);
    for (Side side : new Side[] {dialer, target}) {
      side.channel.configureBlocking(false);
      side.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }
    dialer.key = accepted.register(selector, 0, this);
  }

  /** Returns the link from the dialer to the target. */
  DirectedLink link() {
    return dialer.in.link();
  }

  /** Handles a ready socket. */
  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  void ready(SelectionKey key, ByteBuffer buffer) {
    Side side = key == dialer.key ? dialer : target;
    try {
      if (key.isConnectable()) {
        side.channel.finishConnect();
      }
      if (key.isReadable()) {
        read(side, buffer);
      }
    } catch (IOException e) {
      socketFailed(side);
    }
    pass();
  }

  private void read(Side side, ByteBuffer buffer) throws IOException {
    if (!side.in.hasRoom()) {
      return;
    }
    buffer.clear();
    int length = side.channel.read(buffer);
    LinkRule rule = network.rule(side.in.link());
    if (length < 0) {
      ended(side, Kind.END);
      return;
    }
    if (rule.isLossy()) {
      return;
    }
    long due = network.dueNanos(rule);
    Traffic.Counter counter = network.counter(side.in.link());
    if (network.breaksConnection(rule)) {
      counter.reset();
      reset();
      return;
    }
    if (rule.isDelayed()) {
      counter.delayed();
    }
    byte[] data = new byte[length];
    buffer.flip().get(data);
    hasWrite = false;
    if (tap != null && side == dialer) {
      tap.onRequest(data);
    }
    side.in.add(
        Kind.DATA,
        ByteBuffer.wrap(tap == null || side == dialer ? data : tap.onResponse(data)),
        due);
    if (hasWrite) {
      side.in.markWrite();
    }
  }

  @Override
  public void onWrite() {
    hasWrite = true;
    network.instances().onWrite(Objects.requireNonNull(instance));
  }

  @Override
  public boolean isHeld() {
    return isStale || (instance != null && network.instances().isCutOff(instance));
  }

  boolean isOf(String name) {
    return name.equals(instance);
  }

  /** Resets the dialer's side, and holds what it has sent until {@link #deliverStale}. */
  void makeStale() {
    isStale = true;
    socketFailed(dialer);
    pass();
  }

  /** Returns the number of held writes, which now arrive. */
  int deliverStale() {
    int writes = isStale ? dialer.in.deliverInSteps(System.nanoTime()) : 0;
    isStale = false;
    pass();
    return writes;
  }

  private boolean isBlocked(DirectedLink link) {
    return isHeld() || network.rule(link).isBlocked();
  }

  /** Delivers all chunks that are due, as far as the sockets accept them. */
  void pass() {
    if (isClosed) {
      return;
    }
    if (!isDialled) {
      dial();
    }
    for (Side side : new Side[] {target, dialer}) {
      if (!isClosed) {
        deliver(side);
      }
    }
    if (!isClosed) {
      closeIfDone();
    }
  }

  private void dial() {
    if (dialer.in.isEnded()) {
      reset();
      return;
    }
    if (isBlocked(link()) || isBlocked(link().reversed())) {
      return;
    }
    isDialled = true;
    try {
      target.key = target.channel.register(selector, 0, this);
      target.channel.connect(address);
    } catch (IOException e) {
      socketFailed(target);
    }
  }

  private void deliver(Side to) {
    Pipe pipe = to.out;
    boolean goesOn = true;
    try {
      while (goesOn) {
        Chunk head = pipe.head();
        goesOn = head != null && isDue(pipe, head) && deliver(to, head);
      }
    } catch (IOException e) {
      socketFailed(to);
    }
  }

  private boolean isDue(Pipe pipe, Chunk head) {
    if (isBlocked(pipe.link())) {
      network.counter(pipe.link()).held(pipe.newlyHeld());
      return false;
    }
    if (head.dueNanos() > System.nanoTime()) {
      wakeAt(head.dueNanos());
      return false;
    }
    return true;
  }

  /** Delivers a chunk and returns whether to continue with the next one. */
  private boolean deliver(Side to, Chunk head) throws IOException {
    if (head.kind == Kind.RESET) {
      reset();
      return false;
    }
    if (to.isGone) {
      to.out.drop();
      return true;
    }
    if (!to.channel.isConnected()) {
      return false;
    }
    if (head.kind == Kind.END) {
      to.channel.shutdownOutput();
      to.out.drop();
      return true;
    }
    int written = to.channel.write(head.data);
    network.counter(to.out.link()).passed(written);
    to.out.passed(written);
    return !head.data.hasRemaining();
  }

  private void wakeAt(long dueNanos) {
    if (dueNanos < wakeNanos) {
      wakeNanos = dueNanos;
      network.wakeAt(dueNanos, this);
    }
  }

  /** Delivers chunks that have become due. */
  void timerFired() {
    wakeNanos = Long.MAX_VALUE;
    pass();
  }

  /** Closes one side after an error; the other side gets a reset in order. */
  private void socketFailed(Side side) {
    if (!side.isGone && !isClosed) {
      side.isGone = true;
      close(side.channel, true);
      ended(side, Kind.RESET);
      wakeAt(System.nanoTime());
    }
  }

  private void ended(Side side, Kind how) {
    if (side == target) {
      network.targetEnded();
    }
    side.in.add(how, NOTHING, network.dueNanos(network.rule(side.in.link())));
  }

  /** Closes the connection if everything is delivered, or else updates the selected events. */
  private void closeIfDone() {
    if (isDone(dialer) && isDone(target)) {
      isClosed = true;
      close(dialer.channel, false);
      close(target.channel, false);
      onClosed();
      return;
    }
    interest(dialer);
    interest(target);
  }

  private static boolean isDone(Side side) {
    return side.in.isEnded() && side.in.isEmpty();
  }

  private void interest(Side side) {
    SelectionKey key = side.key;
    if (key == null || !key.isValid()) {
      return;
    }
    int ops = side.in.hasRoom() && side.channel.isConnected() ? SelectionKey.OP_READ : 0;
    if (side.channel.isConnectionPending()) {
      ops = SelectionKey.OP_CONNECT;
    } else if (isWaitingToWrite(side)) {
      ops |= SelectionKey.OP_WRITE;
    }
    key.interestOps(ops);
  }

  private boolean isWaitingToWrite(Side side) {
    Chunk head = side.out.head();
    return head != null
        && head.kind == Kind.DATA
        && !isBlocked(side.out.link())
        && head.dueNanos() <= System.nanoTime();
  }

  /** Makes all chunks due now. */
  void deliverNow() {
    dialer.in.deliverNow();
    dialer.out.deliverNow();
  }

  /** Resets both sides at once and drops everything in flight. */
  void reset() {
    if (!isClosed) {
      isClosed = true;
      close(dialer.channel, true);
      close(target.channel, true);
      onClosed();
    }
  }

  private void onClosed() {
    if (tap != null) {
      tap.close();
    }
    network.closed(this);
  }

  /** Closes a socket, optionally with a TCP reset. */
  static void close(SocketChannel channel, boolean withReset) {
    try {
      if (withReset && channel.isConnected()) {
        channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      }
    } catch (IOException e) {
      // The other end has already closed the connection.
    }
    try {
      channel.close();
    } catch (IOException e) {
      // It is no longer used.
    }
  }
}
