package io.quorate.platform.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperatingSystemTest {
  @ParameterizedTest
  @CsvSource({"Mac OS X, POSIX", "Darwin, POSIX", "Windows 11, WINDOWS"})
  void otherSystemsRefuseFeaturesOfLinux(String name, OperatingSystem system) {
    assertThat(OperatingSystem.named(name)).isEqualTo(system);
    assertThatThrownBy(() -> system.requireLinux("systemd"))
        .hasMessage("systemd is only supported on Linux");
  }
}
