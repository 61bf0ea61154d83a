package io.quorate.server.ops.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.quorate.platform.files.UnixListener;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs to a journal of its own. */
class JournalSinkTest {
  private static final ServerConfig.Logging LOGGING =
      new ServerConfig.Logging(
          LogLevel.INFO, LogFormat.JSON, List.of("systemd/journal"), Optional.empty());

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path dir;

  private LogSink open() throws ConfigException {
    String socket = dir.resolve("journal").toString();
    return LogOutputs.open(LOGGING, new LogOutputs.Surroundings(err, err, dir, socket));
  }

  private static LoggingEvent event(Level level, String logger) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger);
    event.setLevel(level);
    return event;
  }

  @Test
  void entriesHaveTheFieldsOfEtcd() throws Exception {
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      LogSink sink = open();
      sink.write(event(Level.INFO, "io.quorate.server.ops.http.X"), "{\"msg\":\"ä\"}\n");
      assertThat(journal.receive())
          .isEqualTo(
              "PRIORITY=6\nMESSAGE={\"msg\":\"ä\"}\nPACKAGE=server.ops.http\n"
                  + "SYSLOG_IDENTIFIER=quorate\n");
      sink.write(event(Level.DEBUG, "a"), "a\n");
      assertThat(journal.receive()).startsWith("PRIORITY=7\n").contains("PACKAGE=.\n");
      sink.write(event(Level.WARN, "a"), "a\n");
      assertThat(journal.receive()).startsWith("PRIORITY=4\n");
      sink.write(event(Level.ERROR, "a"), "a\n");
      assertThat(journal.receive()).startsWith("PRIORITY=3\n");
    }
    assertThat(err.size()).isZero();
  }

  @Test
  void passesLongLinesAsAFile() throws Exception {
    String line = "x".repeat(1 << 20);
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      open().write(event(Level.INFO, "a"), line + "\n");
      assertThat(journal.receive()).contains("\nMESSAGE=" + line + "\n");
    }
    assertThat(err.size()).isZero();
  }

  @Test
  void writesToStandardErrorWhileThereIsNoJournal() throws Exception {
    LogSink sink;
    try (UnixListener journal = new UnixListener(dir.resolve("journal").toString())) {
      sink = open();
      sink.write(event(Level.INFO, "a"), "first\n");
      assertThat(journal.receive()).contains("first");
    }
    sink.write(event(Level.INFO, "a"), "line\n");
    assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo("line\n");
    Files.delete(dir.resolve("journal"));
    try (UnixListener restarted = new UnixListener(dir.resolve("journal").toString())) {
      sink.write(event(Level.INFO, "a"), "next\n");
      assertThat(restarted.receive()).contains("\nMESSAGE=next\n");
    }
  }

  @Test
  void refusesAMachineWithoutJournal() {
    assertThatThrownBy(this::open)
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            "can't find journal (dial unixgram %s/journal: connect: no such file or directory)",
            dir);
  }
}
