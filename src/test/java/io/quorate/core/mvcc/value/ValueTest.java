package io.quorate.core.mvcc.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Digest;
import io.quorate.base.SeededRandom;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueTest {
  private static final Bytes TEXT = Bytes.utf8("pod ".repeat(500));

  private static long digest(Value value) {
    Digest digest = new Digest(1);
    value.addTo(digest);
    return digest.value();
  }

  @Test
  void aCompressedValueEqualsItsPlainForm() {
    Value compressed = Value.of(TEXT).compressed();
    assertThat(compressed.stored().size()).isLessThan(100);
    assertThat(compressed.bytes()).isEqualTo(TEXT);
    assertThat(compressed.size()).isEqualTo(TEXT.size());
    assertThat(compressed).isEqualTo(Value.of(TEXT)).hasSameHashCodeAs(Value.of(TEXT));
    Digest plain = new Digest(1);
    plain.add(TEXT);
    assertThat(List.of(digest(compressed), digest(Value.of(TEXT)))).containsOnly(plain.value());
  }

  @Test
  void compressesOnlyLargeValuesThatShrinkByAnEighth() {
    assertThat(Value.of(TEXT.slice(0, 1024)).compressed().isCompressed()).isFalse();
    assertThat(Value.of(TEXT.slice(0, 1025)).compressed().isCompressed()).isTrue();
    Bytes noise = Bytes.wrap(new SeededRandom(1).nextBytes(10_000));
    assertThat(Value.of(noise.concat(TEXT.slice(0, 1_000))).compressed().isCompressed()).isFalse();
    assertThat(Value.of(noise.concat(TEXT)).compressed().isCompressed()).isTrue();
  }

  @Test
  void decompressesNoDamagedFrame() {
    Bytes stored = Value.of(TEXT).compressed().stored();
    for (int bit = 0; bit < stored.size() * Byte.SIZE; bit++) {
      byte[] flipped = stored.toArray();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      Value damaged = Value.ofStored(Bytes.wrap(flipped), true);
      assertThat(damaged.isIntact()).isFalse();
      assertThatThrownBy(damaged::bytes).hasMessageContaining("is damaged");
    }
  }

  @Test
  void readsItsFrozenLayout() {
    Bytes stored =
        Bytes.wrap(
            HexFormat.of()
                .parseHex("01000007d04cab587328b52ffd60d0065d000020706f64200100c9ff3b2277c21ad4"));
    assertThat(Value.ofStored(stored, true).bytes()).isEqualTo(TEXT);
  }
}
