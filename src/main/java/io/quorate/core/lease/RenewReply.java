package io.quorate.core.lease;

import io.quorate.base.EtcdException;

/**
 * The callback of a renewal. Exactly one of its methods is called, once, on any thread; it must not
 * block.
 */
public interface RenewReply {
  /** The lease has its full TTL of {@code ttlSeconds} again; 0 when there is no such lease. */
  void renewed(long ttlSeconds);

  /** The renewal failed; the lease may have been renewed even so. */
  void failed(EtcdException error);
}
