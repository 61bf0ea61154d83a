package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The health paths of a member that has not opened its store yet. It is live unless its start is
 * stuck, since a restart would only interrupt it. It is neither ready nor healthy. Thread-safe.
 */
public final class StartingHealth implements HttpRoutes {
  private final HealthChecks livez;

  public StartingHealth(BooleanSupplier isStuck) {
    this.livez =
        new HealthChecks("livez")
            .with(
                "serializable_read",
                () ->
                    CompletableFuture.completedFuture(
                        isStuck.getAsBoolean() ? "the start makes no progress" : ""));
  }

  @Override
  public @Nullable Handler find(String path) {
    if (path.equals("/health")) {
      return unavailable("{\"health\":\"false\",\"reason\":\"STARTING\"}");
    }
    return path.equals("/readyz") || path.startsWith("/readyz/")
        ? unavailable("the member is starting")
        : livez.find(path);
  }

  private static Handler unavailable(String body) {
    return (call, reply) ->
        HttpReplies.get(call, reply, () -> HttpReplies.unavailable(reply, body));
  }
}
