package io.quorate.net.grpc;

import io.quorate.base.EtcdError;

/** A response that goes on to another one. Subclasses take part in some of its steps. */
public abstract class ForwardingReply implements UnaryReply {
  private final UnaryReply reply;

  protected ForwardingReply(UnaryReply reply) {
    this.reply = reply;
  }

  @Override
  public void ok(FramedMessage message) {
    reply.ok(message);
  }

  @Override
  public ResponseStream stream(Runnable onDrained) {
    return reply.stream(onDrained);
  }

  @Override
  public void fail(EtcdError.Code code, String text) {
    reply.fail(code, text);
  }

  @Override
  public void pushBack(EtcdError error, long comeBackMillis) {
    reply.pushBack(error, comeBackMillis);
  }

  @Override
  public void reserveForRequest(long bytes, EtcdError hopeless) {
    reply.reserveForRequest(bytes, hopeless);
  }

  @Override
  public void releaseRequest() {
    reply.releaseRequest();
  }

  @Override
  public boolean isDone() {
    return reply.isDone();
  }

  @Override
  public EtcdError.Code abandonedWith() {
    return reply.abandonedWith();
  }

  @Override
  public void onDone(Runnable action) {
    reply.onDone(action);
  }
}
