package io.quorate.core.mvcc;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The time of a revision, and of those that follow it up to the next mark.
 *
 * @param revision the first revision with this time
 * @param unixSeconds the time at which the leader appended these revisions to its log
 */
public record TimeMark(long revision, long unixSeconds) {
  /** Encodes marks whose revisions and times ascend, as differences. */
  public static Bytes encode(List<TimeMark> marks) {
    ByteWriter out = new ByteWriter(16 + 3 * marks.size());
    TimeMark last = new TimeMark(0, 0);
    for (TimeMark mark : marks) {
      out.putVarLong(mark.revision - last.revision).putVarLong(mark.unixSeconds - last.unixSeconds);
      last = mark;
    }
    return out.toBytes();
  }

  /** Decodes the result of {@link #encode}; {@link IllegalArgumentException} for anything else. */
  public static List<TimeMark> decode(Bytes bytes) {
    List<TimeMark> marks = new ArrayList<>();
    TimeMark last = new TimeMark(0, 0);
    for (ByteReader in = new ByteReader(bytes); !in.isAtEnd(); marks.add(last)) {
      last = new TimeMark(last.revision + in.getVarLong(), last.unixSeconds + in.getVarLong());
    }
    return marks;
  }
}
