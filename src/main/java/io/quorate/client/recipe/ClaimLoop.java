package io.quorate.client.recipe;

import io.quorate.client.ClientException;
import io.quorate.client.LeaseState;
import io.quorate.client.flow.Attempts;
import io.quorate.client.wire.ClientFuture;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a claim again whenever it is lost: the loop of {@link Registration} and {@link
 * LeaderLatch}. Each round releases the share of the previous one, which would otherwise keep its
 * key after an outage, and which takes care of its writes in flight. Then it gets a new share,
 * makes the claim and waits for its loss.
 *
 * <p>The loop ends when it is closed, or at a failure that {@link Retries} cannot cure. Its state
 * and that of its {@link Owner} change only in tasks of one {@link SerialExecutor}.
 */
final class ClaimLoop {
  /** The most stages that may wait for the claim at a time. */
  static final int WAITERS_MAX = 1_024;

  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  /** The recipe that a loop serves. Gains and losses alternate. */
  interface Owner {
    /** Makes the claim. Everything that it starts must end when {@code share} is lost. */
    CompletionStage<Claim> claim(LeaseShare share);

    void onGained(Claim claim);

    void onLost(LeaseState.Lost how);
  }

  private record Waiter<T>(CompletableFuture<T> future, Supplier<Optional<T>> condition) {
    void check() {
      condition.get().ifPresent(future::complete);
    }
  }

  private final Session session;
  private final String what;
  private final Owner owner;
  private final SerialExecutor serial = new SerialExecutor();
  private final ClientFuture<Void> ended = new ClientFuture<>();
  private final Set<Waiter<?>> waiters = new LinkedHashSet<>();
  private volatile boolean isClosing;
  private volatile @Nullable Claim claim;
  private @Nullable Throwable end;
  private @Nullable LeaseShare share;
  private int failures;

  /** {@code what} names the recipe in messages. */
  ClaimLoop(Session session, String what, Owner owner) {
    this.session = session;
    this.what = what;
    this.owner = owner;
  }

  void start() {
    // A first call on the thread of the caller throws if the client rejects the time to live.
    CompletionStage<LeaseShare> first = session.share();
    session.adopt(this);
    execute(() -> claimWith(first));
  }

  /** Runs {@code task} after the tasks before it. */
  void execute(Runnable task) {
    serial.execute(task);
  }

  /** The claim, if it is held now. */
  Optional<Claim> held() {
    return isClosing ? Optional.empty() : Optional.ofNullable(claim).filter(Claim::isHeld);
  }

  private void beginRound() {
    if (end != null) {
      return;
    }
    LeaseShare previous = share;
    if (previous == null) {
      claimWith(session.share());
    } else {
      after(
          previous.release(),
          released -> {
            share = null;
            beginRound();
          });
    }
  }

  private void claimWith(CompletionStage<LeaseShare> grant) {
    after(
        grant,
        granted -> {
          if (end != null) {
            granted.release();
          } else {
            share = granted;
            after(owner.claim(granted), this::onClaimed);
          }
        });
  }

  private <T> void after(CompletionStage<T> step, Consumer<T> next) {
    step.whenComplete((value, failure) ->
        execute(() -> {
          if (failure == null) {
            next.accept(value);
          } else {
            onFailure(ClientException.unwrap(failure));
          }
        }));
  }

  private void onClaimed(Claim made) {
    if (isClosing || !made.isHeld()) {
      onFailure(made.failure());
      return;
    }
    failures = 0;
    claim = made;
    after(
        made.lost(),
        how -> {
          drop(how);
          onFailure(made.failure());
        });
    owner.onGained(made);
    wake();
  }

  private void drop(LeaseState.Lost how) {
    if (claim != null) {
      claim = null;
      owner.onLost(how);
    }
  }

  /** Begins the next round after a back-off, or ends the loop. Called once for each round. */
  private void onFailure(Throwable why) {
    if (Retries.isCurable(why)) {
      if (end == null) {
        Attempts.backOff(++failures, () -> execute(this::beginRound));
      }
    } else {
      fail(why);
    }
  }

  /** Ends the loop because of {@code why}. Only for tasks. */
  void fail(Throwable why) {
    if (isClosing) {
      return;
    }
    if (!(why instanceof ClientException.Closed)) {
      LOG.log(System.Logger.Level.WARNING, "{0} has ended and will not return: {1}", what, why);
    }
    stop(why).whenComplete((revoked, ignored) -> ended.completeExceptionally(why));
  }

  /** The owner learns of the loss before the key is deleted, and so before a successor begins. */
  private CompletionStage<Void> stop(Throwable why) {
    isClosing = true;
    end = why;
    drop(new LeaseState.Lost(LeaseState.Reason.RELEASED, what + " has ended"));
    LeaseShare last = share;
    CompletionStage<Void> revoked =
        last == null ? CompletableFuture.completedFuture(null) : last.release();
    List.copyOf(waiters).forEach(waiter -> waiter.future().completeExceptionally(why));
    return revoked;
  }

  /** Completes with the first value of {@code condition}, which is read at each {@link #wake}. */
  <T> CompletionStage<T> await(Supplier<Optional<T>> condition) {
    ClientFuture<T> future = new ClientFuture<>();
    Waiter<T> waiter = new Waiter<>(future, condition);
    execute(() -> {
      if (end != null) {
        future.completeExceptionally(end);
      } else if (waiters.size() >= WAITERS_MAX) {
        future.completeExceptionally(new RecipeException.Crowded(WAITERS_MAX));
      } else {
        waiters.add(waiter);
        var _ = future.whenComplete((done, why) -> execute(() -> waiters.remove(waiter)));
        waiter.check();
      }
    });
    return future;
  }

  /** Checks the conditions of all waiters. Only for tasks. */
  void wake() {
    List.copyOf(waiters).forEach(Waiter::check);
  }

  /** Completes after {@link #closeAsync}; fails with the reason of any other end. */
  CompletionStage<Void> ended() {
    ClientFuture<Void> copy = new ClientFuture<>();
    var _ = ended.whenComplete((done, failure) -> settle(copy, failure));
    return copy;
  }

  /** Ends the loop. Completes when the key is deleted. */
  CompletionStage<Void> closeAsync() {
    isClosing = true;
    ClientFuture<Void> deleted = new ClientFuture<>();
    execute(() -> {
      Throwable earlier = end;
      stop(earlier == null ? new RecipeException.Closed(what) : earlier)
          .whenComplete((revoked, failure) -> {
            if (earlier == null) {
              ended.complete(null);
            }
            settle(deleted, failure);
          });
    });
    return deleted;
  }

  private static void settle(CompletableFuture<Void> future, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(null);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** Waits for {@link #closeAsync}, unless the caller is a task. */
  void close() {
    CompletionStage<Void> deleted = closeAsync();
    if (!serial.isCurrent()) {
      Endings.await(deleted);
    }
  }
}
