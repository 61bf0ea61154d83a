package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FingerprintTest {
  private static Fingerprint of(String key, String value, long... numbers) {
    return Fingerprint.of(
        new MvccKeyValue(
            Bytes.utf8(key), numbers[0], numbers[1], numbers[2], Bytes.utf8(value), numbers[3]));
  }

  /** Backups store fingerprints. */
  @Test
  void keepsItsDefinition() {
    assertThat(of("ab", "c", 2, 3, 4, 5))
        .isEqualTo(new Fingerprint(0x521637A1D4BC903FL, 0x5F7B92AB971C3034L));
  }

  @Test
  void dependsOnEveryField() {
    assertThat(
            Stream.of(
                of("ab", "c", 2, 3, 4, 5),
                of("a", "bc", 2, 3, 4, 5),
                of("ab", "d", 2, 3, 4, 5),
                of("ab", "c", 1, 3, 4, 5),
                of("ab", "c", 2, 9, 4, 5),
                of("ab", "c", 2, 3, 9, 5),
                of("ab", "c", 2, 3, 4, 9)))
        .doesNotHaveDuplicates();
  }

  @Test
  void aSequenceDependsOnItsOrder() {
    Fingerprint first = of("a", "", 2, 2, 1, 0);
    Fingerprint second = of("b", "", 2, 2, 1, 0);
    assertThat(first.then(second)).isNotEqualTo(second.then(first));
  }
}
