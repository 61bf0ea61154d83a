package io.quorate.client.wire;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The event loops of one client, on daemon threads. One thread handles tens of thousands of calls a
 * second. Only the first thread changes what the client knows about members.
 */
final class IoThreads {
  /** How long a close waits for the threads to end. */
  private static final long STOP_MILLIS_MAX = 2_000;

  private static final int SCRATCH_BYTES = 8 * 1024;

  static {
    ShadedLibraries.configureNetty();
  }

  private final Factory factory = new Factory();
  private final EventLoopGroup group;
  private final EventLoop firstLoop;
  private final ClientClock clock;
  private final Watchdog watchdog;

  /** An I/O thread of any client. */
  private static final class IoThread extends FastThreadLocalThread {
    private final byte[] scratch = new byte[SCRATCH_BYTES];

    IoThread(ThreadGroup group, Runnable work, String name) {
      super(group, work, name);
    }
  }

  private static final class Factory extends DefaultThreadFactory {
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    Factory() {
      super("quorate-client", true);
    }

    @Override
    protected Thread newThread(Runnable work, String name) {
      Thread thread = new IoThread(threadGroup, work, name);
      threads.add(thread);
      return thread;
    }
  }

  IoThreads(int count, ClientClock clock) {
    this.clock = clock;
    this.group =
        new MultiThreadIoEventLoopGroup(
            count,
            factory,
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    this.firstLoop = (EventLoop) group.iterator().next();
    this.watchdog = new Watchdog(group);
    factory.threads.add(watchdog.start());
  }

  /** Whether {@code thread} is an I/O thread of any client. */
  static boolean isIoThread(Thread thread) {
    return thread instanceof IoThread;
  }

  /** Returns a buffer of at least {@code size} bytes, which the caller may use until it returns. */
  static byte[] scratch(int size) {
    return size <= SCRATCH_BYTES && Thread.currentThread() instanceof IoThread thread
        ? thread.scratch
        : new byte[size];
  }

  /** Runs {@code work} on {@code loop}; drops it after the client was closed. */
  static void execute(EventLoop loop, Runnable work) {
    try {
      loop.execute(work);
    } catch (RejectedExecutionException e) {
      // The client is closed, and has notified everything in flight.
    }
  }

  /** Runs {@code work} on the first loop after {@code millis}; never after a close. */
  Optional<Future<?>> schedule(long millis, Runnable work) {
    try {
      return Optional.of(clock.schedule(firstLoop, millis, work));
    } catch (RejectedExecutionException e) {
      return Optional.empty();
    }
  }

  Watchdog watchdog() {
    return watchdog;
  }

  ClientClock clock() {
    return clock;
  }

  Class<? extends Channel> channelType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** The event loop on which the state of the client changes. */
  EventLoop firstLoop() {
    return firstLoop;
  }

  /** The event loop for the next connection. */
  EventLoop nextLoop() {
    return group.next();
  }

  /**
   * Ends the threads, and blocks until they have ended, unless the caller is one of them. It joins
   * the threads, since their group reports its end while the last thread still runs.
   */
  void close() {
    var _ = group.shutdownGracefully(0, STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
    if (isIoThread(Thread.currentThread())) {
      return;
    }
    long endNanos = ClientClock.SYSTEM.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS_MAX);
    try {
      for (Thread thread : factory.threads) {
        TimeUnit.NANOSECONDS.timedJoin(thread, endNanos - ClientClock.SYSTEM.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
