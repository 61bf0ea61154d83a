package io.quorate.net.grpc;

import io.quorate.base.EtcdError;
import io.quorate.platform.log.FieldLogger;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * An interceptor that logs unary calls that take longer than a limit, with the text and fields of
 * etcd. It does not log what a request contains, since nobody keeps that until the response.
 */
public final class SlowCallLog implements MethodTable.Interceptor {
  private static final Logger LOG = FieldLogger.of(SlowCallLog.class);

  /** Passes the response on, and logs the call first if it was slow. */
  private final class TimedReply extends ForwardingReply {
    private final RequestContext context;
    private final int requestBytes;
    private final long startNanos = System.nanoTime();

    private TimedReply(UnaryReply reply, RequestContext context, int requestBytes) {
      super(reply);
      this.context = context;
      this.requestBytes = requestBytes;
    }

    @Override
    public void ok(FramedMessage message) {
      check(message.length() - FramedMessage.PREFIX_BYTES);
      super.ok(message);
    }

    @Override
    public ResponseStream stream(Runnable onDrained) {
      check(-1);
      return super.stream(onDrained);
    }

    @Override
    public void fail(EtcdError.Code code, String text) {
      check(0);
      super.fail(code, text);
    }

    @Override
    public void pushBack(EtcdError error, long comeBackMillis) {
      check(0);
      super.pushBack(error, comeBackMillis);
    }

    private void check(int responseBytes) {
      long nanos = System.nanoTime() - startNanos;
      if (nanos > limitNanos) {
        LOG.atWarn()
            .addKeyValue("start time", Instant.now().minusNanos(nanos))
            .addKeyValue("time spent", TimeUnit.NANOSECONDS.toMicros(nanos) / 1_000.0 + "ms")
            .addKeyValue("remote", context.peer().address())
            .addKeyValue("response type", context.path())
            .addKeyValue("request size", requestBytes)
            .addKeyValue("response size", responseBytes)
            .log("request stats");
      }
    }
  }

  private final long limitNanos;

  /** A log of calls that take longer than {@code limit}. */
  public SlowCallLog(Duration limit) {
    this.limitNanos = limit.toNanos();
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    return (context, array, offset, length, reply) ->
        next.call(context, array, offset, length, new TimedReply(reply, context, length));
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    return next;
  }
}
