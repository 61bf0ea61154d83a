package io.quorate.tools.backup;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.util.List;

/**
 * The first record of a part: the states between which it lies.
 *
 * <pre>
 * 4 | start | end | compact revision (8) | users and roles, see {@link AuthCodec}
 *   [| times [| incarnation (8)]]
 * </pre>
 *
 * <p>Earlier releases neither write nor read the optional fields.
 *
 * @param start the keys that the part follows; for a base the same as {@code end}
 * @param end the keys at its last revision
 * @param compacted the revision of the cluster's last compaction; -1 for none
 * @param auth the users and roles when it was made
 * @param times those of its changes, as far as they are known
 * @param incarnation that of the cluster at its last revision
 */
public record PartHead(
    Fingerprint start,
    Fingerprint end,
    long compacted,
    AuthState auth,
    List<TimeMark> times,
    long incarnation) {
  /** The kind of this record, which no {@link HistoryRecord} has. */
  private static final int KIND = 4;

  Bytes encode() {
    return new ByteWriter(256)
        .put(KIND)
        .putBytes(start.encode())
        .putBytes(end.encode())
        .putLong(compacted)
        .putBytes(AuthCodec.encode(auth))
        .putBytes(TimeMark.encode(times))
        .putLong(incarnation)
        .toBytes();
  }

  /** Decodes a head; throws {@link IllegalArgumentException} for anything else. */
  static PartHead decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int kind = in.get();
    if (kind != KIND) {
      throw new IllegalArgumentException("first record of kind " + kind);
    }
    return new PartHead(
        Fingerprint.decode(in.getBytes()),
        Fingerprint.decode(in.getBytes()),
        in.getLong(),
        AuthCodec.decode(in.getBytes()),
        in.isAtEnd() ? List.of() : TimeMark.decode(in.getBytes()),
        in.isAtEnd() ? Incarnation.UNKNOWN : in.getLong());
  }
}
