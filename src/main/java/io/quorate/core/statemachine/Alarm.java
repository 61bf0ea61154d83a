package io.quorate.core.statemachine;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;

/**
 * A raised alarm.
 *
 * @param member the id of the member it was raised for
 * @param type what is wrong
 */
public record Alarm(long member, Type type) implements Comparable<Alarm> {
  /** What can be wrong; the codes are those of etcd's protocol. */
  public enum Type implements CodedEnum {
    /** Every type in a query; a change must not name it. */
    NONE(0),
    /** The quota is exceeded: writes that need space are refused. */
    NOSPACE(1),
    /**
     * The state of a member is corrupt: writes, compactions and grants and revocations of leases
     * are refused.
     */
    CORRUPT(2);

    private final int code;

    Type(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** The key of its row. */
  Bytes key() {
    return new ByteWriter(16).putLong(member).put(type.code()).toBytes();
  }

  @Override
  public int compareTo(Alarm other) {
    int byMember = Long.compareUnsigned(member, other.member);
    return byMember != 0 ? byMember : type.compareTo(other.type);
  }
}
