package io.quorate.server.admission;

import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.ForwardingStream;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;

/** A response whose sender waits for its turn, once the client has taken the previous part. */
final class TurnStream extends ForwardingStream {
  private final Turns turns;

  TurnStream(ResponseStream out, Turns turns) {
    super(out);
    this.turns = turns;
  }

  @Override
  public boolean offer(FramedMessage message) {
    boolean accepted = super.offer(message);
    if (accepted) {
      turns.sent(message.length());
    }
    return accepted;
  }

  @Override
  public void onWritable(Runnable action) {
    turns.giveBack();
    super.onWritable(() -> turns.take(action));
  }

  @Override
  public void onWritable(long bytesLow, Runnable action) {
    turns.giveBack();
    super.onWritable(bytesLow, () -> turns.take(action));
  }

  @Override
  public void close(Code code, String text) {
    super.close(code, text);
    turns.end();
  }
}
