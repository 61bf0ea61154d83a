package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.quorate.server.ops.log.LogQueue;
import org.junit.jupiter.api.Test;

class LogProviderTest {
  @Test
  void writesOnlyWarningsBeforeTheMemberIsConfigured() {
    LogProvider provider = new LogProvider();
    provider.initialize();
    LoggerContext context = (LoggerContext) provider.getLoggerFactory();
    try {
      Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
      assertThat(context.isStarted()).isTrue();
      assertThat(root.getLevel()).isEqualTo(Level.WARN);
      assertThat(root.iteratorForAppenders())
          .toIterable()
          .hasOnlyElementsOfType(LogQueue.class)
          .hasSize(1);
    } finally {
      context.stop();
    }
  }
}
