package io.quorate.client.recipe.core;

import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.RecipeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The watch of a cache, and the calls that wait for a revision. Writes of other keys raise the
 * revision without a change, so it requests bookmarks, but only while a call waits.
 */
public final class CacheFeed implements Watch.Monitor {
  /** A change that is on its way makes the request needless. */
  private static final long FIRST_REQUEST_MILLIS = 10;

  private static final long REQUEST_MILLIS_MAX = 500;

  /** The number distinguishes calls for the same revision. */
  private record Waiter(long revision, long number, LongConsumer then) {}

  private final Consumer<WatchSignal> onSignal;
  private final Consumer<Boolean> onInterrupted;
  private final NavigableSet<Waiter> waiters =
      new TreeSet<>(Comparator.comparingLong(Waiter::revision).thenComparingLong(Waiter::number));
  private long calls;
  private long reached;
  private boolean isFollowing;
  private Runnable requestBookmark = () -> {};
  private @Nullable Scope scope;
  private @Nullable Runnable onListed;
  private @Nullable Scope requests;
  private @Nullable Scope counted;

  /** Both run outside of steps, and must be answered with {@link #onUpdated}. */
  public CacheFeed(Consumer<WatchSignal> onSignal, Consumer<Boolean> onInterrupted) {
    this.onSignal = onSignal;
    this.onInterrupted = onInterrupted;
  }

  /** Follows {@code keys} until {@code own} ends, which it does if the first list fails. */
  public void start(Scope own, Interval keys, Runnable whenListed) {
    scope = own;
    onListed = whenListed;
    own.watch(Watch.of(keys).withList(), this, signal -> own.tell(() -> onSignal.accept(signal)));
  }

  private Scope scope() {
    return Objects.requireNonNull(scope);
  }

  /** The content has all changes up to {@code revision} of the present store; 0 for none. */
  public void onUpdated(long revision, boolean follows) {
    reached = revision;
    if (onListed != null && revision > 0) {
      onListed.run();
      onListed = null;
    }
    if (counted == null || follows != isFollowing) {
      if (counted != null) {
        counted.end();
      }
      isFollowing = follows;
      counted = scope().child();
      counted.count(follows ? Driver.Tally.FOLLOWING_CACHES : Driver.Tally.RESYNCING_CACHES);
    }
    while (!waiters.isEmpty() && waiters.first().revision() <= revision) {
      waiters.removeFirst().then().accept(revision);
    }
  }

  /** Passes the revision of the cache to {@code then}, once that is at least {@code revision}. */
  public void await(Scope call, long revision, int waitingMax, LongConsumer then) {
    if (reached >= Math.max(1, revision)) {
      then.accept(reached);
      return;
    } else if (waiters.size() >= waitingMax) {
      throw new RecipeException.Crowded(waitingMax);
    }
    Waiter waiter = new Waiter(revision, calls++, then);
    waiters.add(waiter);
    if (requests == null) {
      requestAfter(FIRST_REQUEST_MILLIS);
    }
    call.onEnd(_ -> {
      waiters.remove(waiter);
      if (waiters.isEmpty() && requests != null) {
        requests.end();
        requests = null;
      }
    });
  }

  private void requestAfter(long millis) {
    requests =
        scope()
            .after(
                Duration.ofMillis(millis),
                () -> {
                  scope().tell(requestBookmark);
                  requestAfter(Math.min(2 * millis, REQUEST_MILLIS_MAX));
                });
  }

  @Override
  public void onStart(Runnable request) {
    requestBookmark = request;
  }

  @Override
  public void onInterrupted() {
    scope().tell(() -> onInterrupted.accept(true));
  }

  @Override
  public void onCaughtUp() {
    scope().tell(() -> onInterrupted.accept(false));
  }

  @Override
  public void onListFailed(ClientException.Unavailable why) {
    if (onListed != null) {
      scope().fail(why);
    }
  }
}
