package io.quorate.net.http;

import io.quorate.net.tls.TlsContext;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.ConnectionGuard;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The stage of one connection: the client's bytes go in, those of the responses come out. It owns a
 * {@link CodecChannel}, and its actor is the connection's thread.
 */
final class ConnectionStage extends GraphStage<FlowShape<ByteString, ByteString>> {

  private static final Logger LOG = FieldLogger.of(ConnectionStage.class);

  private enum Timer {
    /** Pings a client that has been silent since the last time. */
    PING,
    /** A client that has been silent since its ping counts as dead. */
    PING_TIMEOUT,
    /** A client that has not begun a request is sent away. */
    FIRST_REQUEST,
    /** Closes a connection that is neither read nor written, since its end would go unnoticed. */
    BLOCKED,
    /** Tries again to read what has waited for memory. */
    RETRY,
    /** Takes back large windows that the client no longer uses. */
    WINDOWS
  }

  /** Messages of other threads. */
  private enum Signal {
    READY,
    GREET,
    SHUT_DOWN,
    DISCONNECT,
    ABORT
  }

  /** What a server sees of its connections. Thread-safe. */
  interface Registry {
    /** A connection was opened. */
    void opened(Control control);

    /** A connection was closed. */
    void closed(Control control);

    /** Whether the port has begun to stop. */
    default boolean isStopping() {
      return false;
    }
  }

  /** Ends a connection from outside. */
  static final class Control {
    private final AsyncCallback<Signal> signals;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private Control(AsyncCallback<Signal> signals) {
      this.signals = signals;
    }

    /** Closes the connection once its exchanges are complete. */
    void shutDown() {
      signals.invoke(Signal.SHUT_DOWN);
    }

    /** Selects the protocol of a connection that has waited for its server. */
    void greet() {
      signals.invoke(Signal.GREET);
    }

    /** See {@link HttpConnection#disconnect}. */
    void disconnect() {
      signals.invoke(Signal.DISCONNECT);
    }

    /** Closes the connection at once. */
    void abort() {
      signals.invoke(Signal.ABORT);
    }

    CompletableFuture<Void> closed() {
      return closed;
    }
  }

  private final Inlet<ByteString> in = Inlet.create("fromClient");
  private final Outlet<ByteString> out = Outlet.create("toClient");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final HttpHandler handler;
  private final ClientConnections clients;
  private final int idleBytes;
  private final String remote;
  private final Supplier<@Nullable SSLSession> tls;
  private final ConnectionPolicy policy;
  private final Registry registry;

  /**
   * @param idleBytes the heap that the connection takes while it is idle
   * @param remote the client's address and port
   * @param tls the TLS session, if there is one, once the client has sent a request
   */
  ConnectionStage(
      HttpHandler handler,
      ClientConnections clients,
      int idleBytes,
      String remote,
      Supplier<@Nullable SSLSession> tls,
      ConnectionPolicy policy,
      Registry registry) {
    this.handler = handler;
    this.clients = clients;
    this.idleBytes = idleBytes;
    this.remote = remote;
    this.tls = tls;
    this.policy = policy;
    this.registry = registry;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) throws Exception {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic implements CodecChannel.Socket {
    private final AsyncCallback<Signal> signals = createAsyncCallback(this::guardedSignal);
    private final Control control = new Control(signals);
    private final ConnectionGuard guard =
        new ConnectionGuard(remote, this::abandon, registry::isStopping);
    private final ConnectionMemory memory = clients.open(remote, control::shutDown, control::abort);
    private final WaitingExchanges waiting = new WaitingExchanges(memory);
    private final ReadyExchanges ready = new ReadyExchanges(() -> signals.invoke(Signal.READY));
    private final CodecChannel channel;
    private boolean isSilent;
    private boolean isPinged;
    private boolean hasWritten;

    Logic() throws Exception {
      super(shape);
      channel =
          new CodecChannel(
              this,
              new ProtocolSelector(
                  new ConnectionContext(
                      handler, ready, waiting, memory, guard, remote, tls, policy)));
      setHandlers(in, out, new Handler());
    }

    @Override
    public void preStart() {
      registry.opened(control);
      clients.admit(memory, idleBytes);
      Duration interval = policy.pings().interval();
      if (!interval.isZero()) {
        scheduleWithFixedDelay(Timer.PING, interval, interval);
      }
      scheduleOnce(Timer.FIRST_REQUEST, policy.firstRequest());
      pull(in);
    }

    @Override
    public void postStop() {
      ready.suppressWakeups(); // nobody is woken any more
      var _ = channel.close();
      clients.close(memory);
      registry.closed(control);
      control.closed.complete(null);
    }

    @Override
    public boolean isWritable() {
      return isAvailable(out);
    }

    @Override
    public void write(ByteString bytes) {
      memory.sent(bytes.size());
      push(out, bytes);
      hasWritten = true;
    }

    /** Closes the connection after a bug, which may have kept its calls from releasing memory. */
    private void abandon() {
      control.abort();
      memory.holder().writeOff();
    }

    private void guardedSignal(Signal signal) {
      guard.execute(() -> onSignal(signal));
    }

    private void onSignal(Signal signal) {
      HttpConnection connection = channel.connection();
      switch (signal) {
        case READY -> {}
        case GREET -> {
          if (connection == null) {
            ready.suppressWakeups();
            channel.receive(ByteString.emptyByteString());
          }
        }
        case SHUT_DOWN -> {
          if (connection == null) {
            var _ = channel.close();
          } else {
            connection.shutDown();
          }
        }
        case DISCONNECT -> {
          if (connection != null) {
            ready.suppressWakeups();
            ready.send();
            channel.flush();
            connection.disconnect();
          }
        }
        case ABORT -> {
          failStage(new StalledReaderException());
          return;
        }
      }
      sendAndRead();
    }

    /** Sends the ready responses, then resumes reading if memory allows. */
    private void sendAndRead() {
      do {
        ready.suppressWakeups();
        ready.send();
        channel.flush();
      } while (!ready.endTurn());
      HttpConnection connection = channel.connection();
      long retained = connection == null ? 0 : connection.retainedBytes();
      if (channel.isOver()) {
        completeStage();
      } else if (memory.holdBuffers(channel.bufferBytes(), retained, channel.unsentBytes())) {
        readOn(connection == null || connection.isReading());
        limitBlocking(connection);
        if (memory.hasLargeWindows() && !isTimerActive(Timer.WINDOWS)) {
          scheduleOnce(Timer.WINDOWS, Http2ServerHandler.WINDOW_CHANGED_FOR);
        }
      } else {
        failStage(new StalledReaderException());
      }
    }

    /** A write that is pending fails if the client is gone, so a slow reader needs no limit. */
    private void limitBlocking(@Nullable HttpConnection connection) {
      Duration timeout = policy.pings().timeout();
      if (connection != null
          && connection.isBlocked()
          && isWritable()
          && !timeout.isZero()
          && !isTimerActive(Timer.BLOCKED)) {
        hasWritten = false;
        scheduleOnce(Timer.BLOCKED, timeout);
      }
    }

    private void readOn(boolean isReading) {
      boolean mayRead = clients.mayRead(memory);
      if (isReading && mayRead && !hasBeenPulled(in) && !isClosed(in)) {
        pull(in);
      }
      if ((!mayRead || !waiting.isEmpty()) && !isTimerActive(Timer.RETRY)) {
        scheduleOnce(Timer.RETRY, WaitingExchanges.RETRY);
      }
    }

    @Override
    public void onTimer(Object key) {
      guard.execute(() -> onDue(key));
    }

    private void onDue(Object key) {
      if (key == Timer.RETRY) {
        ready.suppressWakeups();
        waiting.retry(System.nanoTime());
        sendAndRead();
        return;
      }
      if (key == Timer.BLOCKED) {
        if (hasWritten) {
          sendAndRead();
        } else {
          completeStage();
        }
        return;
      }
      if (key == Timer.PING_TIMEOUT) {
        if (isPinged) {
          failStage(new StalledReaderException());
        }
        return;
      }
      HttpConnection connection = channel.connection();
      if (key == Timer.WINDOWS) {
        if (connection != null) {
          connection.fitWindows();
        }
        sendAndRead();
        return;
      }
      if (key == Timer.FIRST_REQUEST) {
        if (connection == null) {
          completeStage();
        }
        return;
      }
      if (connection != null && isSilent && !isPinged) {
        isPinged = connection.ping();
        if (isPinged) {
          scheduleOnce(Timer.PING_TIMEOUT, policy.pings().timeout());
        }
        sendAndRead();
      }
      isSilent = true;
    }

    private final class Handler extends AbstractInOutHandler {
      @Override
      public void onPush() {
        guard.execute(this::receive);
      }

      private void receive() {
        isSilent = false;
        isPinged = false;

        ready.suppressWakeups();
        ByteString bytes = grab(in);
        memory.received(bytes.size());
        channel.receive(bytes);
        sendAndRead();
      }

      @Override
      public void onPull() {
        guard.execute(Logic.this::sendAndRead);
      }

      @Override
      public void onUpstreamFinish() {
        guard.execute(this::endInput);
      }

      private void endInput() {
        HttpConnection connection = channel.connection();
        if (connection == null) {
          completeStage();
        } else {
          connection.onInputClosed();
          sendAndRead();
        }
      }

      @Override
      public void onUpstreamFailure(Throwable error) {
        if (error instanceof SSLException) {
          LOG.atWarn()
              .addKeyValue("remote-addr", remote)
              .addKeyValue("error", TlsContext.describeFailure(error))
              .log("rejected connection on client endpoint");
        }
        completeStage();
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        completeStage();
      }
    }
  }
}
