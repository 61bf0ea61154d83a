package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.Lease;
import io.quorate.client.driver.Driver;
import io.quorate.client.recipe.core.SessionCore;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One lease for the locks, candidacies, registrations and jobs of a program, like {@code Session}
 * of etcd's {@code client/v3/concurrency}. They are renewed together, and lost together. Closing
 * the session closes its latches, registrations and workers, ends its waits with a {@link
 * RecipeException}, and revokes the lease, which releases its locks and jobs.
 *
 * <p>A session outlasts its lease: after a loss, the next request gets a new one. Thread-safe.
 */
public final class Session extends Recipe implements AutoCloseable {
  private final Client client;
  private final Duration ttl;
  private @Nullable SessionCore core;

  private Session(Client client, Duration ttl) {
    super(client, () -> Driver.of(client).open(client, "the session"));
    this.client = client;
    this.ttl = Owner.checkTtl(ttl);
  }

  /**
   * Creates a session. Sends no request.
   *
   * @param ttl how long its keys outlive this program; rounded up to seconds
   */
  public static Session of(Client client, Duration ttl) {
    return new Session(client, ttl);
  }

  /** The client of this session. */
  public Client client() {
    return client;
  }

  /**
   * The present lease, to which you can attach keys of your own. Grants one if none is held.
   *
   * @return fails with {@link RecipeException.Closed} after {@link #close()}
   */
  public CompletionStage<Lease> lease() {
    return this.<Lease>operation(call -> core().lease(call.scope(), call::succeed));
  }

  private SessionCore core() {
    if (core == null) {
      core = new SessionCore(scope(), ttl);
    }
    return core;
  }

  Owner owner() {
    return new Owner(
        client,
        name -> scope().recipe(name),
        (holder, patience, then) -> core().obtain(holder, patience, then));
  }
}
