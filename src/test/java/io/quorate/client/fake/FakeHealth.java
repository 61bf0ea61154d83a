package io.quorate.client.fake;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthCheckResponse.ServingStatus;
import java.util.ArrayList;
import java.util.List;

/** The health service of a fake member. */
public final class FakeHealth {
  private final List<ServerCall<HealthCheckRequest, HealthCheckResponse>> streams =
      new ArrayList<>();
  private boolean serves = true;

  ServerServiceDefinition service() {
    return ServerServiceDefinition.builder("grpc.health.v1.Health")
        .addMethod(
            MethodDescriptors.of(
                RpcMethods.HEALTH, MethodType.SERVER_STREAMING, HealthCheckRequest.parser()),
            (call, headers) -> {
              call.sendHeaders(new Metadata());
              call.request(2);
              return new ServerCall.Listener<HealthCheckRequest>() {
                @Override
                public void onHalfClose() {
                  open(call);
                }

                @Override
                public void onCancel() {
                  over(call);
                }
              };
            })
        .build();
  }

  private synchronized void open(ServerCall<HealthCheckRequest, HealthCheckResponse> call) {
    streams.add(call);
    call.sendMessage(message());
  }

  private synchronized void over(ServerCall<HealthCheckRequest, HealthCheckResponse> call) {
    streams.remove(call);
  }

  private HealthCheckResponse message() {
    return HealthCheckResponse.newBuilder()
        .setStatus(serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
        .build();
  }

  /** Changes the status, and reports it to all watchers. */
  public synchronized void serves(boolean now) {
    serves = now;
    streams.forEach(stream -> stream.sendMessage(message()));
  }

  /** The number of watchers. */
  public synchronized int listeners() {
    return streams.size();
  }
}
