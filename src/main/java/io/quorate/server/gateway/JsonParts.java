package io.quorate.server.gateway;

import com.google.protobuf.CodedInputStream;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.ResponseBody;
import io.quorate.net.http.StreamMemory;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response to a call whose message is sent in parts, since it is large. Its text is printed in
 * parts as well, as far as fields are complete, so that a response of any size holds no more memory
 * than in gRPC. A call that fails after its first part resets the response: its status was sent.
 */
final class JsonParts implements ResponseBody {
  /** About how much text is printed at once. */
  private static final int TEXT_BYTES = 64 * 1024;

  private final ResponseBody message;
  private final StreamMemory memory;
  private final MessagePrinter printer;
  // The fields that are being printed, and the size of the part that they came with.
  private @Nullable CodedInputStream fields;
  private int fieldsBytes;
  // The beginning of a field whose end is still to come.
  private byte[] rest = new byte[0];
  private boolean isBegun;
  private boolean isEnded;
  private boolean isFailed;

  JsonParts(MessageType type, ResponseBody message, StreamMemory memory) {
    this.message = message;
    this.memory = memory;
    this.printer = MessagePrinter.begin(type);
  }

  @Override
  public void attach(Runnable wake) {
    message.attach(wake);
  }

  @Override
  public @Nullable BodyPart poll() {
    while (fields != null || readOn()) {
      BodyPart text = isEnded ? printer.end() : print();
      if (text.length() > 0) {
        memory.add(text.length());
        return text;
      }
    }
    return null;
  }

  private BodyPart print() {
    if (printer.print(Objects.requireNonNull(fields), TEXT_BYTES)) {
      fields = null;
      memory.release(fieldsBytes);
    }
    return printer.take();
  }

  /** Takes the next part. Returns whether there is something to print. */
  private boolean readOn() {
    if (isEnded || isFailed) {
      return false;
    }
    BodyPart part = message.poll();
    if (part != null) {
      fields = wholeFields(part);
      fieldsBytes = part.length();
      return true;
    }
    HeaderFields trailers = message.pollEnd();
    if (trailers != null) {
      isEnded = GrpcStatus.of(trailers).isOk() && rest.length == 0;
      isFailed = !isEnded;
    }
    return isEnded;
  }

  private CodedInputStream wholeFields(BodyPart part) {
    int from = isBegun ? 0 : FramedMessage.PREFIX_BYTES;
    isBegun = true;
    byte[] bytes = part.unsafeArray();
    int to = part.length();
    if (rest.length > 0) {
      bytes = Arrays.copyOf(rest, rest.length + part.length());
      System.arraycopy(part.unsafeArray(), 0, bytes, rest.length, part.length());
      to = bytes.length;
    }
    int end = WireFields.end(bytes, from, to);
    rest = Arrays.copyOfRange(bytes, end, to);
    return MessagePrinter.input(bytes, from, end - from);
  }

  @Override
  public @Nullable HeaderFields pollEnd() {
    return isEnded ? HeaderFields.NONE : null;
  }

  @Override
  public boolean isAborted() {
    return isFailed || message.isAborted();
  }

  @Override
  public boolean isRequestPaused() {
    return message.isRequestPaused();
  }

  @Override
  public void cancel() {
    message.cancel();
  }
}
