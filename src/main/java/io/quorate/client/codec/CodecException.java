package io.quorate.client.codec;

import io.quorate.base.Bytes;

/**
 * A {@link Codec} could not convert the value of a key; the cause is its exception. The message
 * names the key, and not the value, which may be secret.
 */
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final byte[] key;

  CodecException(String message, Bytes key, Throwable cause) {
    super(message, cause);
    this.key = key.toArray();
  }

  /** The key of the value. */
  public Bytes key() {
    return Bytes.copyOf(key);
  }
}
