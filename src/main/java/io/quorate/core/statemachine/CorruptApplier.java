package io.quorate.core.statemachine;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KvOp;

/** Refuses everything while the CORRUPT alarm is active. */
final class CorruptApplier implements Applier {
  @Override
  public Execution write(KvOp op) {
    throw EtcdError.CORRUPT.exception();
  }

  @Override
  public CommandResponse compact(long revision) {
    throw EtcdError.CORRUPT.exception();
  }

  @Override
  public CommandResponse grant(long id, long ttl) {
    throw EtcdError.CORRUPT.exception();
  }

  @Override
  public Execution revoke(long id) {
    throw EtcdError.CORRUPT.exception();
  }
}
