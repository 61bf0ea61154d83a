package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.recipe.core.RegistrationCore;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A key that exists while this program runs, like Curator's {@code PersistentNode}. It comes back
 * by itself after a lost lease or a deletion. It outlasts an outage of any length and a restore of
 * the store, and ends only as {@link #ended()} describes.
 *
 * <p>A new registration takes its key over, so a restarted program need not wait for its old lease.
 * A registration whose key was taken over by another lease waits until the key is free, so two of
 * them never fight for it. Any other write of the key is undone. Closing the registration deletes
 * the key, unless it was taken over.
 */
public final class Registration extends Recipe implements AutoCloseable {
  private final RegistrationCore core;

  private Registration(Owner owner, Bytes key, Bytes value) {
    super(owner.client(), owner.open("the registration of " + key));
    this.core = new RegistrationCore(key, Objects.requireNonNull(value, "value"));
  }

  private static Registration start(Owner owner, Bytes key, Bytes value) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key must not be empty");
    }
    Registration registration = new Registration(owner, key, value);
    registration.step(scope -> registration.core.start(scope, owner.shares()));
    return registration;
  }

  /**
   * Registers a key. Returns at once, even if no member can be reached.
   *
   * @param key the key, not empty
   * @param ttl how long the key outlives this program; rounded up to seconds
   */
  public static Registration start(Client client, Bytes key, Bytes value, Duration ttl) {
    return start(Owner.perClaim(client, ttl), key, value);
  }

  /** As {@link #start(Session, Bytes, Bytes)}, with key and value in UTF-8. */
  public static Registration start(Session session, String key, String value) {
    return start(session, Bytes.utf8(key), Bytes.utf8(value));
  }

  /**
   * Registers a key with the lease of {@code session}, until either is closed. A session can have
   * only one registration of a key at a time.
   */
  public static Registration start(Session session, Bytes key, Bytes value) {
    return start(session.owner(), key, value);
  }

  /** As {@link #start(Client, Bytes, Bytes, Duration)}, with key and value in UTF-8. */
  public static Registration start(Client client, String key, String value, Duration ttl) {
    return start(client, Bytes.utf8(key), Bytes.utf8(value), ttl);
  }

  /** Whether the key exists with the lease of this registration, as far as it knows. */
  public boolean isRegistered() {
    return core.isRegistered();
  }

  /**
   * Completes when the key is registered with the present value or a later one. Cancelling the
   * stage ends only the wait.
   *
   * @return fails with {@link RecipeException.Closed} or the failure of {@link #ended()} if the
   *     registration ends first, and with {@link RecipeException.Crowded} if 1,024 stages wait
   *     already
   */
  public CompletionStage<Void> awaitRegistered() {
    return this.<Void>operation(call -> {
      BooleanSupplier isDue = core.hasPresentValue();
      core.conditions.await(
          call.scope(),
          () -> {
            if (isDue.getAsBoolean()) {
              call.succeed(null);
            }
          });
    });
  }

  /**
   * Sets the value, now and for each return of the key. If values follow faster than they can be
   * written, only the latest is. A value that members refuse ends the registration.
   *
   * @return as {@link #awaitRegistered()}
   */
  public CompletionStage<Void> update(Bytes value) {
    Objects.requireNonNull(value, "value");
    step(_ -> core.update(value));
    return awaitRegistered();
  }

  /** As {@link #update(Bytes)}, with a value in UTF-8. */
  public CompletionStage<Void> update(String value) {
    return update(Bytes.utf8(value));
  }
}
