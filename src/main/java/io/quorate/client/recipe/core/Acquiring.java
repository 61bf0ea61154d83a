package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call that acquires a lock or a leadership. */
public final class Acquiring {
  private final Scope scope;
  private final Shares shares;
  private final Lock lock;
  private final Bytes value;
  private @Nullable Contender contender;

  /** The claim lasts until {@code scope} ends, and ends it. */
  public Acquiring(Scope scope, Shares shares, Lock lock, Bytes value) {
    this.scope = scope;
    this.shares = shares;
    this.lock = lock;
    this.value = value;
  }

  /**
   * Waits for its turn.
   *
   * @param patience with the grant of a lease, and with its loss during the wait
   * @param onBusy if present, is called instead of a wait
   */
  public void start(Patience patience, @Nullable Runnable onBusy, Consumer<Claim> then) {
    Contender.Request request =
        new Contender.Request(
            lock,
            value,
            Patience.OUTAGE,
            onBusy == null,
            why -> {
              if (why != null) {
                scope.fail(why);
              } else if (onBusy != null) {
                onBusy.run();
              }
            });
    scope.retry(
        patience,
        round -> {
          round.onEnd(_ -> contender = null);
          shares.obtain(
              round,
              patience,
              share ->
                  contender =
                      Contender.join(
                          share,
                          request,
                          claim -> {
                            round.commit();
                            then.accept(claim);
                          }));
        });
  }

  /** The key for which it waits, if that is known. */
  public Optional<KeyValue> blocker() {
    return contender == null ? Optional.empty() : contender.blocker();
  }
}
