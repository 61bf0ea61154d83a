package io.quorate.client.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class CodecTest {
  private static <T> T decode(Codec<T> codec, Bytes stored) {
    return new TypedValue<>(new KeyValue(Bytes.utf8("k"), stored, 2, 3, 2, 0), codec).value();
  }

  private static <T> void stores(Codec<T> codec, T value, Bytes stored) throws Exception {
    assertThat(Bytes.wrap(codec.encode(value))).isEqualTo(stored);
    assertThat(decode(codec, stored)).isEqualTo(value);
  }

  private static void refuses(Codec<?> codec, Bytes stored) {
    assertThatThrownBy(() -> decode(codec, stored))
        .isInstanceOf(CodecException.class)
        .hasMessage("cannot decode the value of key k at revision 3");
  }

  @Test
  void storesWhatOtherClientsCanRead() throws Exception {
    stores(Codec.BYTES, Bytes.ofLong(-1), Bytes.ofLong(-1));
    stores(Codec.TEXT, "", Bytes.EMPTY);
    stores(Codec.TEXT, "Grüße 😀", Bytes.utf8("Grüße 😀"));
    stores(Codec.LONG, Long.MIN_VALUE, Bytes.utf8("-9223372036854775808"));
    stores(Codec.BOOLEAN, true, Bytes.utf8("true"));
    stores(Codec.BOOLEAN, false, Bytes.utf8("false"));
    stores(Codec.TEXT.map(Duration::toString, Duration::parse), Duration.ZERO, Bytes.utf8("PT0S"));
  }

  @Test
  void acceptsTheMethodsOfASerializer() throws Exception {
    PutRequest message = PutRequest.newBuilder().setLease(7).build();
    Codec<PutRequest> codec = Codec.of(PutRequest::toByteArray, PutRequest::parseFrom);
    stores(codec, message, Bytes.wrap(message.toByteArray()));
    refuses(codec, Bytes.ofLong(-1));
  }

  @Test
  void guessesNothing() {
    refuses(Codec.TEXT, Bytes.ofLong(-1));
    refuses(Codec.LONG, Bytes.EMPTY);
    refuses(Codec.LONG, Bytes.utf8("9223372036854775808"));
    refuses(Codec.BOOLEAN, Bytes.utf8("yes"));
    refuses(Codec.of(value -> new byte[0], bytes -> null), Bytes.EMPTY);
    assertThatThrownBy(() -> Codec.TEXT.encode("😀".substring(1)))
        .isInstanceOf(CharacterCodingException.class);
  }

  @Test
  void decoderCannotChangeTheStoredValue() {
    Bytes stored = Bytes.utf8("secret");
    Codec<Integer> wiping =
        Codec.of(
            value -> new byte[0],
            bytes -> {
              Arrays.fill(bytes, (byte) 0);
              return bytes.length;
            });
    assertThat(decode(wiping, stored)).isEqualTo(6);
    assertThat(stored.utf8()).isEqualTo("secret");
  }
}
