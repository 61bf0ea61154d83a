package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.StartException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectorCheckTest {
  @ParameterizedTest
  @ValueSource(strings = {"25+36", "25.0.1+8-LTS", "25.0.2-internal-adhoc", "25.0.2.1+1"})
  void refusesOnlyG1OfAFaultyJava(String version) {
    Runtime.Version java = Runtime.Version.parse(version);
    assertThatThrownBy(() -> CollectorCheck.check(java, () -> true))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll(version, "install Java 25.0.3 or newer", "-XX:+UseSerialGC");
    assertThatCode(() -> CollectorCheck.check(java, () -> false)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"25.0.3", "25.0.3+9-LTS", "25.0.3-internal", "25.0.10+1", "26+35"})
  void acceptsG1OfALaterJava(String version) {
    assertThatCode(() -> CollectorCheck.check(Runtime.Version.parse(version), () -> true))
        .doesNotThrowAnyException();
  }

  @Test
  void knowsTheCollectorOfThisJvm() {
    assertThat(CollectorCheck.usesG1())
        .isEqualTo(
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().startsWith("G1")));
  }
}
