package io.quorate.server.gateway;

import com.google.protobuf.CodedInputStream;
import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.ResponseBody;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A response whose messages arrive in parts. Their text is printed in parts as well, as far as
 * fields are complete, so that a message may have any size.
 *
 * <p>A stream has one document a line. Clients such as etcd3gw parse each chunk of HTTP/1.1 as one
 * document, so a line is sent as one part, as far as the heap account has room for it. The head of
 * a stream waits for the first text, since the call may be refused instead.
 *
 * <p>A call that fails within a document resets the response. So does a field for which the heap
 * account has no room.
 */
final class JsonBody implements ResponseBody {
  /** About how much text is printed at once. */
  private static final int TEXT_BYTES = 64 * 1024;

  /** A longer line is sent in several parts. */
  private static final int LINE_BYTES_MAX = 32 << 20;

  private final MessageType type;
  private final boolean isStream;
  private final ResponseBody messages;
  private final StreamMemory memory;
  // The text of an incomplete line, and its memory, which includes the copy that joins it.
  private final List<BodyPart> line = new ArrayList<>(1);
  private final HeapClaim lineClaim;
  // The bytes that were taken from the call, and not yet passed to the printer.
  private ByteBuffer taken = ByteBuffer.allocate(0);
  // Their memory if they were joined from several parts, for one large field.
  private final HeapClaim joinedClaim;
  // The printer of the message that has begun, and how much of that message it has yet to get.
  private @Nullable MessagePrinter printer;
  private int missingBytes;
  // The fields that are being printed, and the bytes to release after them.
  private @Nullable CodedInputStream fields;
  private int usedBytes;
  private @Nullable BodyPart first;
  private @Nullable GrpcStatus status;

  JsonBody(MessageType type, boolean isStream, ResponseBody messages, StreamMemory memory) {
    this.type = type;
    this.isStream = isStream;
    this.messages = messages;
    this.memory = memory;
    this.lineClaim = memory.holder().claim(HeapUse.RESPONSES);
    this.joinedClaim = memory.holder().claim(HeapUse.RESPONSES);
  }

  @Override
  public void attach(Runnable wake) {
    messages.attach(wake);
  }

  @Override
  public @Nullable HeaderFields pollHead(HeaderFields preset) {
    if (!isStream) {
      return preset;
    }
    first = next();
    GrpcStatus end = status;
    if (end != null && !end.isOk()) {
      return JsonHead.refused(preset, end);
    }
    return first != null || end != null || isAborted() ? JsonHead.answered(preset) : null;
  }

  @Override
  public @Nullable BodyPart poll() {
    BodyPart text = first == null ? next() : first;
    first = null;
    return text;
  }

  private @Nullable BodyPart next() {
    for (BodyPart text = nextText(); text != null; text = nextText()) {
      line.add(text);
      if (!isStream
          || printer == null
          || lineClaim.bytes() >= 2L * LINE_BYTES_MAX
          || !lineClaim.tryAddSpare(2L * text.length())) {
        BodyPart part = line.size() == 1 ? text : joined(line);
        line.clear();
        memory.add(part.length());
        lineClaim.set(0);
        return part;
      }
    }
    return null;
  }

  private static BodyPart joined(List<BodyPart> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(BodyPart::length).sum());
    parts.forEach(part -> all.put(part.unsafeArray(), 0, part.length()));
    return FramedMessage.raw(all.array());
  }

  private @Nullable BodyPart nextText() {
    BodyPart text = print();
    while (text == null && take()) {
      text = print();
    }
    return text == null ? end() : text;
  }

  /** The next text of the bytes that were taken; null if more are needed. */
  private @Nullable BodyPart print() {
    MessagePrinter current = printer == null ? beginMessage() : printer;
    CodedInputStream in = current == null || fields != null ? fields : wholeFields();
    if (current == null || in == null) {
      return null;
    }
    if (!current.print(in, TEXT_BYTES)) {
      return current.take();
    }
    fields = null;
    if (!taken.hasRemaining()) {
      joinedClaim.set(0);
    }
    memory.release(usedBytes);
    usedBytes = 0;
    if (missingBytes > 0) {
      return current.take();
    }
    printer = null;
    return current.end();
  }

  private @Nullable MessagePrinter beginMessage() {
    if (taken.remaining() >= FramedMessage.PREFIX_BYTES) {
      taken.get(); // Our services compress nothing.
      missingBytes = taken.getInt();
      usedBytes = FramedMessage.PREFIX_BYTES;
      printer = isStream ? MessagePrinter.beginResult(type) : MessagePrinter.begin(type);
    }
    return printer;
  }

  private @Nullable CodedInputStream wholeFields() {
    int from = taken.position();
    int to =
        new EncodedMessage(taken.array(), from, Math.min(missingBytes, taken.remaining()))
            .endOfWholeFields();
    if (to > from || missingBytes == 0) {
      fields = MessagePrinter.input(taken.array(), from, to - from);
      missingBytes -= to - from;
      usedBytes += to - from;
      if (!taken.position(to).hasRemaining()) {
        taken = ByteBuffer.allocate(0); // An idle stream keeps no message.
      }
    }
    return fields;
  }

  private boolean take() {
    BodyPart part = status == null ? messages.poll() : null;
    if (part == null) {
      return false;
    }
    ByteBuffer next = ByteBuffer.wrap(part.unsafeArray(), 0, part.length());
    if (!taken.hasRemaining()) {
      taken = next;
      return true;
    }
    int joinedBytes = taken.remaining() + part.length();
    if (!joinedClaim.tryReserve(Heap.sizeOf(joinedBytes))) {
      EtcdError refusal = EtcdError.REQUEST_TOO_MANY_REQUESTS;
      status = new GrpcStatus(refusal.code(), refusal.text());
      return false;
    }
    taken = ByteBuffer.allocate(joinedBytes).put(taken).put(next).flip();
    joinedClaim.set(Heap.sizeOf(joinedBytes));
    return true;
  }

  /** Notices the end of the call. Returns the last line of a stream that was refused. */
  private @Nullable BodyPart end() {
    HeaderFields trailers = status == null ? messages.pollEnd() : null;
    if (trailers == null) {
      return null;
    }
    GrpcStatus end = GrpcStatus.of(trailers);
    status = end;
    return end.isOk() || isBroken() ? null : MessagePrinter.error(end);
  }

  /** Whether the call has ended in a way that the text cannot express. */
  private boolean isBroken() {
    GrpcStatus end = status;
    return end != null && (printer != null || !(isStream || end.isOk()));
  }

  @Override
  public @Nullable HeaderFields pollEnd() {
    return status == null || isBroken() ? null : HeaderFields.NONE;
  }

  @Override
  public boolean isAborted() {
    return isBroken() || messages.isAborted();
  }

  @Override
  public boolean isRequestPaused() {
    return messages.isRequestPaused();
  }

  @Override
  public void cancel() {
    lineClaim.close();
    joinedClaim.close();
    messages.cancel();
  }
}
