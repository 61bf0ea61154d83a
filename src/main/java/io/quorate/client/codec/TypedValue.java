package io.quorate.client.codec;

import io.quorate.client.KeyValue;
import java.util.Objects;

/**
 * A key whose value is decoded on demand. So a malformed value fails only {@link #value}, and
 * neither its range nor its watch; and the codec runs on the thread that wants the value.
 *
 * @param kv the key as it is stored
 * @param codec the codec of its value
 */
public record TypedValue<T>(KeyValue kv, Codec<T> codec) {
  /**
   * Decodes the value, again with each call.
   *
   * @throws CodecException if the codec throws anything or returns null
   */
  public T value() {
    try {
      return Objects.requireNonNull(codec.decode(kv.value().toArray()), "the codec returned null");
    } catch (Throwable e) {
      throw new CodecException(
          "cannot decode the value of key " + kv.key() + " at revision " + kv.modRevision(),
          kv.key(),
          e);
    }
  }

  /** The key as UTF-8 text. */
  public String keyText() {
    return kv.keyText();
  }

  /** The revision at which the key was last written, for {@link TypedClient#compareAndSet}. */
  public long modRevision() {
    return kv.modRevision();
  }
}
