package io.quorate.net.tls;

import io.quorate.net.x509.KeyRenewal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A stream stage that encrypts and decrypts a connection with an {@link SSLEngine}. Unlike Pekko's
 * TLS stage, which has an actor of its own, it runs in the actor of the connection. So a request
 * with TLS needs no more thread switches than one without. Only the creation of the engine and its
 * delegated tasks, such as signatures, run on the threads of {@link Handshakes}.
 *
 * <p>A dialled connection gets its engine once it is open, an accepted one when it has sent its
 * first record and has its turn. The time-out of the handshake runs only while the stage waits for
 * the remote side, and its deadline from the start.
 *
 * <p>Both directions end together, and with the reason. An alert is sent before a failure is
 * reported. If the socket cancels one direction, the stage waits for the failure that arrives by
 * the other.
 *
 * <p>Source: RFC 8446; {@link SSLEngine}.
 */
public final class TlsStage
    extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {
  /** How often within its time-out a handshake is checked. */
  private static final int CHECKS_MAX = 10;

  /** After this many checks, a slow remote side loses its turn to one that waits. */
  private static final int CONTENDED_CHECKS_MAX = 3;

  /** How long the socket stays open after the last data or an alert, so that they are sent. */
  public static final Duration LINGER = Duration.ofSeconds(1);

  /** The approximate maximum of data that is encrypted or decrypted at once. */
  private static final int BATCH_BYTES = 64 * 1024;

  /** Additional space for one record of any size. */
  private static final int RECORD_BYTES = 40 * 1024;

  private static final String TLS_1_2 = "TLSv1.2";

  /** The first byte of every handshake (RFC 8446, section 5.1), and of no request over HTTP. */
  private static final byte HANDSHAKE_RECORD = 22;

  /** The type, version and length of a record. */
  private static final int RECORD_HEAD_BYTES = 5;

  private static final String OVERLOADED = "too many connections wait for a TLS handshake";
  private static final String HANDSHAKE = "handshake";
  private static final String DEADLINE = "deadline";
  private static final String END = "end";

  /** One buffer per thread; connections do not keep any between two messages of their actor. */
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(BATCH_BYTES + RECORD_BYTES));

  private final Inlet<ByteString> plainIn = Inlet.create("TlsStage.plainIn");
  private final Outlet<ByteString> cipherOut = Outlet.create("TlsStage.cipherOut");
  private final Inlet<ByteString> cipherIn = Inlet.create("TlsStage.cipherIn");
  private final Outlet<ByteString> plainOut = Outlet.create("TlsStage.plainOut");
  private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
      BidiShape.of(plainIn, cipherOut, cipherIn, plainOut);
  private final Supplier<SSLEngine> engines;
  private final Handshakes handshakes;
  private final Consumer<SSLSession> onHandshake;
  private final Side side;

  /** The side that opened the connection. */
  public enum Side {
    /** This side has dialled. */
    DIALLING,
    /** This side has accepted, and requires TLS. */
    ACCEPTING,
    /**
     * This side has accepted. If the first byte begins no handshake, all bytes pass as they are.
     */
    ACCEPTING_PLAIN_TOO
  }

  /**
   * A stage for one connection, with plaintext on the first side of its shape and TLS records on
   * the second.
   *
   * @param engines creates the engine, in client or server mode; may block
   * @param onHandshake gets the session of a complete handshake, before the first plaintext
   */
  public TlsStage(
      Side side,
      Supplier<SSLEngine> engines,
      Handshakes handshakes,
      Consumer<SSLSession> onHandshake) {
    this.side = side;
    this.engines = engines;
    this.handshakes = handshakes;
    this.onHandshake = onHandshake;
  }

  @Override
  public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private interface Work {
    void run() throws SSLException;
  }

  private final class Logic extends TimerGraphStageLogic {
    private final AsyncCallback<Work> later = createAsyncCallback(Work::run);
    private final Handshakes.Handshake handshake =
        handshakes.new Handshake(() -> later.invoke(this::begin));

    private final KeyRenewal keys = new KeyRenewal();

    /** Received bytes that are not decrypted yet; after decryption, less than one record. */
    private ByteBuffer undecrypted = ByteBuffer.allocate(0);

    /** Records to be sent to the socket. */
    private ByteString pendingRecords = ByteString.emptyByteString();

    /**
     * How many of these bytes are replies of the TLS protocol, such as key updates, instead of
     * application data.
     */
    private int controlBytes;

    private boolean isHandshaking = true;
    private boolean isRunningTasks;

    /** The application has closed its direction. */
    private boolean isPlainInClosed;

    /** More bytes are needed to complete a record. */
    private boolean needsInput = true;

    /** The remote side has closed its direction. */
    private boolean isCipherInClosed;

    private boolean hasReceived;
    private boolean hasSent;

    /** The connection has ended, so that tasks which have yet to run are skipped. */
    private volatile boolean isAbandoned;

    /** The checks that found the handshake waiting for the remote side. */
    private int checks;

    private @Nullable SSLException failure;
    private SSLEngine engine;

    @SuppressWarnings("NullAway.Init") // begin sets the engine, and the handlers that use it
    Logic() {
      super(shape);
      setHandler(cipherIn, new FirstBytes());
      setHandler(plainIn, eagerTerminateInput());
      setHandler(cipherOut, new FirstDemand());
      setHandler(plainOut, eagerTerminateOutput());
    }

    @Override
    public void preStart() {
      scheduleOnce(DEADLINE, handshakes.deadline());
      if (side != Side.DIALLING) {
        startChecks();
        pull(cipherIn);
      }
    }

    @Override
    public void postStop() {
      abandon();
    }

    private void abandon() {
      isAbandoned = true;
      handshake.end();
    }

    private void startChecks() {
      Duration interval = handshakes.timeout().dividedBy(CHECKS_MAX);
      checks = 0;
      scheduleWithFixedDelay(HANDSHAKE, interval, interval);
    }

    private void begin() {
      setHandler(plainIn, new PlainInHandler());
      setHandler(cipherOut, new CipherOutHandler());
      setHandler(cipherIn, new CipherInHandler());
      setHandler(plainOut, new PlainOutHandler());
      cancelTimer(HANDSHAKE);
      runAside(() -> {
        engine = engines.get();
        engine.beginHandshake();
      });
    }

    /** Runs {@code work} on another thread, which has the engine to itself meanwhile. */
    private void runAside(Work work) {
      isRunningTasks = true;
      handshake.execute(
          hasSent,
          () -> {
            if (isAbandoned) {
              return;
            }
            try {
              work.run();
              later.invoke(this::onTasksDone);
            } catch (SSLException | RuntimeException e) {
              later.invoke(() -> failStage(e));
            }
          });
    }

    /** The remote side speaks no TLS. */
    private void passThrough(ByteString first) {
      cancelTimer(DEADLINE);
      cancelTimer(HANDSHAKE);
      setHandlers(cipherIn, plainOut, new PassThrough(this, cipherIn, plainOut));
      setHandlers(plainIn, cipherOut, new PassThrough(this, plainIn, cipherOut));
      emit(plainOut, first);
      if (isAvailable(cipherOut)) {
        pull(plainIn);
      }
    }

    @Override
    public void onTimer(Object key) {
      if (key.equals(HANDSHAKE)) {
        checkHandshake();
      } else if (key.equals(DEADLINE)) {
        fail(new SSLException(OVERLOADED));
      } else if (failure != null) {
        fail(failure);
      } else {
        completeStage();
      }
    }

    private void checkHandshake() {
      if (isRunningTasks) {
        return;
      }
      checks++;
      if (checks >= CHECKS_MAX || (checks >= CONTENDED_CHECKS_MAX && handshake.delaysOthers())) {
        long seconds = handshakes.timeout().toSeconds() * checks / CHECKS_MAX;
        fail(new SSLException("no TLS handshake within " + seconds + " s"));
      }
    }

    private void onTasksDone() {
      isRunningTasks = false;
      pump();
    }

    /** Makes all progress that is possible without waiting. */
    private void pump() {
      if (isRunningTasks) {
        return;
      }
      try {
        while (failure == null && step()) {
          // Until it has to wait for a port or for delegated tasks.
        }
      } catch (SSLException e) {
        sendAlert(e);
      }
      if (isRunningTasks) {
        pullInputs(); // to notice that the remote side leaves
      } else {
        // Not before: in a storm, the timers of those that wait for a thread would delay them all.
        if (isHandshaking && !isTimerActive(HANDSHAKE)) {
          startChecks();
        }
        send();
        pullInputs();
        completeIfDone();
      }
    }

    /** Makes one step; returns whether another one may be possible. */
    private boolean step() throws SSLException {
      if (isPlainInClosed && !isAvailable(plainIn) && !engine.isOutboundDone()) {
        engine.closeOutbound(); // close_notify follows the last data
      }
      return switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> runDelegatedTasks();
        case NEED_WRAP -> wrap(hasPlaintext() ? grab(plainIn) : ByteString.emptyByteString());
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN ->
            (isHandshaking || canDecrypt()) && !needsInput && unwrap();
        case FINISHED, NOT_HANDSHAKING -> exchange();
      };
    }

    private boolean hasPlaintext() {
      return !isHandshaking && isAvailable(plainIn);
    }

    /**
     * Whether received records may be decrypted. Not while too many protocol replies wait for the
     * socket, since decryption may cause more of them. Application data may wait meanwhile: the
     * remote side perhaps reads again only after its own data was read.
     */
    private boolean canDecrypt() {
      return (isAvailable(plainOut) || isClosed(plainOut)) && controlBytes < BATCH_BYTES;
    }

    private boolean runDelegatedTasks() throws SSLException {
      if (!isHandshaking && engine.getSession().getProtocol().equals(TLS_1_2)) {
        throw new SSLException(
            "TLS renegotiation is not supported"); // a handshake costs more than a request
      }
      runAside(() -> {
        Runnable task = engine.getDelegatedTask();
        if (task != null) {
          task.run();
        }
      });
      return false;
    }

    private boolean exchange() throws SSLException {
      onHandshakeDone();
      if (keys.requestIfDue(engine)) {
        return true;
      }
      if (canDecrypt() && !needsInput) {
        return unwrap();
      }
      return isAvailable(plainIn) && wrap(grab(plainIn));
    }

    private void onHandshakeDone() {
      if (isHandshaking) {
        isHandshaking = false;
        cancelTimer(DEADLINE);
        cancelTimer(HANDSHAKE);
        handshake.end();
        onHandshake.accept(engine.getSession());
      }
    }

    /**
     * Encrypts {@code plain}, or lets the engine produce a handshake record if it is empty. Returns
     * whether any record was produced.
     */
    private boolean wrap(ByteString plain) throws SSLException {
      int before = pendingRecords.size();
      ByteBuffer into = SCRATCH.get().clear();
      ByteBuffer[] from = partsOf(plain);
      int left = plain.size();
      boolean isOver = false;
      do {
        if (into.remaining() < engine.getSession().getPacketBufferSize()) {
          appendRecords(into);
        }
        SSLEngineResult result = engine.wrap(from, into);
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
          throw new SSLException("a record of more than " + RECORD_BYTES + " bytes");
        }
        isOver = result.getStatus() == Status.CLOSED;
        left -= result.bytesConsumed();
      } while (left > 0 && !isOver);
      appendRecords(into);
      controlBytes += plain.isEmpty() ? pendingRecords.size() - before : 0;
      return pendingRecords.size() > before && !isOver;
    }

    /** The engine copies its input into each record anyway, so the parts need not be joined. */
    private ByteBuffer[] partsOf(ByteString plain) {
      if (plain.isCompact()) {
        return new ByteBuffer[] {plain.asByteBuffer()};
      }
      List<ByteBuffer> parts = new ArrayList<>();
      plain.getByteBuffers().forEach(parts::add);
      return parts.toArray(new ByteBuffer[0]);
    }

    private void appendRecords(ByteBuffer into) {
      if (into.position() > 0) {
        pendingRecords = pendingRecords.concat(copyOf(into));
      }
    }

    private ByteString copyOf(ByteBuffer from) {
      byte[] bytes = new byte[from.flip().remaining()];
      from.get(bytes);
      from.clear();
      return ByteString.fromArrayUnsafe(bytes);
    }

    /**
     * Decrypts records: one during a handshake, and otherwise all available ones up to the batch
     * size.
     */
    private boolean unwrap() throws SSLException {
      ByteBuffer into = SCRATCH.get().clear();
      SSLEngineResult result;
      do {
        result = engine.unwrap(undecrypted, into);
      } while (result.getStatus() == Status.OK
          && result.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING
          && undecrypted.hasRemaining()
          && into.position() < BATCH_BYTES);
      needsInput = result.getStatus() == Status.BUFFER_UNDERFLOW || !undecrypted.hasRemaining();
      if (needsInput && undecrypted.position() > 0) {
        // An idle connection keeps no buffer.
        undecrypted = ByteBuffer.allocate(undecrypted.remaining()).put(undecrypted).flip();
      }
      if (into.position() > 0 && !isClosed(plainOut)) {
        push(plainOut, copyOf(into));
      }
      if (result.getStatus() == Status.CLOSED) {
        needsInput = true;
        complete(plainOut);
      }
      return !needsInput || result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    private void receive(ByteString records) {
      if (undecrypted.hasRemaining()) {
        ByteBuffer all = ByteBuffer.allocate(undecrypted.remaining() + records.size());
        records.copyToBuffer(all.put(undecrypted));
        undecrypted = all.flip();
      } else {
        // The engine decrypts in place. The socket reads into a new array each time.
        undecrypted = ByteBuffer.wrap(records.toArrayUnsafe());
      }
      needsInput = false;
      hasReceived = true;
      keys.received(records.size());
    }

    /** Sends pending records to the socket. */
    private void send() {
      if (!pendingRecords.isEmpty() && isAvailable(cipherOut)) {
        push(cipherOut, pendingRecords);
        hasSent = true;
        pendingRecords = ByteString.emptyByteString();
        controlBytes = 0;
      }
      if (pendingRecords.isEmpty() || isClosed(cipherOut)) {
        if (failure != null) {
          fail(failure);
        } else if (isPlainInClosed && engine.isOutboundDone()) {
          complete(cipherOut);
        }
      }
    }

    /**
     * Ends both directions with a failure. Sent records, such as an alert, still reach the socket.
     */
    private void fail(SSLException why) {
      abandon();
      complete(cipherOut);
      fail(plainOut, why);
      cancel(plainIn, why);
      cancel(cipherIn);
    }

    private void failAsAbandoned() {
      if (!isAbandoned) {
        handshake.countAbandoned();
      }
      fail(new SSLException("the peer closed the connection during the TLS handshake"));
    }

    private void completeIfDone() {
      if (isCipherInClosed && (needsInput || isClosed(plainOut))) {
        if (isHandshaking && failure == null && hasReceived) {
          failAsAbandoned();
        } else {
          completeStage();
        }
      }
    }

    private void pullInputs() {
      boolean reads = isHandshaking || canDecrypt();
      if (needsInput
          && reads
          && failure == null
          && !hasBeenPulled(cipherIn)
          && !isClosed(cipherIn)) {
        pull(cipherIn);
      }
      boolean writes = !isHandshaking && pendingRecords.isEmpty() && failure == null;
      if (writes && !isClosed(plainIn) && !hasBeenPulled(plainIn) && !isAvailable(plainIn)) {
        pull(plainIn);
      }
    }

    /** Remembers the failure, and encrypts the alert that informs the remote side. */
    private void sendAlert(SSLException e) {
      failure = e;
      scheduleOnce(END, LINGER);
      try {
        while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
            && wrap(ByteString.emptyByteString())) {
          // The engine may have several records to send.
        }
      } catch (SSLException again) {
        e.addSuppressed(again);
      }
    }

    /** Collects what an accepted connection sends before its turn. Ends if the client leaves. */
    private final class FirstBytes extends AbstractInHandler {
      private boolean isWithinFirstRecord() {
        int body = undecrypted.remaining() - RECORD_HEAD_BYTES;
        return undecrypted.get(0) == HANDSHAKE_RECORD
            && (body < 0 || body < undecrypted.getShort(RECORD_HEAD_BYTES - Short.BYTES));
      }

      @Override
      public void onPush() {
        ByteString bytes = grab(cipherIn);
        if (side == Side.ACCEPTING_PLAIN_TOO && !hasReceived && bytes.head() != HANDSHAKE_RECORD) {
          passThrough(bytes);
          return;
        }
        receive(bytes);
        boolean hasHello = !isWithinFirstRecord();
        if (handshake.await(bytes.size(), hasHello)) {
          if (hasHello) {
            cancelTimer(HANDSHAKE);
          }
          pull(cipherIn);
        } else {
          fail(new SSLException(OVERLOADED));
        }
      }

      @Override
      public void onUpstreamFinish() {
        if (hasReceived) {
          failAsAbandoned();
        } else {
          completeStage();
        }
      }
    }

    /** Waits until the socket asks for data, which tells that a dialled connection is open. */
    private final class FirstDemand extends AbstractOutHandler {
      @Override
      public void onPull() {
        if (side == Side.DIALLING) {
          begin();
        }
      }
    }

    /** Plaintext from the application. */
    private final class PlainInHandler extends AbstractInHandler {
      @Override
      public void onPush() {
        pump();
      }

      @Override
      public void onUpstreamFinish() {
        isPlainInClosed = true;
        pump();
      }
    }

    /** Records to the socket. */
    private final class CipherOutHandler extends AbstractOutHandler {
      @Override
      public void onPull() {
        pump();
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        if (!(cause instanceof SubscriptionWithCancelException.NonFailureCancellation)) {
          failStage(cause);
        } else if (!isCipherInClosed) {
          scheduleOnce(END, LINGER); // the failure arrives by the other direction
        }
      }
    }

    /** Records from the socket. */
    private final class CipherInHandler extends AbstractInHandler {
      @Override
      public void onPush() {
        receive(grab(cipherIn));
        pump();
      }

      @Override
      public void onUpstreamFinish() {
        isCipherInClosed = true;
        if (!isRunningTasks) {
          completeIfDone();
        } else if (!hasSent) {
          failAsAbandoned(); // no handshake completes without an answer
        }
      }
    }

    /** Plaintext to the application. */
    private final class PlainOutHandler extends AbstractOutHandler {
      @Override
      public void onPull() {
        pump();
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        // The remote side may still want the data of the other direction.
        cancel(cipherIn, cause);
        if (isClosed(plainIn)) {
          cancelStage(cause);
        }
      }
    }
  }
}
