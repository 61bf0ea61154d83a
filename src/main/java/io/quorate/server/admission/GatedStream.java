package io.quorate.server.admission;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.ForwardingStream;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;

/** A response whose sender needs a permit for each part, once the client has read the last. */
final class GatedStream extends ForwardingStream {
  private final ResponsePermit permit;

  GatedStream(ResponseStream out, ResponsePermit permit) {
    super(out);
    this.permit = permit;
  }

  @Override
  public boolean offer(FramedMessage message) {
    boolean accepted = super.offer(message);
    if (accepted) {
      permit.sent(message.length());
    }
    return accepted;
  }

  @Override
  public void onWritable(long bytesLow, Runnable action) {
    permit.release();
    super.onWritable(bytesLow, () -> permit.take(action));
  }

  @Override
  public void close(Code code, String text) {
    super.close(code, text);
    permit.end();
  }
}
