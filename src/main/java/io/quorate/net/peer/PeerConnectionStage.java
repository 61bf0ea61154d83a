package io.quorate.net.peer;

import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import scala.runtime.BoxedUnit;

/**
 * The stage of one open connection: passes received frames to a reader, and sends the frames of a
 * {@link SendQueue}. Sends a keep-alive after an idle interval. An exception of the reader closes
 * the connection.
 */
final class PeerConnectionStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  private final Inlet<ByteString> in = Inlet.create("frames");
  private final Outlet<ByteString> out = Outlet.create("batches");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final SendQueue queue;
  private final Consumer<ByteString> reader;
  private final Duration keepAlive;
  private final PeerTraffic traffic;

  /**
   * @param reader receives each frame, with its length field; called one at a time
   * @param traffic counts the bytes
   */
  PeerConnectionStage(
      SendQueue queue, Consumer<ByteString> reader, Duration keepAlive, PeerTraffic traffic) {
    this.queue = queue;
    this.reader = reader;
    this.keepAlive = keepAlive;
    this.traffic = traffic;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private boolean sentRecently;

    Logic() {
      super(shape);
      Handler handler = new Handler();
      setHandler(in, handler);
      setHandler(out, handler);
    }

    @Override
    public void preStart() {
      AsyncCallback<BoxedUnit> wake = createAsyncCallback(unit -> drain());
      queue.attach(() -> wake.invoke(BoxedUnit.UNIT));
      Duration half = keepAlive.dividedBy(2);
      scheduleWithFixedDelay("alive", half, half);
      pull(in);
    }

    @Override
    public void postStop() {
      queue.close();
    }

    @Override
    public void onTimer(Object key) {
      if (!sentRecently && isAvailable(out)) {
        push(out, Frames.KEEP_ALIVE);
      }
      sentRecently = false;
    }

    private void drain() {
      if (isAvailable(out)) {
        ByteString batch = queue.poll();
        if (batch != null) {
          sentRecently = true;
          traffic.sentBytes.add(batch.size());
          push(out, batch);
        }
      }
    }

    private final class Handler extends AbstractInOutHandler {
      @Override
      public void onPush() {
        ByteString frame = grab(in);
        traffic.receivedBytes.add(frame.size());
        try {
          if (!Frames.isKeepAlive(frame)) {
            reader.accept(frame);
          }
          pull(in);
        } catch (RefusedException | IllegalArgumentException malformed) {
          failStage(malformed); // an error of the other side, logged by the acceptor or dialer
        }
      }

      @Override
      public void onPull() {
        drain();
      }
    }
  }
}
