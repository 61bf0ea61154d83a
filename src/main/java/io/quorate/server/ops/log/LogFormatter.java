package io.quorate.server.ops.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Formats log events as lines with the fields of etcd's log: {@code level}, {@code ts} (UTC,
 * microseconds), {@code logger}, {@code msg}, and then the fields of the event. Stateless.
 */
public final class LogFormatter {
  private static final String OWN_PREFIX = "io.quorate.";
  private static final int LINE_CHARS = 256;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private LogFormatter() {}

  /** Formats {@code event} as one line, including the line feed. */
  static String format(ILoggingEvent event, LogFormat format) {
    return format(event, event.getLevel().toString().toLowerCase(Locale.ROOT), format);
  }

  private static String format(ILoggingEvent event, String level, LogFormat format) {
    StringBuilder line = new StringBuilder(LINE_CHARS);
    String logger = shorten(event.getLoggerName());
    if (format == LogFormat.JSON) {
      line.append("{\"level\":\"").append(level).append("\",\"ts\":\"");
      TIME.formatTo(event.getInstant(), line);
      line.append("\",\"logger\":");
      quote(line, logger);
      line.append(",\"msg\":");
      quote(line, String.valueOf(event.getFormattedMessage()));
      fields(line, event, ",", ":");
      return line.append("}\n").toString();
    }
    TIME.formatTo(event.getInstant(), line);
    line.append('\t').append(level).append('\t').append(logger).append('\t');
    escape(line, String.valueOf(event.getFormattedMessage()), false);
    int before = line.length();
    fields(line, event, ", ", ": ");
    if (line.length() > before) {
      line.replace(before, before + 2, "\t{").append('}');
    }
    return line.append('\n').toString();
  }

  /**
   * Formats the last line of a process that has failed or refused its configuration. The log may be
   * closed or off by then.
   */
  public static String formatFinal(
      String logger, String level, String message, String error, LogFormat format) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger);
    event.setLevel(Level.ERROR);
    event.setInstant(Instant.now());
    event.setMessage(message);
    event.addKeyValuePair(new KeyValuePair("error", error));
    return format(event, level, format);
  }

  private static void fields(StringBuilder line, ILoggingEvent event, String comma, String colon) {
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    if (pairs != null) {
      for (KeyValuePair pair : pairs) {
        line.append(comma);
        quote(line, String.valueOf(pair.key));
        line.append(colon);
        value(line, pair.value);
      }
    }
    IThrowableProxy cause = event.getThrowableProxy();
    if (cause != null) {
      line.append(comma).append("\"error\"").append(colon);
      String message = cause.getMessage();
      quote(line, message == null ? cause.getClassName() : message);
      line.append(comma).append("\"stacktrace\"").append(colon);
      quote(line, ThrowableProxyUtil.asString(cause));
    }
  }

  private static void value(StringBuilder line, @Nullable Object value) {
    if (value instanceof Number || value instanceof Boolean || value == null) {
      line.append(value);
    } else if (value instanceof Collection<?> list) {
      String comma = "[";
      for (Object item : list) {
        line.append(comma);
        value(line, item);
        comma = ",";
      }
      line.append(list.isEmpty() ? "[]" : "]");
    } else if (value instanceof Map<?, ?> map) {
      String comma = "{";
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        line.append(comma);
        quote(line, String.valueOf(entry.getKey()));
        line.append(':');
        value(line, entry.getValue());
        comma = ",";
      }
      line.append(map.isEmpty() ? "{}" : "}");
    } else {
      quote(line, value.toString());
    }
  }

  /** Appends {@code text} as a JSON string. */
  static void quote(StringBuilder line, String text) {
    line.append('"');
    escape(line, text, true);
    line.append('"');
  }

  /**
   * Escapes control characters, so that no event can add lines or send escape sequences to a
   * terminal.
   */
  private static void escape(StringBuilder line, String text, boolean inQuotes) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (inQuotes && (c == '"' || c == '\\')) {
        line.append('\\').append(c);
      } else if (c == '\n') {
        line.append("\\n");
      } else if (c == '\t') {
        line.append("\\t");
      } else if (c == '\r') {
        line.append("\\r");
      } else if (Character.isISOControl(c)) {
        line.append("\\u00").append(Character.forDigit(c >> 4, 16));
        line.append(Character.forDigit(c & 15, 16));
      } else {
        line.append(c);
      }
    }
  }

  /** The name of a logger without the prefix that all of Quorate have. */
  static String shorten(String logger) {
    return logger.startsWith(OWN_PREFIX) ? logger.substring(OWN_PREFIX.length()) : logger;
  }
}
