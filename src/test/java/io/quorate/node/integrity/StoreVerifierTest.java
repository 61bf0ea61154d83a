package io.quorate.node.integrity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class StoreVerifierTest {
  @Test
  void namesACrashAsTheReason() throws IOException {
    StoreVerifier.Damage damage = StoreVerifier.damage(1, "verifying\n").orElseThrow();
    assertThat(damage.kind()).isEqualTo(StoreVerifier.Kind.CRASH);
    assertThat(damage.what()).contains("it crashes the process that reads it");
  }

  @Test
  void aProcessThatCannotStartOrIsKilledProvesNoDamage() {
    assertThatThrownBy(() -> StoreVerifier.damage(1, "Could not reserve enough space"))
        .hasMessage("the store cannot be verified: Could not reserve enough space");
    assertThatThrownBy(() -> StoreVerifier.damage(137, "verifying\n"))
        .hasMessageEndingWith("ended with status 137");
  }
}
