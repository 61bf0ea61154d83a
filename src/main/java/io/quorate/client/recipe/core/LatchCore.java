package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.LeaseState;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Campaigns again after each loss, and tells a listener of each gain and loss, in order. */
public final class LatchCore {
  /** Those that wait for the leadership. */
  public final Conditions conditions = new Conditions();

  private final Consumer<Claim> onGained;
  private final Consumer<LeaseState.Lost> onLost;

  /** The call of the listener that runs, and at most two for each round that has not finished. */
  private final Queue<Runnable> calls = new ArrayDeque<>();

  private volatile @Nullable Claim claim;
  private boolean hasToldGain;

  /** The listeners are code of the application. */
  public LatchCore(Consumer<Claim> onGained, Consumer<LeaseState.Lost> onLost) {
    this.onGained = onGained;
    this.onLost = onLost;
  }

  /** Campaigns until {@code scope} ends. */
  public void start(Scope scope, Shares shares, Lock election, Bytes value) {
    Patience patience = Patience.OUTAGE_OR_FULL;
    Contender.Request request = new Contender.Request(election, value, patience, true, _ -> {});
    scope.retry(
        Patience.UNLESS_FINAL,
        round -> {
          Scope term = round.child();
          term.onEnd(why -> {
            if (why == null) {
              round.fail(Share.gone("it has resigned"));
            }
          });
          shares.obtain(term, patience, share -> Contender.join(share, request, this::lead));
        });
  }

  /** The leadership, if it is held now. Thread-safe. */
  public Optional<Claim> held() {
    return Optional.ofNullable(claim).filter(each -> each.share().isHeld());
  }

  private void lead(Claim gained) {
    claim = gained;
    Share share = gained.share();
    // The listener learns of the loss before the key is deleted, and so before a successor begins.
    share
        .holder()
        .cleanUpWith(
            done -> inOrder(() -> call(share.holder(), () -> onLost.accept(share.loss()), done)));
    inOrder(() -> {
      hasToldGain = share.isHeld();
      call(share.holder(), () -> onGained.accept(gained), _ -> {});
    });
    conditions.changed();
  }

  private void inOrder(Runnable call) {
    calls.add(call);
    if (calls.size() == 1) {
      call.run();
    }
  }

  /** A gain that was lost before its turn is not told, and neither is its loss. */
  private void call(Scope term, Runnable listener, Consumer<@Nullable Throwable> done) {
    Runnable next =
        () -> {
          done.accept(null);
          calls.remove();
          if (!calls.isEmpty()) {
            calls.element().run();
          }
        };
    if (hasToldGain) {
      term.callBack("the listener", listener, next);
    } else {
      next.run();
    }
  }
}
