package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.LeaseState;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Operation;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.core.Acquiring;
import io.quorate.client.recipe.core.Claim;
import io.quorate.client.recipe.core.Lock;
import io.quorate.client.recipe.core.Shares;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Where a recipe gets its scope and its leases: from a {@link Session}, or from the client.
 *
 * @param scopes opens a scope with a name; only for steps
 */
record Owner(Client client, Function<String, Scope> scopes, Shares shares) {
  /** Grants a lease for each claim, and so needs no closing. */
  static Owner perClaim(Client client, Duration ttl) {
    return new Owner(
        client, name -> Driver.of(client).open(client, name), Shares.perClaim(checkTtl(ttl)));
  }

  static Duration checkTtl(Duration ttl) {
    if (!ttl.isPositive()) {
      throw new IllegalArgumentException("the TTL of a lease must be positive, not " + ttl);
    }
    return ttl;
  }

  Supplier<Scope> open(String name) {
    return () -> scopes.apply(name);
  }

  <T> Operation<T> start(String name, Consumer<Operation<T>> body) {
    return Operation.start(Driver.of(client), open(name), body);
  }

  /** A contender whose session is closed meanwhile has lost its lease. */
  private <T> Operation<T> contend(Lock lock, Consumer<Operation<T>> body) {
    return start(
        lock.describe(),
        call -> {
          call.explainWith(why ->
              why instanceof RecipeException.Closed
                  ? new RecipeException.Lost(
                      new LeaseState.Lost(LeaseState.Reason.RELEASED, "" + why.getMessage()))
                  : why);
          body.accept(call);
        });
  }

  /** Waits for {@code lock} without a time limit. */
  <T> Operation<T> acquire(Lock lock, Bytes value, Function<Claim, T> mapper) {
    return contend(
        lock,
        call ->
            new Acquiring(call.scope(), shares, lock, value)
                .start(Patience.NONE, null, claim -> call.handOver(mapper.apply(claim))));
  }

  /** Waits for {@code lock}, also through outages, until {@code within} has passed. */
  <T> Operation<T> acquire(Lock lock, Bytes value, Duration within, Function<Claim, T> mapper) {
    Objects.requireNonNull(within, "within");
    String what = lock.kind() == Lock.Kind.ELECTION ? "campaign in election " : "acquiring lock ";
    return contend(
        lock,
        call -> {
          Acquiring acquiring = new Acquiring(call.scope(), shares, lock, value);
          call.failAfter(
              within,
              () ->
                  new RecipeException.TimedOut(
                      what + lock.name(), within, acquiring.blocker().orElse(null)));
          acquiring.start(Patience.OUTAGE, null, claim -> call.handOver(mapper.apply(claim)));
        });
  }

  /** Acquires {@code lock} if that needs no waiting. */
  <T> Operation<Optional<T>> tryAcquire(Lock lock, Function<Claim, T> mapper) {
    return contend(
        lock,
        call ->
            new Acquiring(call.scope(), shares, lock, lock.value())
                .start(
                    Patience.NONE,
                    () -> call.succeed(Optional.empty()),
                    claim -> call.handOver(Optional.of(mapper.apply(claim)))));
  }
}
