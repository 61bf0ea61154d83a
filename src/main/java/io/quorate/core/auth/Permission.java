package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;

/**
 * What a role may do with a range of keys, as a client has granted it.
 *
 * @param type which kind of access
 * @param key the first key
 * @param rangeEnd the first key above the range; empty for the single key, one zero byte for all
 *     keys from {@code key} on
 */
public record Permission(Type type, Bytes key, Bytes rangeEnd) {
  /** One zero byte: a range without an end. */
  public static final Bytes OPEN_END = Bytes.wrap(new byte[] {0});

  /** What the role {@code root} may do. */
  static final Permission EVERYTHING = new Permission(Type.READWRITE, Bytes.EMPTY, OPEN_END);

  /** The kinds of access; the codes are those of etcd's protocol. */
  public enum Type implements CodedEnum {
    READ(0),
    WRITE(1),
    READWRITE(2);

    private final int code;

    Type(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /** Whether this kind includes {@code other}, which is not {@code READWRITE}. */
    boolean includes(Type other) {
      return this == other || this == READWRITE;
    }
  }

  /** Whether this can be granted: the range has a first key, and an end above it. */
  boolean isValid() {
    return !key.isEmpty()
        && (rangeEnd.isEmpty() || rangeEnd.equals(OPEN_END) || key.compareTo(rangeEnd) < 0);
  }

  /** Whether this is about exactly the range of a request. */
  boolean isFor(Bytes otherKey, Bytes otherRangeEnd) {
    return key.equals(otherKey) && rangeEnd.equals(otherRangeEnd);
  }

  void encode(ByteWriter out) {
    out.put(type.code()).putBytes(key).putBytes(rangeEnd);
  }

  static Permission decode(ByteReader in) {
    return new Permission(CodedEnum.ofCode(Type.values(), in.get()), in.getBytes(), in.getBytes());
  }
}
