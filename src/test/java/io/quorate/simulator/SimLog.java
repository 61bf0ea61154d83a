package io.quorate.simulator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import io.quorate.client.driver.UserCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.logging.LogRecord;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Silences members and clients during a run, or with {@code -Dsim.log} prints their log in virtual
 * time.
 */
public final class SimLog extends TurboFilter {
  private static final boolean PRINTS = Boolean.getBoolean("sim.log");

  /** What clients have logged as errors, for which no fault is a reason. */
  final List<String> clientErrors = new ArrayList<>();

  private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final java.util.logging.Logger client =
      java.util.logging.Logger.getLogger("io.quorate.client");
  private final AppenderBase<ILoggingEvent> printer =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          System.out.println(
              line.getThreadName()
                  + " "
                  + line.getFormattedMessage()
                  + " "
                  + Objects.toString(line.getKeyValuePairs(), ""));
        }
      };

  /** The next lines are those of {@code member}. */
  public static void enter(long member, long nanos) {
    if (PRINTS) {
      enter("m" + member, nanos);
    }
  }

  /** The next lines are those of {@code process}. */
  public static void enter(String process, long nanos) {
    if (PRINTS) {
      Thread.currentThread().setName("%.4f %s".formatted(nanos / 1e9, process));
    }
  }

  /** Prints a line of the present process, on one line. */
  public static void print(Supplier<String> line) {
    if (PRINTS) {
      System.out.println(Thread.currentThread().getName() + " " + line.get().replace('\n', ' '));
    }
  }

  @Override
  public void start() {
    printer.start();
    logs.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(printer);
    logs.addTurboFilter(this);
    client.setFilter(line -> {
      print(() -> describe(line));
      if (line.getLevel().equals(java.util.logging.Level.SEVERE)) {
        clientErrors.add(describe(line));
      }
      return false;
    });
  }

  private static String describe(LogRecord line) {
    Throwable thrown = line.getThrown();
    return line.getMessage() + (thrown == null ? "" : " " + UserCode.describe(thrown));
  }

  @Override
  public void stop() {
    client.setFilter(null);
    logs.getTurboFilterList().remove(this);
    logs.getLogger(Logger.ROOT_LOGGER_NAME).detachAppender(printer);
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String text, Object[] values, Throwable cause) {
    return PRINTS && level.isGreaterOrEqual(Level.INFO) ? FilterReply.ACCEPT : FilterReply.DENY;
  }
}
