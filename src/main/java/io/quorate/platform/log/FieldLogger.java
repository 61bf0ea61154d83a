package io.quorate.platform.log;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.DefaultLoggingEvent;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.DefaultLoggingEventBuilder;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The logger of a class that logs fields. Most log patterns, such as Spring Boot's, print only the
 * message of an event. So in the JVM of another program, the fields are also appended to the
 * message. Thread-safe.
 */
public final class FieldLogger extends LegacyAbstractLogger implements LoggingEventAware {
  private static final long serialVersionUID = 1;

  private static volatile boolean areFieldsPrinted;

  private final transient Logger target;

  private FieldLogger(Logger target) {
    this.target = target;
    this.name = target.getName();
  }

  /** The logger of {@code type}. */
  public static Logger of(Class<?> type) {
    return new FieldLogger(LoggerFactory.getLogger(type));
  }

  /** Leaves all messages as they are, since the log of this process prints the fields. */
  public static void keepMessages() {
    areFieldsPrinted = true;
  }

  @Override
  public LoggingEventBuilder makeLoggingEventBuilder(Level level) {
    LoggingEventBuilder plain = target.makeLoggingEventBuilder(level);
    // For a backend that knows no fields, SLF4J itself adds them to the message.
    boolean isMerged =
        plain instanceof DefaultLoggingEventBuilder && !(target instanceof LoggingEventAware);
    return areFieldsPrinted || isMerged ? plain : new DefaultLoggingEventBuilder(this, level);
  }

  @Override
  public void log(LoggingEvent event) {
    List<KeyValuePair> fields = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
    String message =
        MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray())
            + fields.stream()
                // Values may come from clients, which must not be able to add lines to the log.
                .map(field -> " " + field.toString().replaceAll("\\p{Cc}", "?"))
                .collect(Collectors.joining());
    if (target instanceof LoggingEventAware aware) {
      DefaultLoggingEvent whole = new DefaultLoggingEvent(event.getLevel(), target);
      whole.setMessage(message);
      whole.setThrowable(event.getThrowable());
      whole.setCallerBoundary(event.getCallerBoundary());
      fields.forEach(field -> whole.addKeyValue(field.key, field.value));
      aware.log(whole);
      return;
    }
    LoggingEventBuilder line = line(event.getLevel(), DefaultLoggingEventBuilder.class);
    for (KeyValuePair field : fields) {
      line = line.addKeyValue(field.key, field.value);
    }
    line.setCause(event.getThrowable()).log(message);
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String message,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    line(level, AbstractLogger.class)
        .setCause(cause)
        .log(MessageFormatter.basicArrayFormat(message, arguments));
  }

  /** An event whose source is the caller of {@code called}. */
  private LoggingEventBuilder line(Level level, Class<?> called) {
    LoggingEventBuilder line = target.makeLoggingEventBuilder(level);
    if (line instanceof CallerBoundaryAware aware) {
      aware.setCallerBoundary(called.getName());
    }
    return line;
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return AbstractLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return target.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return target.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return target.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return target.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return target.isErrorEnabled();
  }
}
