package io.quorate.server.ops.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.event.KeyValuePair;

/**
 * An appender that writes on a thread of its own, so that a blocked output cannot block the member.
 * Events wait in a bounded queue. If it is full, the appender drops events, counts them, and logs
 * the count once there is room again.
 */
public final class AsyncLogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  /** Capacity of the queue. */
  static final int QUEUE_EVENTS_MAX = 8_192;

  private static final int BATCH_EVENTS_MAX = 256;

  /** The default time-out of a stop, in ms. */
  private static final long STOP_MILLIS_MAX = 300;

  /** Wakes the thread for a stop; it is not written. */
  private static final ILoggingEvent END = new LoggingEvent();

  private final LogSink sink;
  private final LogFormat format;
  private final BlockingQueue<ILoggingEvent> queue = new ArrayBlockingQueue<>(QUEUE_EVENTS_MAX);
  private final AtomicLong discarded = new AtomicLong();
  private final Thread thread = new Thread(this::write, "log");
  private volatile boolean closing;

  /** An appender of lines in {@code format} to {@code sink}. {@link #start} starts its thread. */
  public AsyncLogAppender(LogSink sink, LogFormat format) {
    this.sink = sink;
    this.format = format;
    thread.setDaemon(true);
  }

  @Override
  public void start() {
    super.start();
    thread.start();
  }

  @Override
  protected void append(ILoggingEvent event) {
    event.prepareForDeferredProcessing();
    if (!queue.offer(event)) {
      discarded.incrementAndGet();
    }
  }

  /** Stops taking events and writes the queued ones, for at most 300 ms. */
  @Override
  public void stop() {
    stop(STOP_MILLIS_MAX);
  }

  /** Stops taking events and writes the queued ones, for at most {@code millisMax}. */
  public void stop(long millisMax) {
    if (!isStarted()) {
      return;
    }
    super.stop();
    closing = true;
    // An interrupt could abort a write. If the queue is full, the thread is not waiting for events.
    queue.offer(END);
    // An interrupt of the caller must not lose the last events; it is restored below.
    boolean interrupted = Thread.interrupted();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, left);
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void write() {
    List<ILoggingEvent> batch = new ArrayList<>(BATCH_EVENTS_MAX);
    while (!closing || !queue.isEmpty()) {
      take(batch);
      for (ILoggingEvent event : batch) {
        if (event != END) {
          write(event);
        }
      }
      long lost = discarded.getAndSet(0);
      if (lost > 0) {
        write(discardedEvent(lost));
      }
      flush();
      batch.clear();
    }
  }

  private void take(List<ILoggingEvent> batch) {
    try {
      batch.add(queue.take());
      queue.drainTo(batch, BATCH_EVENTS_MAX - 1);
    } catch (InterruptedException e) {
      // No other code interrupts this thread.
    }
  }

  private void write(ILoggingEvent event) {
    try {
      sink.write(event, LogFormatter.format(event, format));
    } catch (IOException e) {
      // There is no other place to report this.
    }
  }

  private void flush() {
    try {
      sink.flush();
    } catch (IOException e) {
      // There is no other place to report this.
    }
  }

  private static ILoggingEvent discardedEvent(long lost) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(AsyncLogAppender.class.getName());
    event.setLevel(Level.WARN);
    event.setInstant(Instant.now());
    event.setMessage("log lines were dropped because the output is too slow");
    event.addKeyValuePair(new KeyValuePair("count", lost));
    return event;
  }
}
