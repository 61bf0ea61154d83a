package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;

/** A response that goes on to another one. Subclasses take part in some of its steps. */
public abstract class ForwardingStream implements ResponseStream {
  private final ResponseStream out;

  protected ForwardingStream(ResponseStream out) {
    this.out = out;
  }

  @Override
  public boolean offer(FramedMessage message) {
    return out.offer(message);
  }

  @Override
  public long queuedBytes() {
    return out.queuedBytes();
  }

  @Override
  public void onWritable(long bytesLow, Runnable action) {
    out.onWritable(bytesLow, action);
  }

  @Override
  public void pauseRequests() {
    out.pauseRequests();
  }

  @Override
  public void resumeRequests() {
    out.resumeRequests();
  }

  @Override
  public void close() {
    close(Code.OK, "");
  }

  @Override
  public void close(Code code, String text) {
    out.close(code, text);
  }

  @Override
  public boolean isClosed() {
    return out.isClosed();
  }
}
