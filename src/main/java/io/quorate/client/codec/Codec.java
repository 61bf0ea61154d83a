package io.quorate.client.codec;

import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Converts values to and from the bytes in the store. A codec must be thread-safe. It may throw any
 * exception, which the client reports as a {@link CodecException}.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
  /** The bytes as they are. */
  Codec<Bytes> BYTES = of(Bytes::toArray, Bytes::copyOf);

  /** Text in UTF-8. Malformed text is refused, not replaced. */
  Codec<String> TEXT = of(Codec::encodeText, Codec::decodeText);

  /** A number as decimal text, such as {@code -12}. */
  Codec<Long> LONG = TEXT.map(String::valueOf, Long::valueOf);

  /** The text {@code true} or {@code false}, and no other. */
  Codec<Boolean> BOOLEAN = TEXT.map(String::valueOf, Codec::parseBoolean);

  /** A function that may throw a checked exception, as those of most serializers do. */
  @FunctionalInterface
  interface Conversion<A, B> {
    /** Converts {@code from}; never returns null. */
    B apply(A from) throws Exception;
  }

  /** The bytes of {@code value}. The client copies them. */
  byte[] encode(T value) throws Exception;

  /** The value of {@code bytes}, which the codec may keep; never null. */
  T decode(byte[] bytes) throws Exception;

  /** A codec of two functions, such as {@code Codec.of(Order::toByteArray, Order::parseFrom)}. */
  static <T> Codec<T> of(Conversion<T, byte[]> encode, Conversion<byte[], T> decode) {
    Objects.requireNonNull(encode, "encode");
    Objects.requireNonNull(decode, "decode");
    return new Codec<>() {
      @Override
      public byte[] encode(T value) throws Exception {
        return encode.apply(value);
      }

      @Override
      public T decode(byte[] bytes) throws Exception {
        return decode.apply(bytes);
      }
    };
  }

  /**
   * A codec of another type on top of this one, such as {@code Codec.TEXT.map(Duration::toString,
   * Duration::parse)}.
   */
  default <U> Codec<U> map(Conversion<U, T> encode, Conversion<T, U> decode) {
    return of(value -> encode(encode.apply(value)), bytes -> decode.apply(decode(bytes)));
  }

  private static byte[] encodeText(String text) throws CharacterCodingException {
    ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  private static String decodeText(byte[] bytes) throws CharacterCodingException {
    return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  private static boolean parseBoolean(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("neither true nor false");
    };
  }
}
