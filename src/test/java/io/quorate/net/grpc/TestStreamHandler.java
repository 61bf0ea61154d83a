package io.quorate.net.grpc;

import java.util.function.Consumer;

/** Passes each message to {@code action}, and closes the stream once the client has half-closed. */
public record TestStreamHandler(ResponseStream out, Consumer<byte[]> action)
    implements StreamHandler {
  @Override
  public void onMessage(byte[] message) {
    action.accept(message);
  }

  @Override
  public void onHalfClose() {
    out.close();
  }

  @Override
  public void onCancel() {}
}
