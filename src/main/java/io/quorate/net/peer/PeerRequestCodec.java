package io.quorate.net.peer;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import org.apache.pekko.util.ByteString;

/**
 * The frames of request connections. Each has a type and the id of the request, followed by the
 * kind and content of the request, the content of the response, or an error text.
 */
final class PeerRequestCodec {
  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int ERROR = 3;

  private static final int HEAD_BYTES = 1 + Long.BYTES;

  private PeerRequestCodec() {}

  /** A request. */
  record Request(long id, int kind, Bytes content) {}

  /**
   * The response to a request.
   *
   * @param answered false if {@code content} is an error text
   */
  record Response(long id, boolean answered, Bytes content) {}

  static SendQueue.Frame encode(Request request) {
    Bytes head =
        new ByteWriter(HEAD_BYTES + Integer.BYTES)
            .put(REQUEST)
            .putLong(request.id())
            .putInt(request.kind())
            .toBytes();
    return new SendQueue.BytesFrame(head, request.content(), true);
  }

  static SendQueue.Frame encode(Response reply) {
    Bytes head =
        new ByteWriter(HEAD_BYTES)
            .put(reply.answered() ? RESPONSE : ERROR)
            .putLong(reply.id())
            .toBytes();
    return new SendQueue.BytesFrame(head, reply.content(), reply.answered());
  }

  /** Decodes a request; throws {@link IllegalArgumentException} for any other frame. */
  static Request decodeRequest(ByteString frame) {
    ByteReader in = Frames.reader(frame);
    if (in.get() != REQUEST) {
      throw new IllegalArgumentException("not a request");
    }
    return new Request(in.getLong(), in.getInt(), Frames.rest(frame, HEAD_BYTES + Integer.BYTES));
  }

  /** Decodes a response; throws {@link IllegalArgumentException} for any other frame. */
  static Response decodeResponse(ByteString frame) {
    ByteReader in = Frames.reader(frame);
    int type = in.get();
    if (type != RESPONSE && type != ERROR) {
      throw new IllegalArgumentException("not a response: type " + type);
    }
    return new Response(in.getLong(), type == RESPONSE, Frames.rest(frame, HEAD_BYTES));
  }
}
