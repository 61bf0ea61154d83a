package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.quorate.base.Heap;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.ConnectionGuard;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A request and its response. Handlers answer with {@link #respond} or {@link #stream}, from any
 * thread; the first answer counts. Everything else runs on the connection's thread.
 */
abstract class HttpExchange implements Responder, WaitingExchanges.Waiter {
  /**
   * How many bytes of a {@link ResponseBody} the codec may hold. A larger part is taken if nothing
   * else is there.
   */
  private static final int UNSENT_BYTES_MAX = 128 * 1024;

  /** The heap memory of a part in the codec besides its bytes, rounded up. */
  private static final int PART_OVERHEAD_BYTES = 256;

  /** A larger frame is read in slices, so that its reader can be paused in between. */
  private static final int SLICE_BYTES = 16 * 1024;

  /** The heap memory of unread data besides its bytes, rounded up. */
  private static final int UNREAD_OVERHEAD_BYTES = 128;

  private sealed interface Response permits Whole, Streamed {}

  private record Whole(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers)
      implements Response {}

  private record Streamed(HeaderFields head, ResponseBody body) implements Response {}

  /** Replaces the response of an exchange that is over, whose memory no longer counts. */
  private static final Response DISCARDED = new Whole(HeaderFields.NONE, null, null);

  /**
   * @param windowBytes how much of it the client's window still lacks
   */
  private record Unread(ByteBuffer data, int windowBytes) {
    long heapBytes() {
      return Heap.sizeOf(data.capacity()) + UNREAD_OVERHEAD_BYTES;
    }
  }

  private final ReadyExchanges ready;
  private final WaitingExchanges waiting;
  private final ConnectionMemory connectionMemory;
  private final ConnectionGuard guard;
  private final StreamMemory memory;

  private final AtomicReference<@Nullable Response> response = new AtomicReference<>();
  private volatile boolean over;

  private RequestReader reader = RequestReader.IGNORE;
  private @Nullable PartialMessage partialMessage;
  // Received while the request was paused, or waited for memory.
  private final ArrayDeque<Unread> unread = new ArrayDeque<>(0);
  private @Nullable HeapClaim unreadClaim;
  private boolean requestEnded;
  private boolean endDelivered;
  private boolean attached;
  private boolean started;
  private boolean ended;
  private int unsentBytes;

  HttpExchange(ConnectionContext context) {
    this.ready = context.ready();
    this.waiting = context.waiting();
    this.connectionMemory = context.memory();
    this.guard = context.guard();
    this.memory = new StreamMemory(connectionMemory.holder());
  }

  static ByteBuf buffer(BodyPart part) {
    return Unpooled.wrappedBuffer(part.unsafeArray(), 0, part.length());
  }

  @Override
  public final StreamMemory memory() {
    return memory;
  }

  @Override
  public final ConnectionGuard guard() {
    return guard;
  }

  @Override
  public final PartialMessage partialMessage() {
    PartialMessage held = partialMessage;
    if (held == null) {
      held = new PartialMessage(memory.holder());
      partialMessage = held;
    }
    return held;
  }

  @Override
  public final boolean respond(
      HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    memory.addFields(head);
    if (trailers != null) {
      memory.addFields(trailers);
    }
    return answer(new Whole(head, body, trailers));
  }

  @Override
  public final boolean stream(HeaderFields head, ResponseBody body) {
    memory.addFields(head);
    boolean first = answer(new Streamed(head, body));
    if (!first || over) {
      body.cancel();
    }
    return first;
  }

  private boolean answer(Response answer) {
    if (!response.compareAndSet(null, answer)) {
      return false;
    }
    ready.add(this);
    return true;
  }

  // ---- the request

  /** Passes the request to its handler. */
  final void begin(HttpHandler handler, RequestHead head) {
    try {
      reader = handler.handle(head, this);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    if (over) {
      reader.onCancel();
    }
  }

  /** The next bytes of the request; {@link #taken} tells when the reader has got them. */
  final void onData(ByteBuf data) {
    byte[] array = data.array();
    int from = data.arrayOffset() + data.readerIndex();
    int to = from + data.readableBytes();
    int at = from;
    while (at < to && unread.isEmpty() && mayRead()) {
      int length = Math.min(SLICE_BYTES, to - at);
      read(array, at, length);
      at += length;
    }
    // A message that has to wait gets no window for its rest.
    boolean waits = partialMessage != null && partialMessage.needsAdmission() && !mayRead();
    int takenBytes = waits ? 0 : at - from;
    taken(takenBytes);
    if (at < to || waits) {
      Unread rest =
          new Unread(ByteBuffer.wrap(Arrays.copyOfRange(array, at, to)), to - from - takenBytes);
      unread.add(rest);
      if (!unreadClaim().tryAdd(rest.heapBytes())) {
        unreadClaim().add(rest.heapBytes());
        refuse();
      }
    }
  }

  @Override
  public final boolean putBack(byte[] array, int from, int to) {
    Unread rest = new Unread(ByteBuffer.wrap(Arrays.copyOfRange(array, from, to)), 0);
    unread.addFirst(rest);
    unreadClaim().add(rest.heapBytes());
    return true;
  }

  private HeapClaim unreadClaim() {
    HeapClaim claim = unreadClaim;
    if (claim == null) {
      claim = memory.holder().claim(HeapUse.BUFFERS);
      unreadClaim = claim;
    }
    return claim;
  }

  /** Whether data waits for the reader, so that the client is to send no more. */
  final boolean hasUnread() {
    return !unread.isEmpty();
  }

  private void read(byte[] array, int offset, int length) {
    if (over || ended) {
      return;
    }
    try {
      reader.onData(array, offset, length);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Whether the reader gets more now. A large message may begin to wait for memory. */
  private boolean mayRead() {
    PartialMessage partial = partialMessage;
    if (over || ended || (partial != null && partial.isRefused())) {
      return true;
    }
    if (response.get() instanceof Streamed streamed && streamed.body().isRequestPaused()) {
      return false;
    }
    if (partial == null || !partial.needsAdmission() || (waiting.isEmpty() && admit())) {
      return true;
    }
    waiting.add(this, System.nanoTime());
    return false;
  }

  private boolean admit() {
    boolean admitted = partialMessage().admit();
    if (admitted) {
      expectLargeMessage(partialMessage().expectedBytes());
    }
    return admitted;
  }

  @Override
  public final boolean readIfAdmitted() {
    if (!ended && !admit()) {
      return false;
    }
    waiting.remove(this);
    readUnread();
    return true;
  }

  /** The reader finds the refusal when it gets the data that has waited. */
  @Override
  public final void refuse() {
    waiting.remove(this);
    partialMessage().refuse();
    readUnread();
  }

  private void readUnread() {
    while (!unread.isEmpty() && mayRead()) {
      Unread next = unread.element();
      ByteBuffer data = next.data();
      int at = data.position();
      int length = Math.min(SLICE_BYTES, data.remaining());
      data.position(at + length);
      if (!data.hasRemaining()) {
        unread.remove();
        unreadClaim().release(next.heapBytes());
        taken(next.windowBytes());
      }
      read(data.array(), data.arrayOffset() + at, length);
    }
    endRequest();
  }

  /** The request is complete. */
  final void onRequestEnd() {
    requestEnded = true;
    endRequest();
  }

  private void endRequest() {
    if (!requestEnded || endDelivered || !unread.isEmpty()) {
      return;
    }
    endDelivered = true;
    if (over || ended) {
      return;
    }
    try {
      reader.onEnd();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Whether the request is complete. */
  final boolean isRequestEnded() {
    return requestEnded;
  }

  /** Whether the exchange is over when the client closes its side of the connection. */
  final boolean endsWithInput() {
    return !requestEnded || reader.endsWithInput();
  }

  private void fail(Throwable failure) {
    guard.report(failure);
    if (!guard.hasFailed()) {
      reset();
    }
  }

  // ---- the response

  /** There is something to send, or the request may continue. */
  final void onReady() {
    Response answer = response.get();
    if (over || answer == null || guard.hasFailed()) {
      return;
    }
    try {
      send(answer);
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void send(Response answer) {
    if (answer instanceof Whole whole) {
      if (!started) {
        started = true;
        ended = true;
        sendWhole(whole);
      }
      return;
    }
    Streamed streamed = (Streamed) answer;
    if (!attached) {
      attached = true;
      streamed.body().attach(() -> ready.add(this));
    }
    readUnread();
    if (beginParts(streamed)) {
      sendParts(streamed.body());
    }
  }

  /** Writes the head of a streamed response once it is known. */
  private boolean beginParts(Streamed streamed) {
    if (!started) {
      HeaderFields head = streamed.body().pollHead(streamed.head());
      if (head == null) {
        return false;
      }
      started = true;
      writeHead(head);
    }
    return true;
  }

  private void sendWhole(Whole whole) {
    BodyPart body = whole.body();
    ChannelFuture written = write(whole.head(), body, whole.trailers());
    if (body != null) {
      int length = body.length();
      connectionMemory.addUnsentParts(1);
      written.addListener(done -> sent(length));
    }
  }

  private void sendParts(ResponseBody body) {
    while (!ended && !over && !guard.hasFailed()) {
      if (body.isAborted()) {
        reset();
        return;
      }
      if (unsentBytes >= UNSENT_BYTES_MAX) {
        return;
      }
      BodyPart part = body.poll();
      if (part == null) {
        HeaderFields trailers = body.pollEnd();
        if (trailers != null) {
          ended = true;
          memory.addFields(trailers);
          writeEnd(trailers);
        } else if (body.isAborted()) {
          reset();
        }
        return;
      }
      memory.add(PART_OVERHEAD_BYTES);
      int length = part.length() + PART_OVERHEAD_BYTES;
      unsentBytes += length;
      connectionMemory.addUnsentParts(1);
      writePart(part)
          .addListener(done -> {
            unsentBytes -= length;
            sent(length);
            ready.add(this);
          });
    }
  }

  private void sent(int length) {
    connectionMemory.addUnsentParts(-1);
    memory.release(length);
  }

  /** The client has reset the stream, or the exchange is complete, or the connection is closed. */
  final void onOver() {
    if (over) {
      return;
    }
    over = true;
    unread.clear();
    if (unreadClaim != null) {
      unreadClaim.close();
      waiting.remove(this);
    }
    guard.execute(reader::onCancel);
    reader = RequestReader.IGNORE;
    if (response.getAndUpdate(sent -> sent == null ? null : DISCARDED)
        instanceof Streamed streamed) {
      guard.execute(streamed.body()::cancel);
    }
    memory.close();
    if (partialMessage != null) {
      partialMessage.clear();
    }
  }

  // ---- what the versions of HTTP do differently

  /** Writes a whole response. The future completes when the client's socket has taken it. */
  abstract ChannelFuture write(
      HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers);

  /** Writes the beginning of a response. */
  abstract void writeHead(HeaderFields head);

  /** Writes a part of the body. The future completes when the client's socket has taken it. */
  abstract ChannelFuture writePart(BodyPart part);

  /** Ends the response. */
  abstract void writeEnd(HeaderFields trailers);

  /** The reader has taken {@code bytes}, so the client may send as many more. */
  void taken(int bytes) {}

  /** There is room for a large message, so the client may send faster. */
  void expectLargeMessage(long bytes) {}

  /** Gives the exchange up. */
  abstract void reset();
}
