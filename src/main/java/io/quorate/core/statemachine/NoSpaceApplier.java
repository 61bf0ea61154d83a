package io.quorate.core.statemachine;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOp;

/**
 * Refuses what needs space while the NOSPACE alarm is active. Deletions, compactions and
 * revocations of leases pass, since they free space.
 */
final class NoSpaceApplier implements Applier {
  private final Applier inner;

  NoSpaceApplier(Applier inner) {
    this.inner = inner;
  }

  @Override
  public Execution write(KvOp op) {
    if (QuotaCost.of(op) > 0) {
      throw EtcdError.NO_SPACE.exception();
    }
    return inner.write(op);
  }

  @Override
  public CommandResponse compact(long revision) {
    return inner.compact(revision);
  }

  @Override
  public CommandResponse grant(long id, long ttl) {
    throw EtcdError.NO_SPACE.exception();
  }

  @Override
  public Execution revoke(long id) {
    return inner.revoke(id);
  }
}
