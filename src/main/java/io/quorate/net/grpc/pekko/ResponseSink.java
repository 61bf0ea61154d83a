package io.quorate.net.grpc.pekko;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.ResponseStream;
import org.apache.pekko.http.javadsl.model.HttpEntity.ChunkStreamPart;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.SinkShape;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/**
 * Passes the chunks of a handler's response to the transport. It requests a chunk when the
 * connection has taken the previous one, so all that a slow client holds is in the transport's
 * queue, where it is accounted for.
 */
final class ResponseSink extends GraphStage<SinkShape<ChunkStreamPart>> {
  private final Inlet<ChunkStreamPart> in = Inlet.create("ResponseSink.in");
  private final SinkShape<ChunkStreamPart> shape = SinkShape.of(in);
  private final ResponseStream out;
  private final StreamingCall call;
  private final Runnable onStopped;

  /**
   * @param call cancels the stream when it is over
   * @param onStopped runs when the stream has stopped, for whatever reason
   */
  ResponseSink(StreamingCall call, Runnable onStopped) {
    this.out = call.out;
    this.call = call;
    this.onStopped = onStopped;
  }

  @Override
  public SinkShape<ChunkStreamPart> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              call.context().guard().execute(() -> send(grab(in)));
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
              call.fail(failure);
              completeStage();
            }
          });
    }

    @Override
    public void preStart() {
      call.onDone(() -> inStage.invoke(this::completeStage));
      if (out.isClosed()) {
        completeStage();
      } else {
        pull(in);
      }
    }

    private void send(ChunkStreamPart chunk) {
      if (chunk.isLastChunk()) {
        call.close(Statuses.of(chunk.getTrailerHeaders()));
        completeStage();
      } else if (call.offer(FramedMessage.raw(chunk.data().toArrayUnsafe()))) {
        out.onWritable(0, () -> inStage.invoke(() -> tryPull(in)));
      } else {
        // The queue was empty, so it refuses only because the stream is closed.
        completeStage();
      }
    }

    @Override
    public void postStop() {
      call.close(new GrpcStatus(EtcdError.STOPPED.code(), EtcdError.STOPPED.text()));
      onStopped.run();
    }
  }
}
