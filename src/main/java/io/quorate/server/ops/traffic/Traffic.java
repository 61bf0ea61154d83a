package io.quorate.server.ops.traffic;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import io.quorate.net.grpc.CallStages;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.ObservedReply;
import io.quorate.net.grpc.ObservedStream;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.proto.own.SlowCall;
import io.quorate.proto.own.TopResponse;
import io.quorate.server.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An interceptor that finds out who loads a member. It always logs and keeps slow unary calls, but
 * counts the load only while somebody asks for it: from a call of {@link #top} until {@link
 * LoadWindow#UNREAD_MAX} after the last one. Thread-safe.
 */
public final class Traffic implements MethodTable.Interceptor {
  private static final int ROWS_DEFAULT = 10;
  private static final int ROWS_MAX = 100;
  private static final int USER_CHARS_MAX = 128;

  /**
   * The user agent whose reads count neither as load nor as slow calls, since it displays the load.
   */
  private static final String CONSOLE = "quorate-console";

  private final long slowNanos;
  private final Function<RequestContext, String> users;
  private final SlowCallLog slowCalls = new SlowCallLog();
  private final AtomicReference<@Nullable LoadWindow> counting = new AtomicReference<>();

  /**
   * @param slow the time after which a unary call is slow
   * @param users the name of the user who has logged in; empty if nobody has
   */
  public Traffic(Duration slow, Function<RequestContext, String> users) {
    this.slowNanos = slow.toNanos();
    this.users = users;
  }

  /**
   * The recent load and the latest slow calls, without a header. Starts or prolongs the counting.
   *
   * @param limit the maximum number of rows in each list; 0 for the default
   */
  public synchronized TopResponse.Builder top(int limit) {
    long now = System.nanoTime();
    LoadWindow window = counting.get();
    if (window == null || window.isUnread(now)) {
      window = new LoadWindow(now);
      counting.set(window);
    }
    int rows = limit <= 0 ? ROWS_DEFAULT : Math.min(limit, ROWS_MAX);
    return window.report(rows, now).addAllSlowCalls(slowCalls.latest(rows));
  }

  private boolean isCounting() {
    return counting.get() != null;
  }

  private void count(RequestContext call, String user, FirstKey key, Tally load, long nowNanos) {
    LoadWindow window = counting.get();
    if (window == null || isReadOfConsole(call, key)) {
      return;
    }
    if (window.isUnread(nowNanos)) {
      counting.compareAndSet(window, null);
    } else {
      window.add(key.prefix(), user, host(call), call.path(), load, nowNanos);
    }
  }

  private static boolean isReadOfConsole(RequestContext call, FirstKey key) {
    return !key.isWrite() && CONSOLE.equals(call.metadata("user-agent"));
  }

  private String user(RequestContext call) {
    String name = users.apply(call);
    return name.length() <= USER_CHARS_MAX ? name : name.substring(0, USER_CHARS_MAX);
  }

  private static String host(RequestContext call) {
    String host = call.peer().host();
    return host.equals("@") ? "unix" : host;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Function<EncodedMessage, FirstKey> keys = FirstKey.reader(path);
    return (context, array, offset, length, reply) ->
        new Reply(context, reply, keys.apply(new EncodedMessage(array, offset, length)), length)
            .serve(next, array, offset, length);
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Function<EncodedMessage, FirstKey> keys = FirstKey.reader(path);
    return (context, out) -> new Stream(context, out, keys).serve(next, context);
  }

  /** A unary call, which counts when it ends. */
  private final class Reply extends ObservedReply {
    private final FirstKey key;
    private final int requestBytes;
    private final long startNanos;

    Reply(RequestContext context, UnaryReply reply, FirstKey key, int requestBytes) {
      super(context, reply);
      this.key = key;
      this.requestBytes = requestBytes;
      this.startNanos = context.stages().enter(Stage.PROCESSING);
    }

    @Override
    protected void ended(GrpcStatus status, @Nullable FramedMessage response, long responseBytes) {
      long now = context().stages().enter(Stage.PROCESSING);
      if (now - startNanos > slowNanos && !isReadOfConsole(context(), key)) {
        slowCalls.add(
            slowCall(now - startNanos, status, responseBytes), context().peer().address());
      }
      if (isCounting()) {
        Tally load = new Tally(1, key.isWrite() ? 1 : 0, requestBytes, responseBytes);
        count(context(), user(context()), key, load, now);
      }
    }

    private SlowCall slowCall(long nanos, GrpcStatus status, long responseBytes) {
      CallStages stages = context().stages();
      Stage longest = stages.longest();
      return SlowCall.newBuilder()
          .setStartUnixMillis(System.currentTimeMillis() - NANOSECONDS.toMillis(nanos))
          .setDurationMicros(NANOSECONDS.toMicros(nanos))
          .setMethod(context().path())
          .setKey(ByteString.copyFrom(key.key().unsafeArray()))
          .setRangeEnd(ByteString.copyFrom(key.rangeEnd().unsafeArray()))
          .setUser(user(context()))
          .setHost(host(context()))
          .setStage(longest.toString())
          .setStageMicros(NANOSECONDS.toMicros(stages.nanos(longest)))
          .setRequestBytes(requestBytes)
          .setResponseBytes(responseBytes)
          .setStatus(status.code().name())
          .build();
    }
  }

  /** A streaming call, whose requests count as calls, and whose responses count as bytes. */
  private final class Stream extends ObservedStream {
    private final RequestContext context;
    private final Function<EncodedMessage, FirstKey> keys;
    private final boolean isWatch;
    // Asked early, since a stream may outlive its token.
    private volatile String user;
    private volatile boolean begun;
    private volatile FirstKey requested = FirstKey.NONE;

    Stream(RequestContext context, ResponseStream out, Function<EncodedMessage, FirstKey> keys) {
      super(out);
      this.context = context;
      this.keys = keys;
      this.isWatch = context.path().equals(Rpc.WATCH.path);
      this.user = user(context);
    }

    @Override
    protected void received(byte[] message) {
      requested = keys.apply(new EncodedMessage(message, 0, message.length));
      if (isCounting()) {
        count(context, user, requested, new Tally(1, 0, message.length, 0), System.nanoTime());
      }
    }

    @Override
    protected void sent(FramedMessage part) {
      if (!begun) {
        begun = true;
        // The stream may have arrived before its login did.
        user = user.isEmpty() ? user(context) : user;
      }
      if (isCounting()) {
        FirstKey key = isWatch ? FirstKey.ofEvents(EncodedMessage.of(part)) : requested;
        count(context, user, key, new Tally(0, 0, 0, part.length()), System.nanoTime());
      }
    }

    @Override
    protected void ended(GrpcStatus status) {
      // Each message has been counted.
    }
  }
}
