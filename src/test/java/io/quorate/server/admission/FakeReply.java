package io.quorate.server.admission;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.UnaryReply;
import org.jspecify.annotations.Nullable;

/** The response to one call, whose client reads whatever is sent at once. */
final class FakeReply implements UnaryReply {
  @Nullable EtcdError refusal;
  long comeBackMillis;
  private boolean done;
  private @Nullable Runnable onDone;

  /** The call ends: it is answered, or its client has left. */
  void end() {
    done = true;
    if (onDone != null) {
      onDone.run();
      onDone = null;
    }
  }

  @Override
  public void ok(FramedMessage message) {
    end();
  }

  @Override
  public ResponseStream stream(Runnable onDrained) {
    end();
    return new FakeParts(onDrained);
  }

  @Override
  public void fail(EtcdError.Code code, String text) {
    end();
  }

  @Override
  public void pushBack(EtcdError error, long millis) {
    refusal = error;
    comeBackMillis = millis;
    end();
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public void onDone(Runnable action) {
    if (done) {
      action.run();
    } else {
      onDone = action;
    }
  }
}
