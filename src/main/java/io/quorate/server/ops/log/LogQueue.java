package io.quorate.server.ops.log;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * The queue in front of one output, so that a blocked output cannot block the member. When it is
 * full, events are dropped, and their number is logged once there is room again.
 */
public final class LogQueue extends AsyncAppender {
  static final int QUEUE_EVENTS_MAX = 8_192;

  /** The queue is also full with this much text, since events may quote clients. */
  static final int QUEUE_CHARS_MAX = 1 << 20;

  /** The default time-out of a stop. */
  private static final int STOP_MILLIS_MAX = 300;

  private final AtomicLong discarded = new AtomicLong();
  private final AtomicLong queuedChars = new AtomicLong();

  private LogQueue() {}

  /** A running queue that writes to {@code output}, and stops it in the end. */
  public static LogQueue before(Appender<ILoggingEvent> output, Context context) {
    LogQueue queue = new LogQueue();
    queue.setContext(context);
    queue.setName("log");
    queue.setQueueSize(QUEUE_EVENTS_MAX);
    queue.setNeverBlock(true);
    queue.setDiscardingThreshold(0);
    queue.setMaxFlushTime(STOP_MILLIS_MAX);
    Writer writer = queue.new Writer(output);
    writer.setContext(context);
    writer.start();
    queue.addAppender(writer);
    queue.start();
    return queue;
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    if (getRemainingCapacity() == 0 || queuedChars.get() >= QUEUE_CHARS_MAX) {
      discarded.incrementAndGet();
    } else {
      queuedChars.addAndGet(chars(event));
      super.append(event);
    }
  }

  private static long chars(ILoggingEvent event) {
    long chars = length(event.getFormattedMessage());
    if (event.getThrowableProxy() != null) {
      chars += length(event.getThrowableProxy().getMessage());
    }
    if (event.getKeyValuePairs() != null) {
      chars += event.getKeyValuePairs().stream().mapToLong(pair -> length(pair.value)).sum();
    }
    return chars;
  }

  private static int length(@Nullable Object value) {
    return value instanceof String text ? text.length() : 0;
  }

  /** Stops taking events and writes the queued ones, for at most {@code millisMax}. */
  public void stop(long millisMax) {
    setMaxFlushTime((int) Math.max(1, millisMax)); // 0 would be no limit
    stop();
  }

  /** Runs on the thread of the queue. */
  private final class Writer extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final Appender<ILoggingEvent> output;

    Writer(Appender<ILoggingEvent> output) {
      this.output = output;
    }

    @Override
    protected void append(ILoggingEvent event) {
      // A stop interrupts this thread, which must not abort the last writes.
      boolean _ = Thread.interrupted();
      output.doAppend(event);
      queuedChars.addAndGet(-chars(event));
      if (discarded.get() > 0 && getRemainingCapacity() > QUEUE_EVENTS_MAX / 2) {
        output.doAppend(discardedEvent(discarded.getAndSet(0)));
      }
    }

    @Override
    public void stop() {
      output.stop();
    }
  }

  private static ILoggingEvent discardedEvent(long lost) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(LogQueue.class.getName());
    event.setLevel(Level.WARN);
    event.setInstant(Instant.now());
    event.setMessage("log lines were dropped because the output is too slow");
    event.setMDCPropertyMap(Map.of());
    event.addKeyValuePair(new KeyValuePair("count", lost));
    return event;
  }
}
