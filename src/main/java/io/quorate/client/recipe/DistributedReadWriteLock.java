package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.recipe.core.Lock;
import java.time.Duration;

/**
 * A lock for one writer or any number of readers. Each request waits only for earlier ones: a
 * writer for all of them, and a reader for the writers. So neither side can starve the other.
 *
 * <p>The fencing token of a writer is greater than those of all earlier holders, and that of a
 * reader is greater than those of all earlier writers.
 *
 * <p>A lock cannot be upgraded or downgraded: a holder that requests the other side waits for
 * itself.
 */
public final class DistributedReadWriteLock {
  private final DistributedLock readLock;
  private final DistributedLock writeLock;

  private DistributedReadWriteLock(Owner owner, String name) {
    this.readLock = new DistributedLock(owner, new Lock(name, Lock.Kind.READER, 1));
    this.writeLock = new Mutex(owner, name);
  }

  /**
   * The lock with this name. Sends no request.
   *
   * @param name the name, not empty, in UTF-8
   * @param ttl how long a dead holder or waiting program blocks others; rounded up to seconds
   */
  public static DistributedReadWriteLock of(Client client, String name, Duration ttl) {
    return new DistributedReadWriteLock(Owner.perClaim(client, ttl), name);
  }

  /** The lock with this name, which is held with the lease of {@code session}. */
  public static DistributedReadWriteLock of(Session session, String name) {
    return new DistributedReadWriteLock(session.owner(), name);
  }

  /** The shared side. The key of a reader is the name, {@code /read-} and its lease id. */
  public DistributedLock readLock() {
    return readLock;
  }

  /** The exclusive side, which is the {@link Mutex} with the same name. */
  public DistributedLock writeLock() {
    return writeLock;
  }
}
