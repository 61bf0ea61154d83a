package io.quorate.client.driver;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.wire.transport.Scheduler;
import io.quorate.client.wire.transport.Transport;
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
  /** The effects that this thread is running. */
  private static final ThreadLocal<@Nullable Effects> RUNNING = new ThreadLocal<>();

  private static volatile @Nullable Function<Client, Driver> locator;

  private final Transport transport;
  // Guarded by this.
  final Set<Scope> roots = new LinkedHashSet<>();
  final Map<Object, Object> shared = new HashMap<>();
  final Map<Tally, Integer> tallies = new EnumMap<>(Tally.class);
  final Waits waits = new Waits();
  private Effects effects = new Effects();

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
    Effects outer = RUNNING.get();
    Effects recorded = outer == null ? new Effects() : outer.takeWork();
    try {
      synchronized (this) {
        effects = recorded;
        return step.get();
      }
    } finally {
      RUNNING.set(recorded);
      try {
        recorded.run();
      } finally {
        RUNNING.set(outer);
      }
    }
  }

  /** As {@link #run}, for the result of an effect. One that comes at once does not recurse. */
  void event(Runnable step) {
    Effects running = RUNNING.get();
    if (running == null || running.isTelling()) {
      run(step);
      return;
    }
    synchronized (this) {
      effects = running;
      step.run();
    }
  }

  /** Records an effect of the present step. */
  void emit(Runnable effect) {
    effects.addWork(effect);
  }

  /** Records an effect that reaches the application, which may wait for further steps. */
  void tell(Runnable effect) {
    effects.addReport(effect);
  }

  boolean isClosed() {
    return transport.isClosed();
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
