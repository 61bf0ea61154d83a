package io.quorate.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import io.quorate.server.ops.log.LogOutputs;
import io.quorate.server.ops.log.LogQueue;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * The configuration of Logback. Until {@link #configure} is called, warnings go to standard error
 * in the console format.
 *
 * <p>A program that embeds a member configures its own log, so only the process of a member calls
 * {@link #claimProcess}.
 */
final class Logs {
  private Logs() {}

  /**
   * Makes {@link LogProvider} configure the log of the process. Call it before the first logger is
   * created.
   */
  static void claimProcess() {
    System.setProperty("slf4j.provider", LogProvider.class.getName());
    // Otherwise SLF4J prints that it uses this property.
    System.setProperty("slf4j.internal.verbosity", "WARN");
  }

  /** Writes warnings to standard error in the console format. */
  static void warnOnStandardError(LoggerContext context) {
    reset(context, LogLevel.WARN);
    OutputStream err = new FileOutputStream(FileDescriptor.err);
    attach(root(context), LogOutputs.stream(err, LogFormat.CONSOLE, context));
  }

  /**
   * Applies {@code logging}, and then {@code logback.xml} if there is one. The outputs of {@code
   * logging} are used unless that file gives the root logger an appender.
   */
  static void configure(ServerConfig.Logging logging, LogOutputs.Destinations process)
      throws ConfigException {
    LoggerContext context = context();
    reset(context, logging.level());
    Optional<Path> file =
        Optional.ofNullable(System.getProperty("logback.configurationFile"))
            .map(process.workingDir()::resolve)
            .or(() -> ApplicationConf.file("logback.xml"));
    if (file.isPresent()) {
      apply(file.get(), context);
    }
    if (appenders(root(context)).isEmpty()) {
      LogOutputs.open(logging, process, context).forEach(output -> attach(root(context), output));
    }
  }

  private static void apply(Path file, LoggerContext context) throws ConfigException {
    context.getStatusManager().clear();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    try {
      configurator.doConfigure(file.toFile());
    } catch (JoranException e) {
      configurator.addError(e.getMessage());
    }
    for (Status status : context.getStatusManager().getCopyOfStatusList()) {
      if (status.getLevel() == Status.ERROR) {
        Throwable cause = status.getThrowable();
        throw ConfigException.start(
            "invalid configuration: "
                + file
                + ": "
                + status.getMessage()
                + (cause == null ? "" : ": " + cause.getMessage()));
      }
    }
    // With scan="true" a reload would replace the queues, and the outputs of the flags.
    context.getCopyOfScheduledFutures().forEach(reload -> reload.cancel(false));
    for (Logger logger : context.getLoggerList()) {
      for (Appender<ILoggingEvent> output : appenders(logger)) {
        logger.detachAppender(output);
        attach(logger, output);
      }
    }
  }

  /** Writes events to {@code out} with the level and format of {@code logging}. Thread-safe. */
  static void configure(ServerConfig.Logging logging, OutputStream out) {
    reset(context(), logging.level());
    attach(root(context()), LogOutputs.stream(out, logging.format(), context()));
  }

  /** Writes the queued events, for at most {@code millisMax}, and drops later ones. */
  static void close(long millisMax) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    for (Logger logger : context().getLoggerList()) {
      for (Appender<ILoggingEvent> each : appenders(logger)) {
        if (each instanceof LogQueue queue) {
          queue.stop(TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
        }
      }
    }
    context().stop();
  }

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }

  private static Logger root(LoggerContext context) {
    return context.getLogger(Logger.ROOT_LOGGER_NAME);
  }

  private static List<Appender<ILoggingEvent>> appenders(Logger logger) {
    List<Appender<ILoggingEvent>> all = new ArrayList<>();
    logger.iteratorForAppenders().forEachRemaining(all::add);
    return all;
  }

  private static void attach(Logger logger, Appender<ILoggingEvent> output) {
    logger.addAppender(LogQueue.before(output, logger.getLoggerContext()));
  }

  /** Removes the outputs of the root logger, and sets the levels. */
  private static void reset(LoggerContext context, LogLevel level) {
    FieldLogger.keepMessages();
    root(context).detachAndStopAllAppenders();
    root(context).setLevel(level(level));
    // Libraries log nothing at level info that concerns operators.
    Level libraries = level == LogLevel.INFO ? Level.WARN : level(level);
    context.getLogger("org.apache.pekko").setLevel(libraries);
    context.getLogger("io.netty").setLevel(libraries);
  }

  private static Level level(LogLevel level) {
    return switch (level) {
      case DEBUG -> Level.DEBUG;
      case INFO -> Level.INFO;
      case WARN -> Level.WARN;
      case ERROR -> Level.ERROR;
      case PANIC, FATAL -> Level.OFF;
    };
  }
}
