package io.quorate.client.driver;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.wire.transport.Scheduler;
import io.quorate.client.wire.transport.Transport;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cores of the recipes of one client. Their state changes only in steps, which run one at
 * a time under one lock. A step only records its effects: calls, timers, log lines and the code of
 * the application. They run afterwards, in order, on the same thread and without the lock, so
 * nothing that blocks can stop another thread's step. Thread-safe.
 */
public final class Driver implements Transport.Listener {
  /** The effects that this thread has yet to run, unless it is in the code of the application. */
  private static final ThreadLocal<@Nullable Deque<Runnable>> RUNNING = new ThreadLocal<>();

  private static volatile @Nullable Function<Client, Driver> locator;

  private final Transport transport;
  // Guarded by this.
  final Set<Scope> roots = new LinkedHashSet<>();
  final Map<Object, Object> shared = new HashMap<>();
  final Map<Tally, Integer> tallies = new EnumMap<>(Tally.class);
  final Waits waits = new Waits();
  private Deque<Runnable> effects = new ArrayDeque<>();

  /** What is counted for the meters of a client. */
  public enum Tally {
    HELD_LOCKS,
    LEADERSHIPS,
    FOLLOWING_CACHES,
    RESYNCING_CACHES
  }

  /** Creates the driver of the client that uses {@code transport}. */
  public Driver(Transport transport) {
    this.transport = transport;
    transport.addListener(this);
  }

  /** Called by {@link Client}, whose public methods must not show its driver. */
  public static void locateWith(Function<Client, Driver> field) {
    locator = field;
  }

  /** The driver of {@code client} and of all its namespaces. */
  public static Driver of(Client client) {
    return Objects.requireNonNull(locator).apply(client);
  }

  /** The time, threads and random numbers of the client. */
  public Scheduler scheduler() {
    return transport.scheduler();
  }

  /** Opens a scope without a parent. Only for steps. */
  public Scope open(Client client, String name) {
    Scope root = new Scope(this, client, name);
    if (transport.isClosed()) {
      emit(() -> event(() -> root.fail(new ClientException.Closed())));
    }
    return root;
  }

  /** Runs {@code step} and its effects for a caller. */
  public void run(Runnable step) {
    var _ =
        get(() -> {
          step.run();
          return true;
        });
  }

  /** As {@link #run}, for a step with a result. */
  public <T> T get(Supplier<T> step) {
    Deque<Runnable> recorded = new ArrayDeque<>();
    try {
      synchronized (this) {
        effects = recorded;
        return step.get();
      }
    } finally {
      drain(recorded);
    }
  }

  /** As {@link #run}, for the result of an effect. One that comes at once does not recurse. */
  void event(Runnable step) {
    Deque<Runnable> running = RUNNING.get();
    if (running == null) {
      run(step);
      return;
    }
    synchronized (this) {
      effects = running;
      step.run();
    }
  }

  private static void drain(Deque<Runnable> recorded) {
    if (!recorded.isEmpty()) {
      with(
          recorded,
          () -> {
            for (Runnable next = recorded.poll(); next != null; next = recorded.poll()) {
              next.run();
            }
          });
    }
  }

  private static void with(@Nullable Deque<Runnable> running, Runnable work) {
    Deque<Runnable> outer = RUNNING.get();
    RUNNING.set(running);
    try {
      work.run();
    } finally {
      RUNNING.set(outer);
    }
  }

  /** Records an effect of the present step. */
  void emit(Runnable effect) {
    effects.add(effect);
  }

  /** Records an effect that reaches the application, which may wait for further steps. */
  void tell(Runnable effect) {
    emit(() -> {
      try {
        with(null, effect);
      } catch (RuntimeException | Error e) {
        // The other effects of the step must still run.
        System.getLogger("io.quorate.client").log(Level.ERROR, "a recipe cannot report", e);
      }
    });
  }

  /** How many there are at present. */
  public synchronized int count(Tally tally) {
    return tallies.getOrDefault(tally, 0);
  }

  /** How many recipes wait for a member or for space. */
  public synchronized int waiting() {
    return waits.size();
  }

  @Override
  public void onChannelClosed() {
    run(() -> List.copyOf(roots).forEach(root -> root.fail(new ClientException.Closed())));
  }
}
