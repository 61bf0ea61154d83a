package io.quorate.net.x509;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyRenewalTest {
  @Test
  void renewsAtHalfOfTheLowestLimit() {
    String aes = "AES/GCM/NoPadding KeyUpdate 2^37";
    assertThat(KeyRenewal.intervalBytes(aes)).isEqualTo(64L << 30);
    assertThat(KeyRenewal.intervalBytes(aes + ", ChaCha20-Poly1305 keyupdate 1000")).isEqualTo(500);
    assertThat(KeyRenewal.intervalBytes("")).isEqualTo(Long.MAX_VALUE / 2);
  }
}
