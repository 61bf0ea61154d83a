package io.quorate.server.gateway;

import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.StreamMemory;
import org.jspecify.annotations.Nullable;

/**
 * The document of a message, printed when it is sent. So the connection's thread does it, not the
 * one that applies writes and answers the call.
 */
final class LazyDocument implements BodyPart {
  private final MessageType type;
  private final BodyPart message;
  private final StreamMemory memory;
  private @Nullable BodyPart document;

  /**
   * @param message a response with its gRPC length prefix; its size is already charged to {@code
   *     memory}
   */
  LazyDocument(MessageType type, BodyPart message, StreamMemory memory) {
    this.type = type;
    this.message = message;
    this.memory = memory;
  }

  private BodyPart document() {
    BodyPart printed = document;
    if (printed == null) {
      printed =
          MessagePrinter.message(
              type,
              message.unsafeArray(),
              FramedMessage.PREFIX_BYTES,
              message.length() - FramedMessage.PREFIX_BYTES);
      memory.add(printed.length());
      memory.release(message.length());
      document = printed;
    }
    return printed;
  }

  @Override
  @SuppressWarnings("ExposedArray")
  public byte[] unsafeArray() {
    return document().unsafeArray();
  }

  @Override
  public int length() {
    return document().length();
  }
}
