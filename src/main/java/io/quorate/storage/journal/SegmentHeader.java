package io.quorate.storage.journal;

import io.quorate.base.FormatVersions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first record of a segment: the state that a reader would otherwise have to collect from
 * earlier segments, which may be deleted. For a Raft group it holds the previous index and term,
 * the hard state and the membership; the first index of the segment is the previous index plus one.
 *
 * @param segment the number of the segment, from 1 on without gaps
 * @param previousEnd the offset at which the segment before ended, 0 in the first
 * @param persistenceIds the state of each persistence id that was ever written, in the order of ids
 */
record SegmentHeader(long segment, long previousEnd, List<PersistenceIdRow> persistenceIds) {
  private static final int PERSISTENCE_IDS_MAX = 1 << 20;

  /**
   * The state of one persistence id.
   *
   * @param persistenceId its name
   * @param highestSequenceNr the last sequence number written
   * @param deletedTo the sequence number up to which everything is deleted
   * @param group the state of its Raft group, or null if it belongs to none
   */
  record PersistenceIdRow(
      String persistenceId, long highestSequenceNr, long deletedTo, @Nullable GroupState group) {}

  void encode(RecordBuffer to) {
    to.ensureCapacity(24).putInt(FormatVersions.SEGMENT).putLong(segment).putLong(previousEnd);
    to.ensureCapacity(4).putInt(persistenceIds.size());
    for (PersistenceIdRow row : persistenceIds) {
      to.putText(row.persistenceId());
      to.ensureCapacity(17).putLong(row.highestSequenceNr()).putLong(row.deletedTo());
      GroupState group = row.group();
      to.ensureCapacity(1).put((byte) (group == null ? 0 : 1));
      if (group != null) {
        LogEvent.LogReset event = group.toReset();
        int bytes = LogEventCodec.sizeOf(event);
        LogEventCodec.encode(event, to.ensureCapacity(4 + bytes).putInt(bytes));
      }
    }
  }

  static SegmentHeader decode(ByteBuffer from) {
    int version = from.getInt();
    if (version != FormatVersions.SEGMENT) {
      throw new IllegalArgumentException(
          "segment has format " + version + ", this program reads " + FormatVersions.SEGMENT);
    }
    long segment = from.getLong();
    long previousEnd = from.getLong();
    int count = from.getInt();
    if (count < 0 || count > PERSISTENCE_IDS_MAX) {
      throw new IllegalArgumentException(
          count + " persistence ids, at most " + PERSISTENCE_IDS_MAX);
    }
    List<PersistenceIdRow> persistenceIds = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      persistenceIds.add(
          new PersistenceIdRow(
              RecordBuffer.getText(from),
              from.getLong(),
              from.getLong(),
              from.get() == 0 ? null : decodeGroup(from)));
    }
    return new SegmentHeader(segment, previousEnd, persistenceIds);
  }

  private static GroupState decodeGroup(ByteBuffer from) {
    int bytes = from.getInt();
    ByteBuffer event = from.slice(from.position(), bytes);
    from.position(from.position() + bytes);
    if (LogEventCodec.decode(event) instanceof LogEvent.LogReset reset) {
      return GroupState.INITIAL.after(reset);
    }
    throw new IllegalArgumentException("state of a group is not a reset");
  }
}
