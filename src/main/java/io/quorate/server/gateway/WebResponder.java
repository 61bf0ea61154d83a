package io.quorate.server.gateway;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.ForwardingResponder;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.Responder;
import io.quorate.net.http.ResponseBody;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes the gRPC response to a call, and sends it as gRPC-Web: the same frames, and the status in a
 * last frame, since scripts cannot read trailers.
 */
final class WebResponder implements ForwardingResponder {
  private static final byte TRAILERS_FLAG = (byte) 0x80;

  /** How many bytes are encoded as text at once; a multiple of three needs no padding. */
  private static final int SLICE_BYTES = 48 * 1024;

  private final Responder out;
  private final boolean text;

  private volatile @Nullable Body body;

  /**
   * @param text whether to encode the frames in base64
   */
  WebResponder(Responder out, boolean text) {
    this.out = out;
    this.text = text;
  }

  @Override
  public Responder out() {
    return out;
  }

  @Override
  public boolean respond(
      HeaderFields head, @Nullable BodyPart message, @Nullable HeaderFields trailers) {
    return respond(head.status(), message, GrpcStatus.of(trailers == null ? head : trailers));
  }

  /** Ends the call because its request is malformed. */
  void refuse(GrpcStatus status) {
    Body streamed = body;
    if (streamed == null) {
      respond(200, null, status);
    } else {
      streamed.refuse(status);
    }
  }

  private boolean respond(int httpStatus, @Nullable BodyPart message, GrpcStatus status) {
    byte[] frames = lastFrame(status);
    if (message != null) {
      int length = message.length();
      frames =
          ByteBuffer.allocate(length + frames.length)
              .put(message.unsafeArray(), 0, length)
              .put(frames)
              .array();
      memory().release(length);
    }
    return out.respond(head(httpStatus), encoded(frames), null);
  }

  @Override
  public boolean stream(HeaderFields head, ResponseBody frames) {
    Body streamed = new Body(frames);
    body = streamed;
    return out.stream(head(200), streamed);
  }

  private HeaderFields head(int httpStatus) {
    String type = text ? "application/grpc-web-text+proto" : "application/grpc-web+proto";
    return HeaderFields.response(httpStatus, Map.of("content-type", type));
  }

  private static byte[] lastFrame(GrpcStatus status) {
    byte[] lines = status.lines().getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(FramedMessage.PREFIX_BYTES + lines.length)
        .put(TRAILERS_FLAG)
        .putInt(lines.length)
        .put(lines)
        .array();
  }

  private BodyPart encoded(byte[] bytes) {
    BodyPart part = FramedMessage.raw(text ? Base64.getEncoder().encode(bytes) : bytes);
    memory().add(part.length());
    return part;
  }

  /** The frames of a streamed response. One that fails within a message is reset. */
  private final class Body implements ResponseBody {
    private final ResponseBody frames;
    private final ByteBuffer prefix = ByteBuffer.allocate(FramedMessage.PREFIX_BYTES);
    private ByteBuffer taken = ByteBuffer.allocate(0);
    private int missingBytes;
    private @Nullable GrpcStatus refusal;
    private @Nullable Runnable wake;
    private boolean ended;

    Body(ResponseBody frames) {
      this.frames = frames;
    }

    void refuse(GrpcStatus status) {
      refusal = status;
      frames.cancel();
      if (wake != null) {
        wake.run();
      }
    }

    @Override
    public void attach(Runnable newWake) {
      wake = newWake;
      frames.attach(newWake);
    }

    @Override
    public @Nullable BodyPart poll() {
      if (!taken.hasRemaining()) {
        BodyPart part = frames.poll();
        if (part == null) {
          return pollLastFrame();
        }
        taken = ByteBuffer.wrap(part.unsafeArray(), 0, part.length());
        followFrames(taken.duplicate());
      }
      byte[] slice = new byte[Math.min(SLICE_BYTES, taken.remaining())];
      if (!taken.get(slice).hasRemaining()) {
        taken = ByteBuffer.allocate(0); // An idle stream keeps no message.
      }
      memory().release(slice.length);
      return encoded(slice);
    }

    private void followFrames(ByteBuffer bytes) {
      while (bytes.hasRemaining()) {
        int skipped = Math.min(missingBytes, bytes.remaining());
        missingBytes -= skipped;
        bytes.position(bytes.position() + skipped);
        if (skipped == 0 && !prefix.put(bytes.get()).hasRemaining()) {
          missingBytes = prefix.getInt(1);
          prefix.clear();
        }
      }
    }

    private @Nullable BodyPart pollLastFrame() {
      HeaderFields trailers = ended ? null : frames.pollEnd();
      GrpcStatus status = trailers == null ? refusal : GrpcStatus.of(trailers);
      if (ended || status == null) {
        return null;
      }
      ended = true;
      return isAborted() ? null : encoded(lastFrame(status));
    }

    @Override
    public @Nullable HeaderFields pollEnd() {
      return ended && !isAborted() ? HeaderFields.NONE : null;
    }

    @Override
    public boolean isAborted() {
      return (ended && (missingBytes > 0 || prefix.position() > 0)) || frames.isAborted();
    }

    @Override
    public boolean isRequestPaused() {
      return frames.isRequestPaused();
    }

    @Override
    public void cancel() {
      frames.cancel();
    }
  }
}
