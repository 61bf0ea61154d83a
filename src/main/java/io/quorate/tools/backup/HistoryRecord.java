package io.quorate.tools.backup;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.statemachine.EndedLeases;

/**
 * A record of the changes after a base.
 *
 * <pre>
 * 1 | key | value | create, mod revision, version | lease (8)    a write; version 0 for a deletion
 * 2 | lease (8) | TTL                                            before a write with it
 * 3 | time | revision                                            in order; by earlier releases
 * </pre>
 */
sealed interface HistoryRecord {
  /** A write of one key. The writes of a revision follow each other, in their order. */
  record Write(MvccKeyValue pair) implements HistoryRecord {
    Bytes encode() {
      return new ByteWriter(64 + pair.key().size() + pair.value().size())
          .put(1)
          .putBytes(pair.key())
          .putBytes(pair.value().bytes())
          .putVarLong(pair.createRevision())
          .putVarLong(pair.modRevision())
          .putVarLong(pair.version())
          .putLong(pair.lease())
          .toBytes();
    }
  }

  /**
   * A lease that some of the next writes name.
   *
   * @param id its id
   * @param ttl its time to live in seconds, or {@link #UNKNOWN}
   */
  record Lease(long id, long ttl) implements HistoryRecord {
    static final long UNKNOWN = EndedLeases.UNKNOWN_TTL;

    /** What format 1 has instead. */
    static final long UNKNOWN_IN_FORMAT_1 = 60;

    Bytes encode() {
      return new ByteWriter(32).put(2).putLong(id).putVarLong(ttl).toBytes();
    }
  }

  /**
   * A time at which the cluster had reached a revision. Only earlier releases write it.
   *
   * @param millis the time since 1970, in milliseconds
   * @param revision the revision
   */
  record Moment(long millis, long revision) implements HistoryRecord {}

  /** Decodes a record; throws {@link IllegalArgumentException} for anything else. */
  static HistoryRecord decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int kind = in.get();
    return switch (kind) {
      case 1 -> {
        Bytes key = in.getBytes();
        Bytes value = in.getBytes();
        long create = in.getVarLong();
        long mod = in.getVarLong();
        yield new Write(new MvccKeyValue(key, create, mod, in.getVarLong(), value, in.getLong()));
      }
      case 2 -> new Lease(in.getLong(), in.getVarLong());
      case 3 -> new Moment(in.getVarLong(), in.getVarLong());
      default -> throw new IllegalArgumentException("record of kind " + kind);
    };
  }
}
