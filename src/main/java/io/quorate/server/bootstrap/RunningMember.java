package io.quorate.server.bootstrap;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A started member. Thread-safe. */
public interface RunningMember {
  /**
   * A port that serves clients without TLS.
   *
   * @param traffic what it serves, in etcd's words: {@code grpc}, {@code http} or {@code grpc+http}
   */
  record PlainPort(SocketAddress address, String traffic) {}

  /**
   * Completes once the cluster has a leader, the member's name and client URLs are committed, and
   * the member answers requests. Never completes without a quorum.
   */
  CompletionStage<Void> ready();

  /** Completes with the reason when the member has failed; its message is one line. */
  CompletionStage<Throwable> failed();

  /** The addresses at which it serves clients, with the bound port in place of port 0. */
  List<SocketAddress> clientAddresses();

  /** The ports that serve clients without TLS. */
  List<PlainPort> plainPorts();

  /**
   * Leaves the cluster if the member will not come back: a pod leaves if a StatefulSet is scaled
   * down below its ordinal. Transfers leadership first. Completes when the member has left or a
   * time-out has passed, and at once for a member that stays. Call it before {@link #stop}.
   */
  default CompletionStage<Void> leave() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Transfers leadership, ends streams with a status, and closes the ports and then the store.
   * Completes when all is closed. Only the first call has an effect.
   */
  CompletionStage<Void> stop();
}
