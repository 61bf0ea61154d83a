package io.quorate.server.api;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.platform.heap.HeapHolder;
import java.util.Map;

/** A call that never ends. */
public final class FakeCall implements Call {
  private final RequestContext context;

  /** What the service wants to run once a response is encoded. */
  public Runnable encoded = () -> {};

  /** A call of the client {@code holder}. */
  public FakeCall(HeapHolder holder) {
    context = RequestContext.of("", Map.of(), new RequestContext.Peer("", null), holder);
  }

  @Override
  public RequestContext context() {
    return context;
  }

  @Override
  public int requestBytes() {
    return 0;
  }

  @Override
  public void onEncoded(Runnable action) {
    encoded = action;
  }

  @Override
  public boolean isDone() {
    return false;
  }

  @Override
  public void onDone(Runnable action) {}

  @Override
  public ResponseStream respondInParts(Runnable onDrained) {
    throw new AssertionError("no response is sent in parts");
  }
}
