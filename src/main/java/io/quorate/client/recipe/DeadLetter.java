package io.quorate.client.recipe;

import io.quorate.client.codec.CodecException;
import io.quorate.client.codec.TypedValue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job that is no longer delivered, because it has failed too often or could not be decoded. It
 * stays in the store until it is {@linkplain WorkQueue#requeue requeued} or {@linkplain
 * WorkQueue#discard discarded}.
 *
 * @param id that of the job
 * @param stored the value of the job, which is decoded on request
 * @param attempts how often it was tried; 0 if that is unknown
 * @param reason the text of the last failure; empty if that is unknown
 */
public record DeadLetter<T>(String id, TypedValue<T> stored, int attempts, String reason) {
  private static final Pattern REASON = Pattern.compile("([0-9]{1,9}) (.*)", Pattern.DOTALL);

  static <T> DeadLetter<T> of(String id, TypedValue<T> stored, String record) {
    Matcher parts = REASON.matcher(record);
    return parts.matches()
        ? new DeadLetter<>(id, stored, Integer.parseInt(parts.group(1)), parts.group(2))
        : new DeadLetter<>(id, stored, 0, "");
  }

  /** The value that was offered; throws {@link CodecException} if it cannot be decoded. */
  public T value() {
    return stored.value();
  }
}
