package io.quorate.node.etcdformat;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;

/**
 * A key of bucket {@code key}: main revision (8), an underscore, sub revision (8), and a {@code t}
 * for a tombstone. The same form, without the last byte, has the compact revision in bucket {@code
 * meta}.
 *
 * @param main the main revision
 * @param sub the position within the transaction, from 0
 * @param tombstone whether the key was deleted
 */
record RevisionKey(long main, int sub, boolean tombstone) {
  private static final int SEPARATOR_AT = 8;
  private static final int SUB_AT = 9;
  private static final int BYTES = 17;

  /** Decodes {@code key}; {@link IllegalArgumentException} if it has another form. */
  static RevisionKey decode(Bytes key) {
    boolean tombstone = key.size() == BYTES + 1 && key.at(BYTES) == 't';
    if ((key.size() != BYTES && !tombstone) || key.at(SEPARATOR_AT) != '_') {
      throw new IllegalArgumentException("revision " + key);
    }
    long main = key.longAt(0);
    long sub = key.longAt(SUB_AT);
    if (main < 0 || sub < 0 || sub > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("revision " + main + ", " + sub);
    }
    return new RevisionKey(main, (int) sub, tombstone);
  }

  Bytes encode() {
    ByteWriter out = new ByteWriter(BYTES + 1).putLong(main).put('_').putLong(sub);
    return tombstone ? out.put('t').toBytes() : out.toBytes();
  }
}
