package io.quorate.server.api.watch;

import io.quorate.core.mvcc.KeyRange;
import io.quorate.net.grpc.RequestContext;

/**
 * The permissions of clients on watches. The connection's thread calls it, so it must not block.
 */
@FunctionalInterface
public interface WatchGuard {
  /** Permits everything: authentication is off. */
  WatchGuard NONE = (context, range) -> {};

  /**
   * Throws an {@link io.quorate.base.EtcdException} if the client may not watch {@code range}. As
   * in etcd, that only refuses this watch, in a cancelled response with its text, and the stream
   * continues. A watch that was permitted goes on when rights change.
   */
  void check(RequestContext context, KeyRange range);
}
