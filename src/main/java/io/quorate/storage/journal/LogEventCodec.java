package io.quorate.storage.journal;

import com.google.errorprone.annotations.FormatMethod;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.FormatVersions;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link LogEvent} as bytes. Numbers are big-endian; every event starts with a version
 * and a kind. The fixed part of {@link LogEvent.EntriesAppended} comes first, so that a scan can
 * skip the entries.
 *
 * <pre>
 * appended: version:1 kind:1 group:4 term:8 vote:8 commit:8 first:8 count:4 lastTerm:8 entry*
 * entry:    kind:1 (| 0x80 if its term differs from the one before) [term:8] length:varint data
 * members:  version:1 kind:1 group:4 index:8 membership
 * reset:    version:1 kind:1 group:4 term:8 vote:8 commit:8 prev:8 prevTerm:8 membersIndex:8
 *           present:1 [membership]
 * membership: 4 x (count:varint id:8*) autoLeave:1
 * </pre>
 *
 * <p>The term of the first entry is compared with that of the hard state. Stateless and
 * thread-safe.
 */
public final class LogEventCodec {
  /** The format has a field for a Raft group, of which there is only one. */
  static final int GROUP = 0;

  private static final int KIND_APPENDED = 1;
  private static final int KIND_MEMBERS = 2;
  private static final int KIND_RESET = 3;

  private static final int APPENDED_FIXED_BYTES = 50;
  private static final int TERM_FOLLOWS = 0x80;
  private static final int MEMBERS_MAX = 1 << 16;

  /**
   * The fixed part of an {@link LogEvent.EntriesAppended}.
   *
   * @param hardState the hard state after it
   * @param firstIndex the first index
   * @param count the number of entries
   * @param lastTerm the term of the last entry, 0 without entries
   */
  record AppendHeader(HardState hardState, long firstIndex, int count, long lastTerm) {
    static AppendHeader of(LogEvent.EntriesAppended event) {
      List<LogEntry> entries = event.entries();
      long lastTerm = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).term();
      return new AppendHeader(event.hardState(), event.firstIndex(), entries.size(), lastTerm);
    }

    long lastIndex() {
      return firstIndex + count - 1;
    }
  }

  private LogEventCodec() {}

  /** The number of bytes that {@link #encode} will write. */
  public static int sizeOf(LogEvent event) {
    return switch (event) {
      case LogEvent.EntriesAppended appended -> sizeOfAppended(appended);
      case LogEvent.MembersChanged changed -> 14 + sizeOf(changed.members());
      case LogEvent.LogReset reset -> 55 + (reset.members() == null ? 0 : sizeOf(reset.members()));
    };
  }

  /** Writes {@code event} at the position of {@code to}, which must have room for it. */
  public static void encode(LogEvent event, ByteBuffer to) {
    to.put((byte) FormatVersions.LOG_EVENT);
    switch (event) {
      case LogEvent.EntriesAppended appended -> encodeAppended(appended, to);
      case LogEvent.MembersChanged changed -> {
        to.put((byte) KIND_MEMBERS).putInt(GROUP).putLong(changed.index());
        putMembership(changed.members(), to);
      }
      case LogEvent.LogReset reset -> {
        to.put((byte) KIND_RESET).putInt(GROUP);
        putHardState(reset.hardState(), to);
        to.putLong(reset.prevIndex()).putLong(reset.prevTerm()).putLong(reset.membersIndex());
        to.put((byte) (reset.members() == null ? 0 : 1));
        if (reset.members() != null) {
          putMembership(reset.members(), to);
        }
      }
    }
  }

  /**
   * The event whose bytes are the rest of {@code from}; nothing may remain. Throws {@link
   * IllegalArgumentException} for anything that {@link #encode} does not write.
   */
  public static LogEvent decode(ByteBuffer from) {
    try {
      LogEvent event = decodeAny(from);
      require(!from.hasRemaining(), "%d bytes after the event", from.remaining());
      return event;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("event is truncated", e);
    }
  }

  /** The fixed part of the event in {@code from}, without moving it; null for another kind. */
  static @Nullable AppendHeader peekAppended(ByteBuffer from) {
    ByteBuffer copy = from.duplicate();
    try {
      if (readKind(copy) != KIND_APPENDED) {
        return null;
      }
      return readAppended(copy);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("event is truncated", e);
    }
  }

  private static LogEvent decodeAny(ByteBuffer from) {
    int kind = readKind(from);
    return switch (kind) {
      case KIND_APPENDED -> {
        AppendHeader fixed = readAppended(from);
        yield new LogEvent.EntriesAppended(
            fixed.hardState(), fixed.firstIndex(), readEntries(fixed, from));
      }
      case KIND_MEMBERS -> new LogEvent.MembersChanged(from.getLong(), getMembership(from));
      case KIND_RESET ->
          new LogEvent.LogReset(
              getHardState(from),
              from.getLong(),
              from.getLong(),
              from.getLong(),
              getBoolean(from) ? getMembership(from) : null);
      default -> throw new IllegalArgumentException("unknown kind of event " + kind);
    };
  }

  /** Reads the version, the kind and the group, with which every event begins. */
  private static int readKind(ByteBuffer from) {
    int version = from.get();
    require(
        version == FormatVersions.LOG_EVENT,
        "event has version %d, this program reads %d",
        version,
        FormatVersions.LOG_EVENT);
    int kind = from.get();
    int group = from.getInt();
    require(group == GROUP, "event of Raft group %d, expected %d", group, GROUP);
    return kind;
  }

  private static int sizeOfAppended(LogEvent.EntriesAppended event) {
    int size = APPENDED_FIXED_BYTES;
    long term = event.hardState().term();
    for (LogEntry entry : event.entries()) {
      int length = entry.data().size();
      int entrySize = 1 + (entry.term() == term ? 0 : Long.BYTES) + sizeOfVarint(length) + length;
      size = Math.addExact(size, entrySize);
      term = entry.term();
    }
    return size;
  }

  private static void encodeAppended(LogEvent.EntriesAppended event, ByteBuffer to) {
    AppendHeader fixed = AppendHeader.of(event);
    to.put((byte) KIND_APPENDED).putInt(GROUP);
    putHardState(fixed.hardState(), to);
    to.putLong(fixed.firstIndex()).putInt(fixed.count()).putLong(fixed.lastTerm());
    long term = fixed.hardState().term();
    long index = fixed.firstIndex();
    for (LogEntry entry : event.entries()) {
      Check.that(entry.index() == index, "entry has index %d, expected %d", entry.index(), index);
      if (entry.term() == term) {
        to.put((byte) entry.kind().code());
      } else {
        to.put((byte) (entry.kind().code() | TERM_FOLLOWS)).putLong(entry.term());
      }
      putVarint(entry.data().size(), to);
      to.put(entry.data().unsafeArray());
      term = entry.term();
      index++;
    }
  }

  private static AppendHeader readAppended(ByteBuffer from) {
    AppendHeader fixed =
        new AppendHeader(getHardState(from), from.getLong(), from.getInt(), from.getLong());
    require(fixed.firstIndex() >= 1, "first index %d is below 1", fixed.firstIndex());
    require(
        fixed.count() >= 0 && fixed.count() <= from.remaining(),
        "%d entries in %d bytes",
        fixed.count(),
        from.remaining());
    return fixed;
  }

  private static List<LogEntry> readEntries(AppendHeader fixed, ByteBuffer from) {
    List<LogEntry> entries = new ArrayList<>(fixed.count());
    long term = fixed.hardState().term();
    for (int i = 0; i < fixed.count(); i++) {
      int kind = from.get();
      if ((kind & TERM_FOLLOWS) != 0) {
        term = from.getLong();
      }
      int length = getVarint(from);
      require(length <= from.remaining(), "entry of %d bytes in %d", length, from.remaining());
      byte[] data = new byte[length];
      from.get(data);
      entries.add(
          new LogEntry(
              term,
              fixed.firstIndex() + i,
              LogEntry.Kind.of(kind & ~TERM_FOLLOWS & 0xff),
              Bytes.wrap(data)));
    }
    return entries;
  }

  static void putHardState(HardState state, ByteBuffer to) {
    to.putLong(state.term()).putLong(state.vote()).putLong(state.commit());
  }

  static HardState getHardState(ByteBuffer from) {
    return new HardState(from.getLong(), from.getLong(), from.getLong());
  }

  static int sizeOf(Membership members) {
    return sizeOf(members.voters())
        + sizeOf(members.outgoing())
        + sizeOf(members.learners())
        + sizeOf(members.learnersNext())
        + 1;
  }

  static void putMembership(Membership members, ByteBuffer to) {
    putIds(members.voters(), to);
    putIds(members.outgoing(), to);
    putIds(members.learners(), to);
    putIds(members.learnersNext(), to);
    to.put((byte) (members.autoLeave() ? 1 : 0));
  }

  static Membership getMembership(ByteBuffer from) {
    return new Membership(getIds(from), getIds(from), getIds(from), getIds(from), getBoolean(from));
  }

  private static boolean getBoolean(ByteBuffer from) {
    int flags = from.get() & 0xff;
    require(flags <= 1, "unknown flags %d", flags & ~1);
    return flags == 1;
  }

  private static int sizeOf(SortedSet<Long> ids) {
    return sizeOfVarint(ids.size()) + ids.size() * Long.BYTES;
  }

  private static void putIds(SortedSet<Long> ids, ByteBuffer to) {
    putVarint(ids.size(), to);
    for (long id : ids) {
      to.putLong(id);
    }
  }

  private static SortedSet<Long> getIds(ByteBuffer from) {
    int count = getVarint(from);
    require(count <= MEMBERS_MAX, "%d members, at most %d", count, MEMBERS_MAX);
    SortedSet<Long> ids = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      ids.add(from.getLong());
    }
    return ids;
  }

  private static int sizeOfVarint(int value) {
    return value == 0 ? 1 : (38 - Integer.numberOfLeadingZeros(value)) / 7;
  }

  private static void putVarint(int value, ByteBuffer to) {
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      to.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    to.put((byte) rest);
  }

  private static int getVarint(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      int b = from.get();
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        require(value <= Integer.MAX_VALUE, "length %d is above %d", value, Integer.MAX_VALUE);
        return (int) value;
      }
    }
    throw new IllegalArgumentException("length does not end within 5 bytes");
  }

  @FormatMethod
  private static void require(boolean condition, String format, Object... args) {
    if (!condition) {
      throw new IllegalArgumentException(String.format(format, args));
    }
  }
}
