package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.Configurator;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class EmbeddedLogsTest {
  /** Logback would call a configurator of Quorate in each program that embeds a member. */
  @Test
  void leavesTheLogConfigurationOfAHostProgramAlone() {
    assertThat(ServiceLoader.load(Configurator.class))
        .filteredOn(each -> each.getClass().getName().startsWith("io.quorate."))
        .hasOnlyElementsOfType(TestLogs.class);
  }
}
