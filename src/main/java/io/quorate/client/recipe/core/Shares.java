package io.quorate.client.recipe.core;

import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.time.Duration;
import java.util.function.Consumer;

/** Where a recipe gets a lease for its keys. */
public interface Shares {
  /**
   * Passes a new share to {@code then}. The loss of the lease fails {@code holder}, and the end of
   * {@code holder} releases the share.
   */
  void obtain(Scope holder, Patience patience, Consumer<Share> then);

  /** A lease for each share: a session that lasts as long as its only holder. */
  static Shares perClaim(Duration ttl) {
    return (holder, patience, then) ->
        new SessionCore(holder, ttl, false).obtain(holder, patience, then);
  }
}
