package io.quorate.net.tls;

import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Passes on one direction of a connection without TLS, through a stage that also knows TLS. */
final class PassThrough extends AbstractInOutHandler {
  private final GraphStageLogic logic;
  private final Inlet<ByteString> in;
  private final Outlet<ByteString> out;

  PassThrough(GraphStageLogic logic, Inlet<ByteString> in, Outlet<ByteString> out) {
    this.logic = logic;
    this.in = in;
    this.out = out;
  }

  @Override
  public void onPush() {
    logic.push(out, logic.grab(in));
  }

  @Override
  public void onPull() {
    logic.pull(in);
  }

  @Override
  public void onUpstreamFinish() {
    logic.complete(out);
  }

  @Override
  public void onDownstreamFinish(Throwable cause) {
    logic.cancel(in, cause);
  }
}
