package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import io.quorate.client.recipe.RecipeException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request for a lock or a leadership, from its place in line until its holder ends. */
final class Contender extends LineCore.Place {
  /**
   * What a contender asks for.
   *
   * @param waits whether it waits for its turn
   * @param onLeft is called if it gives up, once its key is deleted; with null if the lock is busy
   */
  record Request(
      Lock lock,
      Bytes value,
      Patience patience,
      boolean waits,
      Consumer<@Nullable RecipeException> onLeft) {}

  private final Scope scope;
  private final Request request;
  private final LockLine line;
  private final Consumer<Claim> onAdmitted;
  private boolean isAdmitted;

  /** Joins the line. The holder of {@code share} fails if the key is deleted. */
  static Contender join(Share share, Request request, Consumer<Claim> onAdmitted) {
    Contender contender = new Contender(share, request, onAdmitted);
    List<Compare> conditions = request.waits() ? List.of() : request.lock().isFree();
    contender.line.join(
        contender, request.value(), request.patience(), conditions, () -> contender.leave(null));
    return contender;
  }

  private Contender(Share share, Request request, Consumer<Claim> onAdmitted) {
    super(share, request.lock().key(share));
    this.scope = share.holder();
    this.request = request;
    this.line = LockLine.of(scope, request.lock());
    this.onAdmitted = onAdmitted;
    scope.onEnd(why -> {
      if (isAdmitted && why != null && Trouble.of(why) == Trouble.FINAL) {
        onRefused(why);
      }
    });
  }

  private void onRefused(Throwable why) {
    if (!Trouble.isRequested(why)) {
      scope.log(Level.WARNING, "is lost, because key " + key + " cannot be watched", why);
      share.abandon();
    }
  }

  Lock lock() {
    return request.lock();
  }

  /** The key for which it waits, if that is known. */
  Optional<KeyValue> blocker() {
    return fence == 0 ? Optional.empty() : line.blocker(request.lock(), claim());
  }

  /** Returns false if it must go on waiting. */
  boolean decide() {
    Lock lock = request.lock();
    Optional<KeyValue> blocker = blocker();
    KeyValue oldest = line.line.first().orElseThrow();
    if (lock.kind() == Lock.Kind.SEMAPHORE && !oldest.value().equals(lock.value())) {
      // A later contender that disagrees is about to leave, so it only delays those behind it.
      leave(new RecipeException.PermitMismatch(lock.name(), lock.permits(), oldest));
    } else if (blocker.isEmpty()) {
      admit();
    } else if (!request.waits()) {
      leave(null);
    } else {
      line.report(blocker.get());
      return false;
    }
    return true;
  }

  private void admit() {
    if (!share.isHeld()) {
      scope.fail(Share.failureOf(share.loss()));
      return;
    }
    isAdmitted = true;
    boolean leads = request.lock().kind() == Lock.Kind.ELECTION;
    scope.count(leads ? Driver.Tally.LEADERSHIPS : Driver.Tally.HELD_LOCKS);
    scope.step(() -> onAdmitted.accept(claim()));
  }

  /** Deletes the key before the result is known, or the caller's next request might find it. */
  private void leave(@Nullable RecipeException why) {
    scope.end();
    scope.onFinished(_ -> request.onLeft().accept(why));
  }

  @Override
  void onGone() {
    if (isAdmitted && share.isHeld()) {
      scope.log(Level.WARNING, "is lost, because key " + key + " was deleted", null);
    }
    share.forget(key);
    scope.fail(Share.gone("key " + key + " was deleted or replaced"));
  }
}
