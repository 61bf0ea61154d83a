package io.quorate.client.driver;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All that a core can do to the world. Each effect belongs to the scope that has requested it: its
 * result is a later step, its failure fails the scope, and the end of the scope cancels it. So no
 * call, watch or timer outlives its user, and no core is called after its end.
 *
 * <p>Only for steps of the {@link Driver}, unless a method says otherwise.
 */
public final class Scope extends Lifetime {
  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  private final Driver driver;
  private final Client client;
  private final String name;
  private final @Nullable Scope parent;
  private @Nullable Throwable lastTrouble;

  /** For whom a scope without a parent works; null if it is shared, or is a recipe itself. */
  private @Nullable Scope origin;

  private boolean isShared;

  /** Of which this scope is an attempt. */
  @Nullable Retry retry;

  private record SharedKey(Client client, Class<?> type, String id) {}

  Scope(Driver driver, Client client, String name) {
    super(null, _ -> {});
    this.driver = driver;
    this.client = client;
    this.name = name;
    this.parent = null;
    driver.roots.add(this);
    onEnd(_ -> driver.roots.remove(this));
  }

  private Scope(Scope parent, String name, Consumer<Throwable> onFailure) {
    super(parent, onFailure);
    this.driver = parent.driver;
    this.client = parent.client;
    this.name = name;
    this.parent = parent;
  }

  /** The recipe, for messages. Thread-safe. */
  public String name() {
    return name;
  }

  /** Thread-safe. */
  public Driver driver() {
    return driver;
  }

  Client client() {
    return client;
  }

  // Further scopes.

  /** A part of this scope, whose failure fails it. */
  public Scope child() {
    return child(this::fail);
  }

  /** A part of this scope that fails alone. */
  public Scope child(Consumer<Throwable> onFailure) {
    return new Scope(this, name, onFailure);
  }

  /** Another recipe that ends with this scope, and fails alone. */
  public Scope recipe(String other) {
    return new Scope(this, other, _ -> {});
  }

  /** A scope that outlasts this one, for work that must not be cancelled with it. */
  public Scope detached() {
    Scope root = driver.open(client, name);
    root.origin = this;
    return root;
  }

  /** What all recipes of the client share under {@code id}, until the scope that it gets ends. */
  public <T> T shared(Class<T> type, String id, Function<Scope, T> create) {
    SharedKey key = new SharedKey(client, type, id);
    if (!driver.shared.containsKey(key)) {
      Scope own = driver.open(client, name);
      own.isShared = true;
      own.onEnd(_ -> driver.shared.remove(key));
      driver.shared.put(key, create.apply(own));
    }
    return type.cast(driver.shared.get(key));
  }

  /** Runs {@code work} unless this scope has ended, which it does if that throws. */
  public void step(Runnable work) {
    try {
      if (isOpen()) {
        work.run();
      }
    } catch (RuntimeException e) {
      if (!isOpen()) {
        log(Level.ERROR, "has failed after its end", e);
      }
      fail(e);
    }
  }

  // Waiting.

  /**
   * Runs {@code attempt} in a child, and again after each failure that {@code patience} accepts.
   * Any other failure fails this scope.
   */
  public void retry(Predicate<Throwable> patience, Consumer<Scope> attempt) {
    new Retry(this, patience, attempt).attempt();
  }

  /** Ends this attempt, which a member has served, and continues its owner with {@code next}. */
  public void succeed(Runnable next) {
    if (isOpen()) {
      for (Scope each = this; each != null; each = each.parent) {
        if (each.retry != null) {
          each.retry.endWait();
        }
      }
      end();
      Objects.requireNonNull(parent).step(next);
    }
  }

  /** Makes this attempt the last one: its owner ends with it. */
  public void commit() {
    Objects.requireNonNull(retry).commit();
  }

  /** Reports that this scope waits, until the result is ended. */
  public Scope waitFor(Throwable why) {
    for (Scope each = this; each != null; each = each.parent) {
      each.lastTrouble = why;
    }
    Scope wait = child();
    driver.waits.add(wait, why);
    return wait;
  }

  /** Why the recipe waits, if it does. */
  public Optional<Throwable> waiting() {
    return driver.waits.causeOf(this);
  }

  /** Whether this scope works for {@code recipe}, or for all recipes of its name. */
  boolean worksFor(Scope recipe) {
    Scope next = parent == null ? origin : parent;
    return equals(recipe) || isShared || (next != null && next.worksFor(recipe));
  }

  /** Whether the client is closed, so that no call is sent. */
  public boolean isClientClosed() {
    return driver.isClosed();
  }

  /** The last failure that this scope or a child has waited out. */
  public @Nullable Throwable lastTrouble() {
    return lastTrouble;
  }

  // The store.

  /** Sends {@code txn} once. */
  public void txn(Txn txn, Consumer<TxnResult> then) {
    call(to -> to.txn(txn), then);
  }

  /** Sends {@code txn}, which must be safe to repeat, as often as {@code patience} allows. */
  public void txn(Predicate<Throwable> patience, Txn txn, Consumer<TxnResult> then) {
    retry(
        patience,
        attempt -> attempt.txn(txn, result -> attempt.succeed(() -> then.accept(result))));
  }

  /** Makes any call of the client, once. */
  public <T extends @Nullable Object> void call(
      Function<Client, CompletionStage<T>> request, Consumer<T> then) {
    effect(call -> {
      CompletableFuture<T> stage = request.apply(client).toCompletableFuture();
      var _ =
          stage.whenComplete((value, failure) ->
              driver.event(() -> {
                if (failure == null) {
                  call.succeed(() -> then.accept(value));
                } else {
                  call.fail(ClientException.unwrap(failure));
                }
              }));
      return () -> stage.cancel(false);
    });
  }

  /** Watches keys. The recipe waits while the watch has no member. An idle watch sends nothing. */
  public void watch(Watch watch, Consumer<WatchSignal> onSignal) {
    watch(watch, Watch.Monitor.NONE, onSignal);
  }

  /** As {@link #watch(Watch, Consumer)}. The calls of {@code monitor} are steps, too. */
  public void watch(Watch watch, Watch.Monitor monitor, Consumer<WatchSignal> onSignal) {
    effect(scope -> {
      Feed feed = new Feed(scope, monitor);
      Watcher watcher =
          Watcher.of(
              client.monitoredWatch(watch.quiet(Watch.QUIET_FOREVER), feed),
              signal -> scope.event(() -> feed.onSignal(signal, onSignal)),
              why -> scope.event(() -> scope.fail(why)));
      return watcher::close;
    });
  }

  // Time and threads.

  /** Runs {@code then} after {@code delay}, unless the result is ended before. */
  public Scope after(Duration delay, Runnable then) {
    return effect(timer ->
        driver
            .scheduler()
            .after(
                delay,
                () ->
                    timer.event(() -> {
                      timer.end();
                      step(then);
                    })));
  }

  /** A monotonic clock. */
  public long nanoTime() {
    return driver.scheduler().nanoTime();
  }

  /** The wall clock, which differs between programs. */
  public long unixMicros() {
    return driver.scheduler().unixMicros();
  }

  /** For jitter. */
  public RandomGenerator random() {
    return driver.scheduler().random();
  }

  /** A number that no other program draws. */
  public long uniqueId() {
    return driver.scheduler().uniqueId();
  }

  /** Starts an effect in a child, whose end runs what {@code start} returns. */
  private Scope effect(Function<Scope, Runnable> start) {
    Scope effect = child();
    if (effect.isOpen()) {
      CompletableFuture<Runnable> cancel = new CompletableFuture<>();
      driver.emit(() -> {
        try {
          cancel.complete(start.apply(effect));
        } catch (RuntimeException e) {
          driver.event(() -> effect.fail(e));
        }
      });
      effect.onEnd(_ ->
          driver.emit(() -> {
            var _ = cancel.thenAccept(Runnable::run);
          }));
    }
    return effect;
  }

  void event(Runnable work) {
    driver.event(() -> step(work));
  }

  // The application.

  /** Runs {@code report}, which completes a future or the like, even after the end. */
  public void tell(Runnable report) {
    driver.tell(report);
  }

  /**
   * Calls code of the application that must not block, even after the end; see {@link UserCode}.
   */
  public <T> void callBack(String item, Callable<T> code, Consumer<UserCode.Outcome<T>> then) {
    driver.tell(() -> {
      UserCode.Outcome<T> outcome = UserCode.call(name, () -> item, code);
      driver.run(() -> then.accept(outcome));
    });
  }

  /** As {@link #callBack(String, Callable, Consumer)}, for a listener. */
  public void callBack(String item, Runnable listener, Runnable then) {
    callBack(item, Executors.callable(listener), _ -> then.run());
  }

  /**
   * Runs code of the application on a thread of its own, which the end of this scope interrupts.
   *
   * @param onReturn gets the text of the failure of {@code code}, even after the end
   */
  public void spawn(String item, UserCode.Action code, Consumer<@Nullable String> onReturn) {
    effect(_ -> {
      AtomicBoolean hasReturned = new AtomicBoolean();
      Runnable interrupt =
          driver
              .scheduler()
              .spawn(() -> {
                String failure = UserCode.block(name, item, code);
                hasReturned.set(true);
                driver.run(() -> onReturn.accept(failure));
              });
      return () -> {
        if (!hasReturned.get()) {
          interrupt.run();
        }
      };
    });
  }

  /** Logs a line that begins with the name of the recipe, even after the end. */
  public void log(Level level, String text, @Nullable Throwable thrown) {
    driver.tell(() -> LOG.log(level, name + " " + text, thrown));
  }

  /** Counts this scope until it ends. */
  public void count(Driver.Tally tally) {
    driver.tallies.merge(tally, 1, Integer::sum);
    onEnd(_ -> driver.tallies.merge(tally, -1, Integer::sum));
  }
}
