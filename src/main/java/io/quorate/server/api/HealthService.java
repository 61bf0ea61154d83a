package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError.Code;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.health.HealthListRequest;
import io.quorate.proto.health.HealthListResponse;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The service {@code grpc.health.v1.Health}. It reports on the server as a whole, whose service
 * name is empty, and knows no other names, as in etcd. Thread-safe.
 */
public final class HealthService {
  private static final String SERVICE = "grpc.health.v1.Health";

  private final Set<Watch> watches = new LinkedHashSet<>();
  private boolean serving;

  /** A service that reports NOT_SERVING until {@link #setServing} is called. */
  public HealthService() {}

  /** Adds the methods of the service. */
  public void addTo(MethodTable.Builder methods) {
    methods
        .unary(SERVICE, "Check", this::check)
        .unary(SERVICE, "List", this::list)
        .serverStream(SERVICE, "Watch", (context, out) -> new Watch(out));
  }

  /** Sets the status of the server, and notifies watchers if it changes. */
  public void setServing(boolean nowServing) {
    synchronized (this) {
      if (serving != nowServing) {
        serving = nowServing;
        watches.forEach(watch -> watch.send(status()));
      }
    }
  }

  private synchronized ServingStatus status() {
    return serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private void check(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    String name = HealthCheckRequest.parser().parseFrom(array, offset, length).getService();
    if (name.isEmpty()) {
      reply.ok(FramedMessage.of(response(status())));
    } else {
      reply.fail(Code.NOT_FOUND, "unknown service");
    }
  }

  private void list(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    HealthListRequest.parser().parseFrom(array, offset, length);
    reply.ok(
        FramedMessage.of(
            HealthListResponse.newBuilder().putStatuses("", response(status())).build()));
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  private final class Watch implements StreamHandler {
    private final ResponseStream out;
    private @Nullable ServingStatus pending;

    Watch(ResponseStream out) {
      this.out = out;
    }

    @Override
    public void onMessage(byte[] message) throws InvalidProtocolBufferException {
      if (!HealthCheckRequest.parseFrom(message).getService().isEmpty()) {
        out.offer(FramedMessage.of(response(ServingStatus.SERVICE_UNKNOWN)));
        return;
      }
      synchronized (HealthService.this) {
        watches.add(this);
        send(status());
      }
    }

    /** Sends a status. If the queue is full, only the latest status waits for room. */
    void send(ServingStatus status) {
      if (!out.offer(FramedMessage.of(response(status)))) {
        boolean waits = pending != null;
        pending = status;
        if (!waits) {
          out.onWritable(this::sendPending);
        }
      }
    }

    private void sendPending() {
      synchronized (HealthService.this) {
        ServingStatus status = pending;
        pending = null;
        if (status != null) {
          send(status);
        }
      }
    }

    @Override
    public void onHalfClose() {}

    @Override
    public void onCancel() {
      synchronized (HealthService.this) {
        watches.remove(this);
      }
    }
  }
}
