package io.quorate.client.wire;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices that an I/O thread is blocked, usually by a callback of the application, and runs what
 * must not wait for it. It counts its own ticks instead of reading a clock, so a pause of the whole
 * process does not count. It ends with the I/O threads. Thread-safe.
 */
public final class Watchdog {
  /** The interval at which each I/O thread is given a task. */
  public static final long TICK_MILLIS = 250;

  /** The most threads for one handler. Callbacks that block an I/O thread may block these, too. */
  private static final int HANDLER_THREADS_MAX = 8;

  private final EventLoopGroup group;
  private final List<Heartbeat> heartbeats = new ArrayList<>();
  private final List<Handler> handlers = new CopyOnWriteArrayList<>();

  /**
   * An I/O thread that runs no tasks.
   *
   * @param millis for how long, a multiple of {@link #TICK_MILLIS}
   */
  public record Stall(Thread thread, long millis) {
    /** For error messages. */
    public String describe() {
      return "the I/O thread "
          + thread.getName()
          + " has been blocked or busy for "
          + millis
          + " ms";
    }
  }

  private record Handler(Consumer<Stall> work, Semaphore threads) {
    void start(Stall stall) {
      if (threads.tryAcquire()) {
        startThread(
            "quorate-client-standby",
            () -> {
              try {
                work.accept(stall);
              } finally {
                threads.release();
              }
            });
      }
    }
  }

  Watchdog(EventLoopGroup group) {
    this.group = group;
    group.forEach(loop -> heartbeats.add(new Heartbeat((EventLoop) loop)));
  }

  /** Call it before the loops get other tasks, so that it learns their threads. */
  Thread start() {
    heartbeats.forEach(Heartbeat::tick);
    return startThread("quorate-client-watchdog", this::run);
  }

  /** Runs {@code work} on a new thread at each tick that finds an I/O thread blocked. */
  void whileBlocked(Consumer<Stall> work) {
    handlers.add(new Handler(work, new Semaphore(HANDLER_THREADS_MAX)));
  }

  private static Thread startThread(String name, Runnable work) {
    return Thread.ofPlatform().name(name).daemon().start(work);
  }

  private void run() {
    try {
      while (!group.awaitTermination(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
        heartbeats.forEach(Heartbeat::tick);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Heartbeat implements Runnable {
    private final EventLoop loop;
    private volatile @Nullable Thread thread;
    private volatile boolean isPending;
    private long missedTicks;

    Heartbeat(EventLoop loop) {
      this.loop = loop;
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      isPending = false;
    }

    void tick() {
      Thread known = thread;
      if (!isPending) {
        missedTicks = 0;
        isPending = true;
        IoThreads.execute(loop, this);
      } else if (known != null && !loop.isShutdown()) {
        Stall stall = new Stall(known, ++missedTicks * TICK_MILLIS);
        handlers.forEach(handler -> handler.start(stall));
      }
    }
  }
}
