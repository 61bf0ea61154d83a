package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.base.Redirects;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.node.MemberFacts;
import io.quorate.server.rpc.Rpc;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An interceptor for streams with the metadata entry {@code hasleader: true}: they end when this
 * member knows no leader. As in etcd, a new stream is refused immediately, but an open one ends
 * only after three checks in a row without a leader, since a client pays more for reconnecting than
 * for a refused request. etcd's Go client is first sent to its next endpoint, where its watches
 * resume, or else learn that there is no leader. Thread-safe.
 */
public final class RequireLeaderInterceptor implements MethodTable.Interceptor {
  private static final String KEY = "hasleader";
  private static final String VALUE = "true";
  private static final int CHECKS_WITHOUT_LEADER_MAX = 3;

  private final MemberFacts facts;
  private final Map<MonitoredStream, Boolean> streams = new ConcurrentHashMap<>();
  private int withoutLeader;

  /** An interceptor for the streams of one member. */
  public RequireLeaderInterceptor(MemberFacts facts) {
    this.facts = facts;
  }

  /** Whether the client requires a leader for this call. */
  static boolean appliesTo(RequestContext context) {
    return VALUE.equals(context.metadata(KEY));
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    return next;
  }

  @Override
  public StreamMethod stream(String path, StreamMethod method) {
    if (!Rpc.of(path).isResumed()) {
      return method;
    }
    return (context, out) -> {
      if (!appliesTo(context)) {
        return method.open(context, out);
      }
      if (!facts.hasLeader()) {
        throw EtcdError.NO_LEADER.exception();
      }
      String text =
          RedirectInterceptor.isGoClient(context)
              ? Redirects.FOR_GO_CLIENT
              : EtcdError.NO_LEADER.text();
      MonitoredStream monitored = new MonitoredStream(method.open(context, out), out, text);
      streams.put(monitored, Boolean.TRUE);
      return monitored;
    };
  }

  /** Checks whether there is a leader. Call it every second, from one thread. */
  public void check() {
    streams.keySet().removeIf(stream -> stream.out.isClosed());
    if (facts.hasLeader()) {
      withoutLeader = 0;
    } else if (++withoutLeader >= CHECKS_WITHOUT_LEADER_MAX) {
      for (MonitoredStream stream : streams.keySet()) {
        stream.out.close(EtcdError.Code.UNAVAILABLE, stream.statusText);
        stream.onCancel();
      }
    }
  }

  /**
   * A stream that {@link #check} can end. The lock keeps the promise of {@link StreamHandler} that
   * calls come one at a time, since the check runs on another thread than the connection.
   */
  private final class MonitoredStream implements StreamHandler {
    private final StreamHandler handler;
    private final ResponseStream out;
    private final String statusText;
    private boolean cancelled;

    MonitoredStream(StreamHandler handler, ResponseStream out, String statusText) {
      this.statusText = statusText;
      this.handler = handler;
      this.out = out;
    }

    @Override
    public synchronized void onMessage(byte[] message) throws Exception {
      if (!cancelled) {
        handler.onMessage(message);
      }
    }

    @Override
    public synchronized void onHalfClose() {
      if (!cancelled) {
        handler.onHalfClose();
      }
    }

    @Override
    public synchronized void onCancel() {
      if (!cancelled) {
        cancelled = true;
        streams.remove(this);
        handler.onCancel();
      }
    }
  }
}
