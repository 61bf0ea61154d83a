package io.quorate.server.gateway;

import io.quorate.base.EtcdException;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.PartialMessage;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents of a request, and passes them on as messages of a call. The call starts with
 * the first one, so that a malformed request is no call. What follows the only document of a unary
 * call is ignored. A malformed document in a stream ends the client's half of it, as in etcd. Not
 * thread-safe.
 */
final class JsonRequest implements RequestReader {
  private static final byte[] EMPTY = {'{', '}'};

  /**
   * The room for which a document of unknown size waits. It must not grow with {@code
   * --max-request-bytes}, or a small heap would never have it. A larger document takes more room as
   * it arrives.
   */
  private static final int UNKNOWN_SIZE_BYTES = GrpcLimits.DEFAULT_MAX_REQUEST_BYTES / 3 * 4;

  private final GatewayRoutes.Route route;
  private final int documentBytesMax;
  private final long expectedBytes;
  private final Supplier<RequestReader> calls;
  private final Responder out;
  private final DocumentScanner scanner = new DocumentScanner();
  // The beginning of a document whose end is still to come.
  private final PartialMessage begun;
  private @Nullable RequestReader call;
  private boolean isDone;

  /**
   * @param documentBytesMax the largest document
   * @param bodyBytes the size of all documents, or -1 if that is unknown
   * @param calls starts the call
   * @param out takes the refusal of a document
   */
  JsonRequest(
      GatewayRoutes.Route route,
      int documentBytesMax,
      long bodyBytes,
      Supplier<RequestReader> calls,
      Responder out) {
    this.route = route;
    this.documentBytesMax = documentBytesMax;
    long bytesMax = bodyBytes < 0 ? UNKNOWN_SIZE_BYTES : bodyBytes;
    this.expectedBytes =
        Math.min(
            documentBytesMax,
            route.streamsRequests() ? Math.min(bytesMax, UNKNOWN_SIZE_BYTES) : bytesMax);
    this.calls = calls;
    this.out = out;
    this.begun = out.partialMessage();
  }

  @Override
  public void onData(byte[] array, int offset, int length) {
    try {
      read(array, offset, offset + length);
    } catch (EtcdException e) {
      refuse(e);
    }
  }

  private void read(byte[] array, int from, int to) {
    if (!isDone) {
      begun.check();
    }
    int at = from;
    while (at < to && !isDone) {
      int end = scanner.scan(array, at, to);
      if (end < 0) {
        keep(array, at, to);
        return;
      }
      if (begun.size() == 0) {
        pass(array, at, end);
      } else {
        keep(array, at, end);
        byte[] document = begun.take();
        pass(document, 0, document.length);
      }
      at = end;
    }
  }

  private void keep(byte[] array, int from, int to) {
    long bytes = begun.size() + (long) to - from;
    if (bytes > documentBytesMax) {
      // As in etcd, wrong syntax comes before the size.
      MessageParser.checkBeginning(begun.take());
      throw GrpcLimits.tooLarge(bytes, documentBytesMax);
    }
    if (scanner.isBegun() || begun.size() > 0) {
      begun.add(array, from, to, bytes > PartialMessage.SMALL_BYTES_MAX ? expectedBytes : bytes);
    }
  }

  private void pass(byte[] document, int from, int to) {
    FramedMessage message = MessageParser.parse(route.request(), document, from, to);
    RequestReader started = start();
    started.onData(message.unsafeArray(), 0, message.length());
    if (!route.streamsRequests()) {
      endCall();
    }
  }

  private RequestReader start() {
    RequestReader started = call;
    if (started == null) {
      started = calls.get();
      call = started;
    }
    return started;
  }

  private void endCall() {
    isDone = true;
    start().onEnd();
  }

  @Override
  public void onEnd() {
    if (isDone) {
      return;
    }
    try {
      if (scanner.isBegun()) {
        throw DocumentScanner.malformed("unexpected EOF");
      }
      if (!route.streamsRequests()) {
        pass(EMPTY, 0, EMPTY.length);
      }
      if (!isDone) {
        endCall();
      }
    } catch (EtcdException e) {
      refuse(e);
    }
  }

  private void refuse(EtcdException reason) {
    begun.clear();
    if (call == null) {
      isDone = true;
      JsonResponder.refuse(out, new GrpcStatus(reason.code(), reason.text()));
    } else {
      endCall();
    }
  }

  /** As in etcd: a watch or a wait for a lock would otherwise last as long as nothing happens. */
  @Override
  public boolean endsWithInput() {
    return true;
  }

  @Override
  public void onCancel() {
    isDone = true;
    if (call != null) {
      call.onCancel();
    }
  }
}
