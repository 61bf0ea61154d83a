package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.fake.FakeMaintenance;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SnapshotVerifierTest {
  private static final byte[] CONTENT = Bytes.utf8("0123456789").toArray();
  private static final Bytes DIGEST = Bytes.wrap(FakeMaintenance.sha256(CONTENT));

  private final SnapshotVerifier core = new SnapshotVerifier();

  private static Bytes bytes(int from, int to) {
    return Bytes.wrap(Arrays.copyOfRange(CONTENT, from, to));
  }

  @Test
  void isCompleteAfterMatchingDigest() {
    assertThat(core.isEmpty()).isTrue();
    assertThat(core.accept(bytes(0, 6), 4)).isNull();
    assertThat(core.isEmpty()).isFalse();
    assertThat(core.accept(bytes(6, 10), 0)).isNull();
    assertThat(core.isComplete()).isFalse();
    assertThat(core.accept(DIGEST, 0)).isNull();
    assertThat(core.isComplete()).isTrue();
  }

  @Test
  void ignoresEmptyParts() {
    assertThat(core.accept(Bytes.EMPTY, 10)).isNull();
    assertThat(core.accept(bytes(0, 10), 0)).isNull();
    assertThat(core.accept(Bytes.EMPTY, 0)).isNull();
    assertThat(core.isComplete()).isFalse();
    assertThat(core.accept(DIGEST, 0)).isNull();
    assertThat(core.isComplete()).isTrue();
  }

  @Test
  void detectsOtherBytesByDigest() {
    assertThat(core.accept(bytes(1, 10), 1)).isNull();
    assertThat(core.accept(bytes(0, 1), 0)).isNull();
    assertThat(core.accept(DIGEST, 0)).contains("digest of its 10 bytes does not match");
    assertThat(core.isComplete()).isFalse();
  }

  @Test
  void rejectsTruncatedDigest() {
    assertThat(core.accept(bytes(0, 10), 0)).isNull();
    assertThat(core.accept(DIGEST.slice(0, 31), 0)).isNotNull();
    assertThat(core.isComplete()).isFalse();
  }

  @Test
  void detectsMissingPart() {
    assertThat(core.accept(bytes(0, 2), 8)).isNull();
    assertThat(core.accept(bytes(4, 6), 4))
        .isEqualTo(
            "a part of 2 bytes arrived when 8 remained, but the member says that 4 bytes remain"
                + " after it");
  }

  @Test
  void rejectsNegativeRemainingBytes() {
    assertThat(core.accept(bytes(0, 2), -2)).contains("18446744073709551614 bytes remain");
  }
}
