package io.quorate.tools.values;

import static io.quorate.tools.values.CompressedObjects.deflated;
import static io.quorate.tools.values.CompressedObjects.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.storage.values.ObjectKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompressedObjectTest {
  private static final Bytes SECRET = secret(300);

  private static Bytes secret(int size) {
    String head = "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":\"";
    return Bytes.utf8(head + "x".repeat(size - head.length() - 2) + "\"}");
  }

  @Test
  void readsBothAlgorithmsLikeThePlainObject() {
    for (Bytes stored : List.of(deflated(SECRET), frame(0, SECRET))) {
      assertThat(ObjectFields.of(stored).text("kind")).isEqualTo("Secret");
      assertThat(Values.decode(stored)).isEqualTo(Values.decode(SECRET));
      assertThat(Values.decode(stored, Format.HEX).text()).contains("00 6b 38 73");
      assertThat(ObjectKind.of(stored).isSecret()).isTrue();
    }
  }

  @Test
  void inflatesUpToTheLimit() {
    assertThat(ObjectFields.of(deflated(secret(Values.VALUE_BYTES_MAX))).isOpaque()).isFalse();
    assertThat(ObjectFields.of(deflated(secret(Values.VALUE_BYTES_MAX + 1))).isOpaque()).isTrue();
  }

  @Test
  void aMalformedFrameIsOpaque() {
    Bytes whole = deflated(SECRET);
    List<Bytes> malformed =
        List.of(
            frame(2, SECRET),
            frame(1, Bytes.EMPTY),
            frame(1, whole.slice(9, whole.size() - 1)),
            deflated(SECRET, SECRET.size() - 1),
            deflated(SECRET, SECRET.size() + 1),
            deflated(SECRET, Long.MAX_VALUE));
    assertThat(malformed).allMatch(value -> ObjectFields.of(value).isOpaque());
    for (int at = 4; at < whole.size(); at++) {
      byte[] damaged = whole.unsafeArray().clone();
      damaged[at] ^= 1;
      assertThat(ObjectFields.of(Bytes.wrap(damaged)).isOpaque()).isTrue();
      assertThat(ObjectFields.of(whole.slice(0, at)).isOpaque()).isTrue();
    }
  }
}
