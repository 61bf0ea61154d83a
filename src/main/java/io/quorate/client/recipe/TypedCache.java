package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.CodecException;
import io.quorate.client.codec.TypedValue;
import io.quorate.client.driver.UserCode;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * A cache that decodes each value once. If a value cannot be decoded, its key keeps the last value
 * that could, or is absent; see {@link #malformed()}.
 *
 * @param <T> the type of the values, which should be immutable
 */
public final class TypedCache<T> extends AbstractCache<T> {
  private TypedCache(Client client, Interval keys, Codec<T> codec) {
    super(client, keys, kv -> decode(keys, new TypedValue<>(kv, codec)));
  }

  private static <T> T decode(Interval keys, TypedValue<T> stored) {
    UserCode.Outcome<T> decoded =
        UserCode.call(
            describe(keys), () -> "the codec, at key " + stored.kv().key() + ",", stored::value);
    if (decoded.failure() instanceof CodecException malformed) {
      throw malformed;
    }
    return Objects.requireNonNull(decoded.value());
  }

  /**
   * As {@link Cache#open(Client, String)}.
   *
   * @param codec runs on an I/O thread of the client, which it must not block
   */
  public static <T> CompletionStage<TypedCache<T>> open(
      Client client, String prefix, Codec<T> codec) {
    Interval keys = Interval.prefix(prefix);
    TypedCache<T> cache = new TypedCache<>(client, keys, Objects.requireNonNull(codec, "codec"));
    return cache.start(keys, cache);
  }

  /** The keys whose present value cannot be decoded, with the reason, which is also logged. */
  public SortedMap<Bytes, CodecException> malformed() {
    return content().malformed();
  }
}
