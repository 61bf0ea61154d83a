package io.quorate.server.ops.tracing;

import io.quorate.net.grpc.MethodTable;
import io.quorate.node.request.ProposalObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Follows requests through a member. The methods of this interface follow none. */
public interface RequestTracing {
  /** No tracing, which costs a request nothing. */
  RequestTracing NONE = new RequestTracing() {};

  /** Follows the proposals of the member. */
  default ProposalObserver proposals() {
    return ProposalObserver.NONE;
  }

  /** Returns {@code methods} so that their calls are followed. */
  default MethodTable intercept(MethodTable methods) {
    return methods;
  }

  /** Sends what has been traced until then, and stops. */
  default CompletionStage<Void> close() {
    return CompletableFuture.completedFuture(null);
  }
}
