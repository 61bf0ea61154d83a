package io.quorate.server.admission;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;

/** A response in parts, which its client reads at once. */
final class FakeParts implements ResponseStream {
  private final Runnable onDrained;
  private boolean closed;

  FakeParts(Runnable onDrained) {
    this.onDrained = onDrained;
  }

  @Override
  public boolean offer(FramedMessage message) {
    return !closed;
  }

  @Override
  public long queuedBytes() {
    return 0;
  }

  @Override
  public void onWritable(long bytesLow, Runnable action) {
    if (!closed) {
      action.run();
    }
  }

  @Override
  public void pauseRequests() {}

  @Override
  public void resumeRequests() {}

  @Override
  public void close() {
    close(EtcdError.Code.OK, "");
  }

  @Override
  public void close(EtcdError.Code code, String text) {
    if (!closed) {
      closed = true;
      onDrained.run();
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }
}
