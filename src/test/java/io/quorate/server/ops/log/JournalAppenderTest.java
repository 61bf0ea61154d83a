package io.quorate.server.ops.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import io.quorate.platform.files.UnixListener;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import io.quorate.testkit.SystemError;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Logs to a journal of its own. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the sockets of systemd")
class JournalAppenderTest {
  private static final ServerConfig.Logging LOGGING =
      new ServerConfig.Logging(
          LogLevel.INFO, LogFormat.JSON, List.of("systemd/journal"), Optional.empty());

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path dir;

  private Appender<ILoggingEvent> open() throws ConfigException {
    String socket = dir.resolve("journal").toString();
    return LogOutputs.open(
            LOGGING, new LogOutputs.Destinations(err, err, dir, socket), new LoggerContext())
        .get(0);
  }

  private static LoggingEvent event(Level level, String logger, String message) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger);
    event.setLevel(level);
    event.setInstant(Instant.EPOCH);
    event.setMessage(message);
    return event;
  }

  @Test
  void entriesHaveTheFieldsOfEtcd() throws Exception {
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      Appender<ILoggingEvent> sink = open();
      sink.doAppend(event(Level.INFO, "io.quorate.server.ops.http.X", "ä"));
      assertThat(journal.receive())
          .isEqualTo(
              "PRIORITY=6\nMESSAGE={\"level\":\"info\",\"ts\":\"1970-01-01T00:00:00.000000Z\","
                  + "\"logger\":\"server.ops.http.X\",\"msg\":\"ä\"}\nPACKAGE=server.ops.http\n"
                  + "SYSLOG_IDENTIFIER=quorate\n");
      sink.doAppend(event(Level.DEBUG, "a", "a"));
      assertThat(journal.receive()).startsWith("PRIORITY=7\n").contains("PACKAGE=.\n");
      sink.doAppend(event(Level.WARN, "a", "a"));
      assertThat(journal.receive()).startsWith("PRIORITY=4\n");
      sink.doAppend(event(Level.ERROR, "a", "a"));
      assertThat(journal.receive()).startsWith("PRIORITY=3\n");
    }
    assertThat(err.size()).isZero();
  }

  @Test
  void passesLongLinesAsAFile() throws Exception {
    String line = "x".repeat(1 << 20);
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      open().doAppend(event(Level.INFO, "a", line));
      assertThat(journal.receive()).contains("\"" + line + "\"}\n");
    }
    assertThat(err.size()).isZero();
  }

  @Test
  void writesToStandardErrorWhileThereIsNoJournal() throws Exception {
    Appender<ILoggingEvent> sink;
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      sink = open();
      sink.doAppend(event(Level.INFO, "a", "first"));
      assertThat(journal.receive()).contains("first");
    }
    sink.doAppend(event(Level.INFO, "a", "line"));
    assertThat(err.toString(StandardCharsets.UTF_8)).hasLineCount(1).endsWith("\"line\"}\n");
    Files.delete(dir.resolve("journal"));
    try (UnixListener restarted = new UnixListener(dir.resolve("journal").toString())) {
      sink.doAppend(event(Level.INFO, "a", "next"));
      assertThat(restarted.receive()).contains("\"next\"");
    }
  }

  @Test
  void refusesAMachineWithoutJournal() {
    assertThatThrownBy(this::open)
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            "can't find journal (dial unixgram %s/journal: connect: %s)",
            dir, SystemError.ENOENT.lowerCase());
  }
}
