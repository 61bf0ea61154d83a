package io.quorate.core.statemachine;

import io.quorate.core.mvcc.KvOp;
import java.util.HashSet;
import java.util.function.Supplier;

/**
 * Refuses what the client of the entry at hand may not do. The right to compact is that of the
 * entry's {@link Requester}, and everybody who has logged in may grant leases.
 */
final class AuthApplier implements Applier {
  private final Applier inner;
  private final Supplier<AccessCheck> client;
  private final LeaseTable leases;

  /**
   * @param client what the client of the entry at hand may do
   */
  AuthApplier(Applier inner, Supplier<AccessCheck> client, LeaseTable leases) {
    this.inner = inner;
    this.client = client;
    this.leases = leases;
  }

  @Override
  public Execution write(KvOp op) {
    // A transaction may name one lease with many keys in each of its puts.
    HashSet<Long> checked = new HashSet<>();
    client
        .get()
        .execute(
            op,
            (lease, visitor) -> {
              if (checked.add(lease)) {
                leases.forEachKey(lease, visitor);
              }
            });
    return inner.write(op);
  }

  @Override
  public CommandResponse compact(long revision) {
    return inner.compact(revision);
  }

  @Override
  public CommandResponse grant(long id, long ttl) {
    return inner.grant(id, ttl);
  }

  @Override
  public Execution revoke(long id) {
    client.get().writeKeysOf(id, leases::forEachKey);
    return inner.revoke(id);
  }
}
