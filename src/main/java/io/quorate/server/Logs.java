package io.quorate.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import io.quorate.server.ops.log.AsyncLogAppender;
import io.quorate.server.ops.log.LogOutputs;
import io.quorate.server.ops.log.LogSink;
import io.quorate.server.ops.log.StreamSink;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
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
    install(
        context,
        new ServerConfig.Logging(LogLevel.WARN, LogFormat.CONSOLE),
        new StreamSink(new FileOutputStream(FileDescriptor.err)));
  }

  /** Writes events to the outputs of {@code logging}. Thread-safe. */
  static void configure(ServerConfig.Logging logging, LogOutputs.Surroundings process)
      throws ConfigException {
    if (logging.outputs().contains(ServerConfig.Logging.JOURNAL)) {
      loadNativeLibraries(process.workingDir());
    }
    install(context(), logging, LogOutputs.open(logging, process));
  }

  /** The socket of the journal needs them, and they leave no files behind if loaded like this. */
  private static void loadNativeLibraries(Path workingDir) throws ConfigException {
    try {
      NativeLibraries.load(workingDir);
    } catch (UncheckedIOException | LinkageError e) {
      throw ConfigException.verify("cannot write to the journal: " + e.getMessage());
    }
  }

  /** Writes events to {@code out} with the level and format of {@code logging}. Thread-safe. */
  static void configure(ServerConfig.Logging logging, OutputStream out) {
    install(context(), logging, new StreamSink(out));
  }

  /** Writes the queued events, for at most {@code millisMax}, and drops later ones. */
  static void close(long millisMax) {
    Logger root = context().getLogger(Logger.ROOT_LOGGER_NAME);
    root.iteratorForAppenders()
        .forEachRemaining(
            each -> {
              if (each instanceof AsyncLogAppender writer) {
                writer.stop(millisMax);
              }
            });
    context().stop();
  }

  private static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }

  private static void install(LoggerContext context, ServerConfig.Logging logging, LogSink sink) {
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    AsyncLogAppender writer = new AsyncLogAppender(sink, logging.format());
    writer.setContext(context);
    writer.start();
    root.addAppender(writer);
    root.setLevel(level(logging.level()));
    // Libraries log nothing at level info that concerns operators.
    Level libraries = logging.level() == LogLevel.INFO ? Level.WARN : level(logging.level());
    context.getLogger("org.apache.pekko").setLevel(libraries);
    context.getLogger("io.netty").setLevel(libraries);
    context.getLogger("io.quorate").setLevel(level(logging.level()));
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
