package io.quorate.platform.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the functions of POSIX")
class CFunctionTest {
  private static final int EBADF = 9;

  @Test
  void passesIntegersOfBothSizes() throws Exception {
    assertThat(CFunction.named("abs").checked(-7)).isEqualTo(7);
    assertThat(CFunction.named("labs").call(-1L << 40)).isEqualTo(1L << 40);
  }

  @Test
  void failureHasTheErrorNumberAndItsText() {
    assertThatThrownBy(() -> CFunction.named("close").checked(-1))
        .isInstanceOfSatisfying(
            CFunction.Failure.class, failure -> assertThat(failure.errno()).isEqualTo(EBADF))
        .hasMessage(CFunction.errorText(EBADF));
    assertThat(CFunction.errorText(EBADF)).isNotBlank().doesNotContain("\0");
  }

  @Test
  void missingFunctionIsNamed() {
    assertThatThrownBy(() -> CFunction.named("quorate"))
        .isInstanceOf(LinkageError.class)
        .hasMessage("the C library has no quorate");
  }
}
