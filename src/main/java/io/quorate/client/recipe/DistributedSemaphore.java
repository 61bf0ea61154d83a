package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.recipe.core.Lock;
import java.time.Duration;

/**
 * A lock for a limited number of holders. Each acquisition takes one permit, in the order of the
 * requests. The key of a contender is that of a {@link Mutex}, and its value is the number of
 * permits in decimal.
 *
 * <p>All programs must agree on that number. An acquisition fails with {@link
 * RecipeException.PermitMismatch} if the oldest contender has another one, and never holds a permit
 * together with such a contender. The number can change once all holders have released theirs.
 *
 * <p>Each permit has a fencing token of its own, which increases in the order of the requests. As
 * several tokens are valid at a time, a resource cannot reject all but the greatest: it compares
 * the tokens of those who use the same part of it. {@link Mutex.Held#guard()} is exact.
 */
public final class DistributedSemaphore extends DistributedLock {
  /** The most permits. */
  public static final int PERMITS_MAX = 10_000;

  private DistributedSemaphore(Owner owner, String name, int permits) {
    super(owner, new Lock(name, Lock.Kind.SEMAPHORE, permits));
    if (permits < 1 || permits > PERMITS_MAX) {
      throw new IllegalArgumentException(
          "a semaphore has from 1 to " + PERMITS_MAX + " permits, not " + permits);
    }
  }

  /**
   * The semaphore with this name. Sends no request.
   *
   * @param name the name, not empty, in UTF-8
   * @param permits the most holders at a time, from 1 to {@link #PERMITS_MAX}
   * @param ttl how long a dead holder or waiting program blocks others; rounded up to seconds
   */
  public static DistributedSemaphore of(Client client, String name, int permits, Duration ttl) {
    return new DistributedSemaphore(Owner.perClaim(client, ttl), name, permits);
  }

  /** The semaphore with this name, whose permits are held with the lease of {@code session}. */
  public static DistributedSemaphore of(Session session, String name, int permits) {
    return new DistributedSemaphore(session.owner(), name, permits);
  }
}
