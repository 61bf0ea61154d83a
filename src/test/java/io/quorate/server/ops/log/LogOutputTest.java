package io.quorate.server.ops.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.quorate.base.WaitLimit;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class LogOutputTest {

  private static LoggingEvent event(String message) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName("io.quorate.server.Serve");
    event.setLevel(Level.INFO);
    event.setInstant(Instant.parse("2026-01-02T03:04:05.006007Z"));
    event.setMessage(message);
    event.setMDCPropertyMap(Map.of());
    return event;
  }

  private static LogQueue started(OutputStream out) {
    LoggerContext context = new LoggerContext();
    return LogQueue.before(LogOutputs.stream(out, LogFormat.JSON, context), context);
  }

  @Test
  void jsonHasTheFieldsOfEtcd() {
    LoggingEvent event = event("a \"b\"\n\u001b[31mred");
    event.addKeyValuePair(new KeyValuePair("n", 5));
    event.addKeyValuePair(new KeyValuePair("list", List.of("x", 1, true)));
    event.addKeyValuePair(new KeyValuePair("map", Map.of("k", "v")));
    event.addKeyValuePair(new KeyValuePair("none", null));
    assertThat(LogFormatter.format(event, LogFormat.JSON))
        .isEqualTo(
            "{\"level\":\"info\",\"ts\":\"2026-01-02T03:04:05.006007Z\","
                + "\"logger\":\"server.Serve\",\"msg\":\"a \\\"b\\\"\\n\\u001b[31mred\","
                + "\"n\":5,\"list\":[\"x\",1,true],"
                + "\"map\":{\"k\":\"v\"},\"none\":null}\n");
  }

  @Test
  void consoleHasColumnsAndNoColours() {
    LoggingEvent event = event("a\u001b[31m\u009b0m\u00a0");
    event.addKeyValuePair(new KeyValuePair("k", "v w"));
    assertThat(LogFormatter.format(event, LogFormat.CONSOLE))
        .isEqualTo(
            "2026-01-02T03:04:05.006007Z\tinfo\tserver.Serve\ta\\u001b[31m\\u009b0m\u00a0\t{\"k\":"
                + " \"v w\"}\n");
    assertThat(LogFormatter.format(event("plain"), LogFormat.CONSOLE)).endsWith("\tplain\n");
  }

  @Test
  void dropsAndCountsEventsWhenOutputBlocks() {
    Blocked blocked = new Blocked();
    LogQueue writer = started(blocked);
    writer.doAppend(event("first"));
    await().until(() -> blocked.entered.getCount() == 0);
    int lost = 100;
    for (int i = 0; i < LogQueue.QUEUE_EVENTS_MAX + lost; i++) {
      writer.doAppend(event("line"));
    }
    blocked.released.complete(null);
    await()
        .until(() ->
            blocked.text().contains("log lines were dropped")
                && blocked.text().contains("\"count\":" + lost));
    writer.stop();
  }

  @Test
  void dropsEventsWhileTheQueueHoldsMuchText() {
    Blocked blocked = new Blocked();
    LogQueue writer = started(blocked);
    for (int i = 0; i < 5; i++) {
      LoggingEvent event = event("line");
      event.addKeyValuePair(new KeyValuePair("k", "x".repeat(LogQueue.QUEUE_CHARS_MAX / 2)));
      writer.doAppend(event);
    }
    blocked.released.complete(null);
    await().until(() -> blocked.text().contains("\"count\":3"));
    writer.stop();
  }

  @Test
  void flushesTheQueueBeforeItStops() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LogQueue writer = started(out);
    for (int i = 0; i < 1_000; i++) {
      writer.doAppend(event("line " + i));
    }
    writer.stop(WaitLimit.MAX.toMillis());
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("line 0\"").contains("line 999\"");
  }

  @RepeatedTest(20)
  void flushesTheQueueWhenTheStoppingThreadIsInterrupted() {
    Blocked blocked = new Blocked();
    LogQueue writer = started(blocked);
    writer.doAppend(event("first"));
    await().until(() -> blocked.entered.getCount() == 0);
    writer.doAppend(event("last"));
    CompletableFuture.runAsync(() -> blocked.released.complete(null));
    Thread.currentThread().interrupt();
    writer.stop(WaitLimit.MAX.toMillis());
    assertThat(Thread.interrupted()).isTrue();
    assertThat(blocked.text()).contains("first").contains("last");
  }

  /** An output that blocks until it is released. */
  private static final class Blocked extends OutputStream {
    final CountDownLatch entered = new CountDownLatch(1);
    final CompletableFuture<Void> released = new CompletableFuture<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0) {
        return;
      }
      entered.countDown();
      released.join();
      synchronized (written) {
        written.write(bytes, offset, length);
      }
    }

    String text() {
      synchronized (written) {
        return written.toString(StandardCharsets.UTF_8);
      }
    }
  }
}
