package io.quorate.client;

import io.quorate.base.Bytes;

/** A condition of a {@link Txn} on one key, or on each key of an interval. */
public sealed interface Compare {
  /** The keys to compare. */
  Interval keys();

  /** The comparison operator. */
  Is is();

  /** How the stored value must compare with the given one. */
  enum Is {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL
  }

  /** A numeric field of {@link KeyValue}. */
  enum Field {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    LEASE
  }

  /** Compares a number. All numbers of a missing key are 0. */
  record OfNumber(Interval keys, Field field, Is is, long number) implements Compare {}

  /** Compares a value. It is false for a missing key. */
  record OfValue(Interval keys, Is is, Bytes value) implements Compare {}

  /** The key exists. */
  static Compare exists(Bytes key) {
    return new OfNumber(Interval.of(key), Field.CREATE_REVISION, Is.GREATER, 0);
  }

  /** The key exists. */
  static Compare exists(String key) {
    return exists(Bytes.utf8(key));
  }

  /** The key does not exist. */
  static Compare absent(Bytes key) {
    return new OfNumber(Interval.of(key), Field.CREATE_REVISION, Is.EQUAL, 0);
  }

  /** The key does not exist. */
  static Compare absent(String key) {
    return absent(Bytes.utf8(key));
  }

  /** The key was last written at {@code revision}; 0 means that it does not exist. */
  static Compare unchanged(Bytes key, long revision) {
    return new OfNumber(Interval.of(key), Field.MOD_REVISION, Is.EQUAL, revision);
  }

  /** The key was last written at {@code revision}; 0 means that it does not exist. */
  static Compare unchanged(String key, long revision) {
    return unchanged(Bytes.utf8(key), revision);
  }

  /** The key has this value. */
  static Compare value(String key, String value) {
    return new OfValue(Interval.of(key), Is.EQUAL, Bytes.utf8(value));
  }

  /** A numeric field of the key satisfies the operator {@code is}. */
  static Compare number(Bytes key, Field field, Is is, long number) {
    return new OfNumber(Interval.of(key), field, is, number);
  }
}
