package io.quorate.net.sockets;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection: bytes for the other side go in, those that it sends come out. Reads and writes on
 * the thread of the stream, and waits only when the socket has nothing or is full.
 */
final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** The most bytes that are read or written at once. */
  private static final int BATCH_BYTES = 128 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(SocketStage.class);

  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BATCH_BYTES));

  private final Inlet<ByteString> in = Inlet.create("toSocket");
  private final Outlet<ByteString> out = Outlet.create("fromSocket");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final ReadySelector ready;
  private final Supplier<CompletableFuture<SocketChannel>> connector;
  private final boolean halfClose;
  private final Consumer<SocketChannel> onClosed;

  /**
   * @param connector opens the connection, as a channel that does not block
   * @param halfClose whether one direction may end before the other
   * @param onClosed gets the channel after it was closed
   */
  SocketStage(
      ReadySelector ready,
      Supplier<CompletableFuture<SocketChannel>> connector,
      boolean halfClose,
      Consumer<SocketChannel> onClosed) {
    this.ready = ready;
    this.connector = connector;
    this.halfClose = halfClose;
    this.onClosed = onClosed;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private interface Step {
    void run() throws IOException;
  }

  private final class Logic extends GraphStageLogic implements ReadySelector.Listener {
    private final AsyncCallback<Step> later = createAsyncCallback(this::attempt);
    private final Step receive = this::receive;
    private final Step send = this::send;
    private final Step next = this::pullNext;
    private CompletableFuture<SocketChannel> connecting = new CompletableFuture<>();

    /** Null until the connection is open. */
    private @Nullable SocketChannel channel;

    /** The last read took everything that had arrived. */
    private boolean isDrained;

    private ByteString unsent = ByteString.emptyByteString();

    Logic() {
      super(shape);
      setHandlers(in, out, new Handler());
    }

    @Override
    public void preStart() {
      setKeepGoing(true); // until everything is written
      connecting = connector.get();
      if (connecting.isDone()) {
        attempt(this::onConnected);
      } else {
        var _ = connecting.whenComplete((opened, failure) -> later.invoke(this::onConnected));
      }
    }

    private void onConnected() throws IOException {
      SocketChannel opened = opened();
      ready.register(opened, this);
      channel = opened;
      if (isClosed(in)) {
        send();
      } else {
        pull(in);
      }
      if (isAvailable(out)) {
        receive();
      }
    }

    private SocketChannel opened() throws IOException {
      try {
        return connecting.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
      }
    }

    @Override
    public void postStop() {
      var _ = connecting.thenAccept(this::close);
    }

    private void close(SocketChannel opened) {
      try {
        ready.close(opened);
      } catch (IOException e) {
        LOG.debug("cannot close a socket: {}", e.getMessage());
      }
      onClosed.accept(opened);
    }

    private void attempt(Step step) {
      try {
        step.run();
      } catch (IOException e) {
        failStage(channel == null ? e : new ConnectionBrokenException(e));
      }
    }

    @Override
    public void onReady(int operations) {
      if ((operations & SelectionKey.OP_READ) != 0) {
        later.invoke(receive);
      }
      if ((operations & SelectionKey.OP_WRITE) != 0) {
        later.invoke(send);
      }
    }

    private void receive() throws IOException {
      if (channel == null || isClosed(out)) {
        return;
      }
      if (isDrained) {
        isDrained = false;
        ready.await(channel, SelectionKey.OP_READ);
        return;
      }
      ByteBuffer into = SCRATCH.get().clear();
      int length = channel.read(into);
      if (length > 0) {
        isDrained = into.hasRemaining();
        byte[] bytes = new byte[length];
        into.flip().get(bytes);
        push(out, ByteString.fromArrayUnsafe(bytes));
      } else if (length == 0) {
        ready.await(channel, SelectionKey.OP_READ);
      } else {
        onEnd();
      }
    }

    /** The other side sends nothing more. The stream hears of that before anything else ends. */
    private void onEnd() {
      complete(out);
      if (isSent()) {
        completeStage();
      } else if (!halfClose) {
        later.invoke(this::completeStage);
      }
    }

    /** Whether everything was written that ever will be. */
    private boolean isSent() {
      return isClosed(in) && unsent.isEmpty();
    }

    private void send() throws IOException {
      if (channel == null) {
        return;
      }
      while (!unsent.isEmpty()) {
        ByteBuffer from = SCRATCH.get().clear();
        unsent.copyToBuffer(from);
        int written = channel.write(from.flip());
        unsent = unsent.drop(written);
        if (from.hasRemaining()) {
          ready.await(channel, SelectionKey.OP_WRITE);
          return;
        }
      }
      if (!isClosed(in)) {
        later.invoke(next);
      } else if (halfClose && !isClosed(out)) {
        channel.shutdownOutput();
      } else {
        completeStage();
      }
    }

    /** Asks for more once the stream had its turn, so that what is ready by then goes together. */
    private void pullNext() {
      if (!isClosed(in)) {
        pull(in);
      }
    }

    /** Tells the other side at once, and drops what the system has not sent yet. */
    private void reset(SocketChannel opened) {
      try {
        opened.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (IOException e) {
        LOG.debug("cannot reset a connection: {}", e.getMessage());
      }
    }

    private final class Handler extends AbstractInOutHandler {
      @Override
      public void onPush() {
        unsent = grab(in);
        attempt(send);
      }

      @Override
      public void onPull() {
        attempt(receive);
      }

      @Override
      public void onUpstreamFinish() {
        if (channel == null) {
          completeStage();
        } else if (unsent.isEmpty()) {
          attempt(send);
        }
      }

      @Override
      public void onUpstreamFailure(Throwable failure) {
        if (channel != null) {
          reset(channel);
        }
        failStage(failure);
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        if (channel == null || isSent()) {
          completeStage();
        }
      }
    }
  }
}
