package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Context;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.RollingFileAppender;
import io.quorate.platform.files.FileErrors;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/** The outputs of {@code --log-outputs} as appenders of Logback, which are started. Stateless. */
public final class LogOutputs {
  /**
   * What the process can write to.
   *
   * @param out standard output
   * @param err standard error
   * @param workingDir the directory that relative paths start from
   * @param journal the path of the journal's socket
   */
  public record Destinations(OutputStream out, OutputStream err, Path workingDir, String journal) {
    /** The process on a machine whose journal, if any, is that of systemd. */
    public Destinations(OutputStream out, OutputStream err, Path workingDir) {
      this(out, err, workingDir, JournalAppender.SOCKET);
    }
  }

  private LogOutputs() {}

  /** Opens the outputs of {@code logging}. Lines are appended to existing files. */
  public static List<Appender<ILoggingEvent>> open(
      ServerConfig.Logging logging, Destinations process, Context context) throws ConfigException {
    List<Appender<ILoggingEvent>> outputs = new ArrayList<>();
    LogFormat format = logging.format();
    for (String output : logging.outputs()) {
      outputs.add(
          switch (output) {
            case ServerConfig.Logging.JOURNAL ->
                started(JournalAppender.open(process.journal(), format, process.err()), context);
            case "stdout" -> stream(process.out(), format, context);
            case "stderr", "default", "" -> stream(process.err(), format, context);
            default -> file(output, process.workingDir(), logging, context);
          });
    }
    return outputs;
  }

  /** Refuses a file that {@link #open} could not write, without creating it. */
  public static void checkWritable(ServerConfig.Logging logging, Path workingDir)
      throws ConfigException {
    for (String output : logging.outputs()) {
      Path file = workingDir.resolve(output);
      if (!List.of(ServerConfig.Logging.JOURNAL, "stdout", "stderr", "default", "").contains(output)
          && !Files.isWritable(Files.exists(file) ? file : file.resolveSibling(""))) {
        throw ConfigException.verify("--log-outputs: " + file + " is not writable");
      }
    }
  }

  /** An output to {@code out}, which stays open. */
  public static Appender<ILoggingEvent> stream(
      OutputStream out, LogFormat format, Context context) {
    OutputStreamAppender<ILoggingEvent> appender =
        new OutputStreamAppender<>() {
          @Override
          protected void closeOutputStream() {
            // The process may print its last line after the log has stopped.
          }
        };
    appender.setEncoder(encoder(format));
    appender.setOutputStream(out);
    return started(appender, context);
  }

  private static Appender<ILoggingEvent> file(
      String path, Path workingDir, ServerConfig.Logging logging, Context context)
      throws ConfigException {
    try {
      Path file = workingDir.resolve(path);
      // Logback would create missing directories, and only note a failure in its status.
      OutputStream probe =
          Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      try (probe) {
        EtcdEncoder encoder = encoder(logging.format());
        FileAppender<ILoggingEvent> appender =
            logging.rotation().isEmpty()
                ? plain(file)
                : rolling(
                    new EtcdRollingPolicy(
                        file,
                        logging.rotation().get(),
                        encoder,
                        Clock.systemUTC(),
                        context.getScheduledExecutorService()));
        appender.setEncoder(encoder);
        return started(appender, context);
      }
    } catch (IOException | InvalidPathException e) {
      String reason =
          e instanceof IOException failure ? FileErrors.reason(failure) : e.getMessage();
      throw ConfigException.verify("open sink \"" + path + "\": open " + path + ": " + reason);
    }
  }

  private static FileAppender<ILoggingEvent> plain(Path file) {
    FileAppender<ILoggingEvent> appender = new FileAppender<>();
    appender.setFile(file.toString());
    return appender;
  }

  static FileAppender<ILoggingEvent> rolling(EtcdRollingPolicy policy) {
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setFile(policy.getActiveFileName());
    policy.start();
    appender.setRollingPolicy(policy);
    return appender;
  }

  private static EtcdEncoder encoder(LogFormat format) {
    EtcdEncoder encoder = new EtcdEncoder();
    encoder.setFormat(format);
    return encoder;
  }

  private static Appender<ILoggingEvent> started(
      Appender<ILoggingEvent> appender, Context context) {
    appender.setContext(context);
    appender.start();
    return appender;
  }
}
