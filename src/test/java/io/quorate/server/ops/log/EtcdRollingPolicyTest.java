package io.quorate.server.ops.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.quorate.server.config.LogRotation;
import io.quorate.testkit.Folders;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdRollingPolicyTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05.006Z");

  @TempDir Path dir;

  /** Writes lines of ten bytes, one each day. */
  private void write(LogRotation rotation, int lines) throws Exception {
    for (int i = 0; i < lines; i++) {
      Instant now = START.plus(Duration.ofDays(i));
      Clock clock = Clock.fixed(now, ZoneOffset.UTC);
      LoggerContext context = new LoggerContext();
      PatternLayoutEncoder encoder = new PatternLayoutEncoder();
      encoder.setContext(context);
      encoder.setPattern("%msg");
      encoder.start();
      FileAppender<ILoggingEvent> file =
          LogOutputs.rolling(
              new EtcdRollingPolicy(dir.resolve("a.log"), rotation, encoder, clock, Runnable::run));
      file.setContext(context);
      file.setEncoder(encoder);
      file.start();
      LoggingEvent event = new LoggingEvent();
      event.setMessage("line " + i + "   \n");
      event.setMDCPropertyMap(Map.of());
      file.doAppend(event);
      file.stop();
      Files.setLastModifiedTime(dir.resolve("a.log"), FileTime.from(now));
    }
  }

  @Test
  void renamesAFullFile() throws Exception {
    write(new LogRotation(20, Duration.ZERO, 0, false, false), 5);
    assertThat(Folders.names(dir))
        .containsExactly("a-2026-01-04T03-04-05.006.log", "a-2026-01-06T03-04-05.006.log", "a.log");
    assertThat(dir.resolve("a-2026-01-06T03-04-05.006.log")).hasContent("line 2   \nline 3   \n");
    assertThat(dir.resolve("a.log")).hasContent("line 4   \n");
  }

  @Test
  void keepsTheNewestBackups() throws Exception {
    Files.createFile(dir.resolve("a-other.log"));
    write(new LogRotation(10, Duration.ZERO, 2, false, false), 5);
    assertThat(Folders.names(dir))
        .containsExactly(
            "a-2026-01-05T03-04-05.006.log",
            "a-2026-01-06T03-04-05.006.log",
            "a-other.log",
            "a.log");
  }

  @Test
  void deletesOldBackups() throws Exception {
    write(new LogRotation(10, Duration.ofDays(1), 0, false, false), 5);
    assertThat(Folders.names(dir)).containsExactly("a-2026-01-06T03-04-05.006.log", "a.log");
  }

  @Test
  void compressesBackups() throws Exception {
    write(new LogRotation(10, Duration.ZERO, 0, false, true), 2);
    Path backup = dir.resolve("a-2026-01-03T03-04-05.006.log.gz");
    assertThat(Folders.names(dir)).containsExactly(backup.getFileName().toString(), "a.log");
    try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(backup))) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).isEqualTo("line 0   \n");
    }
  }
}
