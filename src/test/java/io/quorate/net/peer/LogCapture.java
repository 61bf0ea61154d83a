package io.quorate.net.peer;

import static java.util.stream.Collectors.joining;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/** Captures the log lines of {@link RefusalLog}, or of another package, while it is open. */
public final class LogCapture extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger;
  private final ConcurrentLinkedQueue<String> lines = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<String> withValues = new ConcurrentLinkedQueue<>();

  LogCapture() {
    this(RefusalLog.class.getName());
  }

  private LogCapture(String logging) {
    this.logger = (Logger) LoggerFactory.getLogger(logging);
    setContext(logger.getLoggerContext());
    start();
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  /** Captures the log lines of a package. */
  public static LogCapture of(String logging) {
    return new LogCapture(logging);
  }

  @Override
  protected void append(ILoggingEvent event) {
    String message = event.getFormattedMessage();
    List<KeyValuePair> fields = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
    // FieldLogger appends the fields, unless an earlier test has configured the log of a member.
    int end = fields.isEmpty() ? -1 : message.indexOf(" " + fields.get(0).key + "=");
    String bare = end < 0 ? message : message.substring(0, end);
    lines.add(bare);
    withValues.add(bare + fields.stream().map(field -> ": " + field.value).collect(joining()));
  }

  /** The messages of all lines, without their fields. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  /** All lines, each as its message and the values of its fields, separated by colons. */
  public List<String> withValues() {
    return List.copyOf(withValues);
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setAdditive(true);
    stop();
  }
}
