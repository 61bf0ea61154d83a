package io.quorate.node.threads;

import io.quorate.base.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.BlockContext$;
import scala.concurrent.CanAwait;

/**
 * A thread pool whose worker, as soon as a task ends, runs the task that this one submitted. A
 * chain of actors that send messages to each other so stays on one thread. Waking another thread
 * costs more than most steps do. Go's scheduler has the same rule: it runs the goroutine next that
 * became ready last (runnext).
 *
 * <p>A task submitted by a running task is run next by the same worker. A second one waits in the
 * queue for that worker, or for another one that is awake. A third one wakes a sleeping worker, and
 * so does every task from outside the pool. An urgent task takes the place of one that is to run
 * next.
 *
 * <p>A task that blocks announces it by {@link scala.concurrent.BlockContext}, a long one by {@link
 * #runLongTask}. The tasks that it has submitted then go to other workers, and one of these is
 * woken if there is work. The pool needs a spare worker for each such task, and more for urgent
 * tasks and polls.
 *
 * <p>Other tasks start in the order of their submission. A worker runs at most {@value #RELAYS_MAX}
 * submitted tasks in a row while others wait. Tasks of {@link #urgent} alternate with all others,
 * however many those are. The callers bound the queues: a dispatcher has one task for each actor.
 *
 * <p>Tasks of {@link #poller} wait for sockets. A worker takes one only when it would sleep
 * otherwise, so the thread that finds a socket ready also reads it and processes the data. While
 * all workers are busy, one takes such a task after every {@value #TASKS_BETWEEN_POLLS} other
 * tasks.
 *
 * <p>Both counts suit short tasks. So that slow ones do not delay heartbeats, a worker that has
 * been busy for a {@linkplain #SLICE_NANOS time slice} acts as if it had reached them.
 *
 * <p>A task is <i>slow</i> once it has run for a time slice, as in a cold JVM that is short of CPU
 * time. The urgent tasks that it has submitted then go to any worker that looks for work, and
 * {@link #rescue} wakes one. While slow tasks occupy all regular workers, the spare ones run only
 * urgent tasks and polls. So clients wait, and the tasks of Raft always find a thread.
 *
 * <p>All methods are thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
public final class RelayPool extends AbstractExecutorService {
  /** The most workers: each has a bit in the set of sleeping workers. */
  public static final int WORKERS_MAX = 64;

  static final int RELAYS_MAX = 16;

  static final int TASKS_BETWEEN_POLLS = 64;

  static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final ThreadLocal<Worker> CURRENT = new ThreadLocal<>();

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> pollTasks = new ConcurrentLinkedQueue<>();
  private final TimelyTasks timely = new TimelyTasks();
  private final AtomicLong sleeping = new AtomicLong();
  private final AtomicInteger blocked = new AtomicInteger();
  private final int awakeMax;
  private final List<Worker> workers = new ArrayList<>();
  private final LongSupplier nanoTime;
  private final Runnable onShutdown;
  private volatile boolean shutdown;

  /**
   * Starts the workers.
   *
   * @param awakeMax how many run or wait for sockets at a time, at least 1; more are woken only for
   *     urgent tasks
   * @param spare how many there are in addition, to replace blocked workers and for urgent tasks;
   *     all together at most {@value #WORKERS_MAX}
   * @param threads creates their threads
   * @param nanoTime measures time slices
   * @param onShutdown runs after {@link #shutdown} was called
   */
  public RelayPool(
      int awakeMax, int spare, ThreadFactory threads, LongSupplier nanoTime, Runnable onShutdown) {
    int count = awakeMax + spare;
    Check.that(awakeMax >= 1 && count <= WORKERS_MAX, "%d workers", count);
    this.awakeMax = awakeMax;
    this.nanoTime = nanoTime;
    this.onShutdown = onShutdown;
    for (int i = 0; i < count; i++) {
      workers.add(new Worker(1L << i));
    }
    for (Worker worker : workers) {
      worker.thread = threads.newThread(worker);
    }
    workers.forEach(worker -> worker.thread.start());
  }

  /**
   * Runs {@code task} soon.
   *
   * @throws RejectedExecutionException after {@link #shutdown}
   */
  @Override
  public void execute(Runnable task) {
    execute(task, queue);
  }

  private void execute(Runnable task, Queue<Runnable> to) {
    if (shutdown) {
      throw new RejectedExecutionException("the pool is shut down");
    }
    Worker worker = worker();
    if (worker == null || worker.inLongTask) {
      put(task, to);
      wakeFor(to);
    } else if (worker.runNext == null) {
      worker.runNext = task;
      worker.runNextQueue = to;
    } else if (to == urgent && worker.runNextQueue != urgent) {
      Runnable waiting = worker.runNext;
      worker.runNext = task;
      worker.runNextQueue = urgent;
      putSecond(waiting, queue);
    } else {
      putSecond(task, to);
    }
  }

  private void putSecond(Runnable task, Queue<Runnable> to) {
    boolean hasWaiting = !to.isEmpty();
    put(task, to);
    if (hasWaiting) {
      wakeFor(to);
    }
  }

  private void put(Runnable task, Queue<Runnable> to) {
    to.add(task);
    if (shutdown && to.remove(task)) {
      throw new RejectedExecutionException("the pool is shut down");
    }
  }

  /** The worker of the current thread; null if the thread is not of this pool. */
  private @Nullable Worker worker() {
    Worker worker = CURRENT.get();
    return worker != null && worker.isOf(this) ? worker : null;
  }

  /**
   * An executor whose tasks run in this pool and may block until an event comes from outside. It
   * shuts down with the pool.
   */
  public ExecutorService poller() {
    return new View(this::executePoll);
  }

  /**
   * An executor whose tasks run in this pool and wait for at most one other task, unless that is
   * slow. It shuts down with the pool.
   */
  public ExecutorService urgent() {
    return new View(this::executeUrgent);
  }

  private void executeUrgent(Runnable task) {
    long now = nanoTime.getAsLong();
    Worker worker = worker();
    if (worker == null || worker.inLongTask) {
      execute(task, urgent);
    } else if (worker.isSlow(now)) {
      put(task, urgent);
      wakeFor(urgent);
    } else {
      execute(timely.track(task, now + SLICE_NANOS), urgent);
    }
  }

  /** Wakes a worker for what waits behind slow tasks. Call it as often as heartbeats are due. */
  void rescue() {
    long now = nanoTime.getAsLong();
    timely.promoteOverdue(now, urgent);
    if (!pollTasks.isEmpty() && isBehind(now)) {
      wakeOne();
    }
    wakeForAny();
  }

  /** If so, a worker will look at the queues when its slow task ends. */
  private boolean isBehind(long nowNanos) {
    int slow = 0;
    for (Worker worker : workers) {
      slow += worker.isSlow(nowNanos) ? 1 : 0;
    }
    return slow >= awakeMax;
  }

  /**
   * An executor whose tasks run in this pool, and become urgent once they have waited for a time
   * slice. It shuts down with the pool.
   */
  public ExecutorService timely() {
    return new View(task -> execute(timely.track(task, nanoTime.getAsLong() + SLICE_NANOS)));
  }

  /**
   * Gives an urgent task that the current task has submitted to another worker. To be called before
   * work that takes a little longer.
   */
  public static void releaseUrgent() {
    Worker worker = CURRENT.get();
    if (worker != null) {
      worker.releaseUrgent();
    }
  }

  /** Runs {@code task} on the current thread, while other workers take over the tasks that wait. */
  public static void runLongTask(Runnable task) {
    Worker worker = CURRENT.get();
    if (worker == null) {
      task.run();
      return;
    }
    worker.runAside(() -> {
      task.run();
      return true;
    });
  }

  private void executePoll(Runnable task) {
    Worker worker = worker();
    // The poller submits tasks until it has closed its sockets.
    if (shutdown && worker == null) {
      throw new RejectedExecutionException("the pool is shut down");
    }
    pollTasks.add(task);
    if (worker == null) {
      wakeFor(pollTasks);
    } else {
      worker.beginSlice(); // its last poll has just ended
    }
  }

  /** A worker that is awake looks for tasks before it sleeps. */
  private void wakeFor(Queue<Runnable> tasks) {
    if (tasks == urgent || awake() < awakeMax) {
      wakeOne();
    }
  }

  /** The number of workers that run tasks or wait for sockets. */
  int awake() {
    return workers.size() - Long.bitCount(sleeping.get()) - blocked.get();
  }

  private void wakeForAny() {
    if (!urgent.isEmpty()) {
      wakeFor(urgent);
    } else if (!isIdle()) {
      wakeFor(queue);
    }
  }

  /** Wakes the first sleeping worker, whose caches are the warmest. */
  private void wakeOne() {
    for (long set = sleeping.get(); set != 0; set = sleeping.get()) {
      long bit = Long.lowestOneBit(set);
      if (sleeping.compareAndSet(set, set & ~bit)) {
        LockSupport.unpark(workers.get(Long.numberOfTrailingZeros(bit)).thread);
        return;
      }
    }
  }

  @Override
  public void shutdown() {
    shutdown = true;
    onShutdown.run();
    for (long set = sleeping.getAndSet(0); set != 0; set &= set - 1) {
      LockSupport.unpark(workers.get(Long.numberOfTrailingZeros(set)).thread);
    }
  }

  /** Shuts down and returns the tasks that have not started; running tasks continue. */
  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    List<Runnable> left = new ArrayList<>();
    for (Queue<Runnable> each : List.of(urgent, queue)) {
      for (Runnable task = each.poll(); task != null; task = each.poll()) {
        left.add(task);
      }
    }
    return left;
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return shutdown && workers.stream().noneMatch(worker -> worker.thread.isAlive());
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long end = System.nanoTime() + unit.toNanos(timeout);
    for (Worker worker : workers) {
      long left = end - System.nanoTime();
      if (left > 0) {
        TimeUnit.NANOSECONDS.timedJoin(worker.thread, left);
      }
    }
    return isTerminated();
  }

  private boolean isIdle() {
    return urgent.isEmpty() && queue.isEmpty() && pollTasks.isEmpty();
  }

  private final class Worker implements Runnable, BlockContext {
    private final long bit;
    private Thread thread = Thread.currentThread();
    // The task to run next, which the current one has submitted, and the queue that it belongs to.
    private @Nullable Runnable runNext;
    private Queue<Runnable> runNextQueue = queue;
    private boolean inLongTask;
    // Whether it runs a task that is not a poll, and has not announced that it takes long.
    private volatile boolean isWorking;
    private volatile long taskStartNanos;
    private boolean isPolling;
    private int handoffs;
    private int tasks;
    private long sliceStartNanos = nanoTime.getAsLong();
    private boolean wasUrgent;

    Worker(long bit) {
      this.bit = bit;
    }

    boolean isOf(RelayPool pool) {
      return RelayPool.this == pool;
    }

    boolean isSlow(long nowNanos) {
      return isWorking && nowNanos - taskStartNanos >= SLICE_NANOS;
    }

    @Override
    public void run() {
      CURRENT.set(this);
      BlockContext$.MODULE$.withBlockContext(
          this,
          () -> {
            work();
            return null;
          });
    }

    /** Called before a task blocks. */
    @Override
    public <T> T blockOn(Function0<T> blocking, CanAwait permission) {
      return runAside(blocking::apply);
    }

    /** Runs {@code work} while other workers take over the tasks that wait. */
    <T> T runAside(Supplier<T> work) {
      if (inLongTask) {
        return work.get();
      }
      requeueRunNext();
      inLongTask = true;
      isWorking = false;
      blocked.incrementAndGet();
      wakeForAny();
      try {
        return work.get();
      } finally {
        inLongTask = false;
        taskStartNanos = nanoTime.getAsLong();
        isWorking = !isPolling;
        blocked.decrementAndGet();
      }
    }

    void releaseUrgent() {
      if (runNext != null && runNextQueue == urgent) {
        requeueRunNext();
        wakeFor(urgent);
      }
    }

    private void requeueRunNext() {
      Runnable submitted = runNext;
      if (submitted != null) {
        runNext = null;
        runNextQueue.add(submitted);
      }
    }

    private void work() {
      while (true) {
        // Read first, so that a task that was accepted before the shutdown is found below.
        boolean wasShutDown = shutdown;
        Runnable task = take();
        if (task != null) {
          isWorking = !isPolling;
          perform(task);
          isWorking = false;
        } else if (wasShutDown) {
          return;
        } else {
          sleep();
          beginSlice();
        }
      }
    }

    void beginSlice() {
      sliceStartNanos = nanoTime.getAsLong();
    }

    private @Nullable Runnable take() {
      long now = nanoTime.getAsLong();
      taskStartNanos = now;
      isPolling = false;
      timely.promoteOverdue(now, urgent);
      if (awake() > awakeMax && isBehind(now)) {
        requeueRunNext();
        Runnable task = urgent.poll();
        return task != null ? task : poll();
      }
      Runnable submitted = runNext;
      boolean isUrgentNext = submitted != null && runNextQueue == urgent;
      if (!isUrgentNext && now - sliceStartNanos >= SLICE_NANOS) {
        beginSlice();
        handoffs = RELAYS_MAX;
        tasks = TASKS_BETWEEN_POLLS;
      }
      if (submitted == null) {
        handoffs = 0;
        return waiting();
      }
      handoffs++;
      if (handoffs > RELAYS_MAX) {
        handoffs = 0;
        Runnable waiting = waiting();
        if (waiting != null) {
          // The submitted task goes behind those that have waited as long.
          requeueRunNext();
          wakeFor(runNextQueue);
          return waiting;
        }
      }
      if (!isUrgentNext) {
        Runnable first = pollUrgentFairly();
        if (first != null) {
          return first;
        }
      }
      runNext = null;
      return submitted;
    }

    private @Nullable Runnable waiting() {
      tasks++;
      if (tasks >= TASKS_BETWEEN_POLLS) {
        tasks = 0;
        Runnable poll = poll();
        if (poll != null) {
          // The poll may take long, and a waiting task may rely on this worker.
          wakeForAny();
          return poll;
        }
      }
      Runnable task = pollUrgentFairly();
      if (task == null) {
        task = queue.poll();
      }
      if (task == null) {
        task = pollUrgentFairly();
      }
      return task != null ? task : poll();
    }

    private @Nullable Runnable poll() {
      Runnable poll = pollTasks.poll();
      isPolling = poll != null;
      return poll;
    }

    /** An urgent task, unless the last task was urgent. */
    private @Nullable Runnable pollUrgentFairly() {
      Runnable task = wasUrgent ? null : urgent.poll();
      wasUrgent = task != null;
      return task;
    }

    @SuppressWarnings(
        "CatchingThrowable") // As in every pool, a task that fails does not end the worker.
    private void perform(Runnable task) {
      try {
        task.run();
      } catch (Throwable failure) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
      }
    }

    private boolean hasWork() {
      return !urgent.isEmpty()
          || !pollTasks.isEmpty()
          || (!queue.isEmpty() && !isBehind(nanoTime.getAsLong()));
    }

    /**
     * Sleeps until woken. A task submitted after the bit is set wakes this worker; one submitted
     * before is found by the second look at the queues.
     */
    private void sleep() {
      sleeping.getAndUpdate(set -> set | bit);
      if (hasWork() || shutdown) {
        sleeping.getAndUpdate(set -> set & ~bit);
        return;
      }
      while ((sleeping.get() & bit) != 0) {
        LockSupport.park(RelayPool.this);
      }
    }
  }

  /** An executor that submits tasks to one of the pool's queues. */
  private final class View extends AbstractExecutorService {
    private final Consumer<Runnable> submit;

    View(Consumer<Runnable> submit) {
      this.submit = submit;
    }

    @Override
    public void execute(Runnable task) {
      submit.accept(task);
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return RelayPool.this.isShutdown();
    }

    @Override
    public boolean isTerminated() {
      return RelayPool.this.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      return RelayPool.this.awaitTermination(timeout, unit);
    }
  }
}
