package io.quorate.server.api;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.Feed;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.proto.health.Health;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.health.HealthHandlerFactory;
import io.quorate.proto.health.HealthListRequest;
import io.quorate.proto.health.HealthListResponse;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The service {@code grpc.health.v1.Health}. It reports on the server as a whole, whose service
 * name is empty, and knows no other names, as in etcd. Thread-safe.
 */
public final class HealthService {
  // Guarded by this.
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private boolean serving;

  /** A service that reports NOT_SERVING until {@link #setServing} is called. */
  public HealthService() {}

  /** The gRPC service. */
  public GrpcService<Health> service() {
    return new GrpcService<>(Health.description, HealthHandlerFactory::partial, Methods::new);
  }

  /** Sets the status of the server, and notifies watchers if it changes. */
  public synchronized void setServing(boolean nowServing) {
    if (serving != nowServing) {
      serving = nowServing;
      watchers.forEach(Watcher::send);
    }
  }

  private synchronized HealthCheckResponse status() {
    return response(serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** The methods for one call. */
  private final class Methods implements Health {
    private final Call call;

    Methods(Call call) {
      this.call = call;
    }

    @Override
    public CompletionStage<HealthCheckResponse> check(HealthCheckRequest request) {
      if (!request.getService().isEmpty()) {
        throw new EtcdException(Code.NOT_FOUND, "unknown service");
      }
      return CompletableFuture.completedFuture(status());
    }

    @Override
    public CompletionStage<HealthListResponse> list(HealthListRequest request) {
      return CompletableFuture.completedFuture(
          HealthListResponse.newBuilder().putStatuses("", status()).build());
    }

    @Override
    public Source<HealthCheckResponse, NotUsed> watch(HealthCheckRequest request) {
      if (!request.getService().isEmpty()) {
        return Source.single(response(ServingStatus.SERVICE_UNKNOWN)).concatLazy(Source.never());
      }
      Watcher watcher = new Watcher();
      add(watcher);
      call.onDone(() -> remove(watcher));
      return watcher.statuses.source();
    }
  }

  private synchronized void add(Watcher watcher) {
    watchers.add(watcher);
    watcher.send();
  }

  private synchronized void remove(Watcher watcher) {
    watchers.remove(watcher);
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }

  /** A client of Watch. One that does not read skips to the latest status. */
  private final class Watcher {
    private final Feed<HealthCheckResponse> statuses =
        new Feed<>(HealthCheckResponse::getSerializedSize);
    private boolean full;

    void send() {
      if (!full && !statuses.add(status())) {
        full = true;
        statuses.whenEmpty(this::resume);
      }
    }

    private void resume() {
      synchronized (HealthService.this) {
        full = false;
        send();
      }
    }
  }
}
