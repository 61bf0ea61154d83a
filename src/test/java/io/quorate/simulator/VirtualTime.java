package io.quorate.simulator;

import io.quorate.base.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The virtual time of a simulation, in nanoseconds, with its queue of events. Events at the same
 * time run in the order in which they were added.
 *
 * <p>One thread runs at a time. If an event blocks, its thread waits, and another one runs the
 * events until it is woken.
 */
public final class VirtualTime implements AutoCloseable {
  public static final long MICROS = 1_000;
  public static final long MILLIS = 1_000_000;
  public static final long SECONDS = 1_000_000_000;

  /** Ten times the events of a long run. */
  private static final long STEPS_MAX = 10_000_000;

  private record Due(long at, long order, Runnable what, @Nullable Object owner)
      implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Due> dues = new PriorityQueue<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Semaphore> blocked = new ArrayList<>();
  private CompletableFuture<@Nullable Throwable> ran = new CompletableFuture<>();
  private @Nullable Semaphore woken;
  private volatile Thread running = Thread.currentThread();
  private volatile @Nullable Throwable intruder;
  private BooleanSupplier isOver = () -> false;
  private long end;
  private long now;
  private long steps;
  private long orders;

  public long now() {
    return now;
  }

  /** The number of events so far. */
  public long steps() {
    return steps;
  }

  public void after(long nanos, Runnable what) {
    after(nanos, what, null);
  }

  /** Adds an event that {@link #forget} can drop. */
  public void after(long nanos, Runnable what, @Nullable Object owner) {
    if (Thread.currentThread() != running) {
      intruder = new IllegalStateException("a thread outside the simulation adds an event");
      return;
    }
    dues.add(new Due(now + nanos, orders++, what, owner));
  }

  /**
   * Empties the events of {@code owner}, so that its timers do not keep it on the heap. They still
   * count as steps.
   */
  public void forget(Object owner) {
    List<Due> owned = dues.stream().filter(due -> due.owner() == owner).toList();
    dues.removeIf(due -> due.owner() == owner);
    owned.forEach(due -> dues.add(new Due(due.at(), due.order(), () -> {}, null)));
  }

  /** Runs {@code check} at once. Its failure ends the run, whatever the caller would catch. */
  public void guard(Runnable check) {
    try {
      check.run();
    } catch (AssertionError | RuntimeException e) {
      after(
          0,
          () -> {
            throw e;
          });
    }
  }

  /** Runs all events of the next {@code nanos}; throws what one of them has thrown. */
  public void run(long nanos) {
    run(nanos, () -> false);
  }

  /** Like {@link #run(long)}, but ends early as soon as {@code until} holds. */
  public void run(long nanos, BooleanSupplier until) {
    end = now + nanos;
    isOver = until;
    ran = new CompletableFuture<>();
    threads.execute(this::loop);
    Throwable failure = ran.join();
    running = Thread.currentThread();
    if (failure != null) {
      throw failure instanceof AssertionError violation ? violation : new AssertionError(failure);
    }
    now = until.getAsBoolean() ? now : end;
  }

  private void loop() {
    running = Thread.currentThread();
    running.setContextClassLoader(getClass().getClassLoader());
    try {
      while (!dues.isEmpty() && dues.peek().at() <= end && !isOver.getAsBoolean()) {
        Due next = dues.remove();
        now = next.at();
        Check.that(
            ++steps <= STEPS_MAX, "more than %d events: members keep each other busy", STEPS_MAX);
        next.what().run();
        Semaphore successor = woken;
        if (successor != null) {
          woken = null;
          successor.release();
          return;
        }
      }
      ran.complete(intruder);
    } catch (RuntimeException | Error e) {
      ran.complete(e);
    }
  }

  /** Blocks the event at hand until a later one runs what {@code waker} is given. */
  public void block(Consumer<Runnable> waker) {
    Semaphore turn = new Semaphore(0);
    blocked.add(turn);
    waker.accept(() -> woken = turn);
    threads.execute(this::loop);
    turn.acquireUninterruptibly();
    running = Thread.currentThread();
    blocked.remove(turn);
  }

  /** Drops all events, and lets the blocked ones end. */
  @Override
  public void close() {
    dues.clear();
    steps = 0;
    blocked.forEach(turn -> after(0, () -> woken = turn));
    run(0);
    threads.shutdown();
  }
}
