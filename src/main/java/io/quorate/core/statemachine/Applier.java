package io.quorate.core.statemachine;

import io.quorate.core.mvcc.KvOp;

/**
 * Executes commands, or refuses them with an {@link io.quorate.base.EtcdException}. A policy for
 * several commands is an applier that wraps another one.
 */
interface Applier {
  Execution write(KvOp op);

  CommandResponse compact(long revision);

  CommandResponse grant(long id, long ttl);

  Execution revoke(long id);
}
