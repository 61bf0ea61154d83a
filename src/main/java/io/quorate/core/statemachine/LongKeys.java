package io.quorate.core.statemachine;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Sha256;

/**
 * The keys of system tables that end with a name of any length. LMDB's keys end at 511 bytes, so a
 * longer name is represented by its SHA-256, and the row's value has the name itself.
 */
final class LongKeys {
  private static final int INLINE_BYTES_MAX = 400;
  private static final int INLINE = 0;
  private static final int DIGEST = 1;

  private LongKeys() {}

  /** Whether a key contains {@code name} itself. */
  static boolean isInline(Bytes name) {
    return name.size() <= INLINE_BYTES_MAX;
  }

  /** The key that begins with {@code prefix} and ends with {@code name}. */
  static Bytes of(Bytes prefix, Bytes name) {
    ByteWriter key =
        new ByteWriter(prefix.size() + 1 + Math.min(name.size(), INLINE_BYTES_MAX)).putRaw(prefix);
    return isInline(name)
        ? key.put(INLINE).putRaw(name).toBytes()
        : key.put(DIGEST).putRaw(sha256(name)).toBytes();
  }

  /** What all keys with {@code prefix} begin with that contain their name. */
  static Bytes inlinePrefix(Bytes prefix) {
    return new ByteWriter(prefix.size() + 1).putRaw(prefix).put(INLINE).toBytes();
  }

  /** What all other keys with {@code prefix} begin with. */
  static Bytes digestPrefix(Bytes prefix) {
    return new ByteWriter(prefix.size() + 1).putRaw(prefix).put(DIGEST).toBytes();
  }

  /**
   * The name at the end of {@code key}, behind a prefix of {@code prefixBytes}; {@code value} if
   * the key has only its digest.
   */
  static Bytes nameIn(Bytes key, int prefixBytes, Bytes value) {
    return key.at(prefixBytes) == INLINE ? key.slice(prefixBytes + 1, key.size()) : value;
  }

  private static Bytes sha256(Bytes name) {
    return Bytes.wrap(Sha256.create().digest(name.unsafeArray()));
  }
}
