package io.quorate.tools.utl.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MemberFlagsTest {
  @Test
  void commandTimeoutRaisesTheTimeOutOfCalls() throws Exception {
    Duration usual = Duration.ofSeconds(10);
    MemberFlags given = CommandLine.populateCommand(new MemberFlags(), "--command-timeout=1m");
    assertThat(given.timeoutOr(usual)).hasMinutes(1);
    assertThat(new MemberFlags().timeoutOr(usual)).isEqualTo(usual);
  }
}
