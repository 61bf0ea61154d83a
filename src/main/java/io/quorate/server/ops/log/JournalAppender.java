package io.quorate.server.ops.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorate.platform.files.UnixDatagrams;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Sends lines to the journal of systemd, by its native protocol. An entry has the fields that etcd
 * sets: the line is its {@code MESSAGE}. What the journal does not take goes to standard error.
 *
 * @see <a href="https://systemd.io/JOURNAL_NATIVE_PROTOCOL/">The protocol</a>
 */
final class JournalAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  /** The socket of the journal on this machine. */
  static final String SOCKET = "/run/systemd/journal/socket";

  private static final String IDENTIFIER = "quorate";

  // Priorities of syslog.
  private static final int ERROR = 3;
  private static final int WARNING = 4;
  private static final int INFO = 6;
  private static final int DEBUG = 7;

  private final UnixDatagrams journal;
  private final LogFormat format;
  private final OutputStream fallback;

  private JournalAppender(UnixDatagrams journal, LogFormat format, OutputStream fallback) {
    this.journal = journal;
    this.format = format;
    this.fallback = fallback;
  }

  /** Refuses a {@code socket} at which no journal listens. */
  static JournalAppender open(String socket, LogFormat format, OutputStream fallback)
      throws ConfigException {
    try {
      UnixDatagrams journal = UnixDatagrams.to(socket);
      try {
        journal.checkListener();
        return new JournalAppender(journal, format, fallback);
      } catch (IOException e) {
        journal.close();
        throw e;
      }
    } catch (IOException e) {
      throw ConfigException.verify(
          String.format(
              "can't find journal (dial unixgram %s: connect: %s)",
              socket, String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT)));
    } catch (LinkageError e) {
      throw ConfigException.verify("cannot write to the journal: " + e);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    String line = LogFormatter.format(event, format);
    try {
      journal.sendOrPassFile(entry(event, line).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      try {
        fallback.write(line.getBytes(StandardCharsets.UTF_8));
        fallback.flush();
      } catch (IOException lost) {
        addError("cannot write to the journal or to standard error", lost);
      }
    }
  }

  /** The formatter has escaped all other line feeds, so that each field is one line. */
  private static String entry(ILoggingEvent event, String line) {
    String logger = LogFormatter.shorten(event.getLoggerName());
    int dot = logger.lastIndexOf('.');
    return "PRIORITY="
        + priority(event.getLevel())
        + "\nMESSAGE="
        + line
        + "PACKAGE="
        + (dot < 0 ? "." : logger.substring(0, dot))
        + "\nSYSLOG_IDENTIFIER="
        + IDENTIFIER
        + "\n";
  }

  private static int priority(Level level) {
    return switch (level.toInt()) {
      case Level.ERROR_INT -> ERROR;
      case Level.WARN_INT -> WARNING;
      case Level.INFO_INT -> INFO;
      default -> DEBUG;
    };
  }
}
