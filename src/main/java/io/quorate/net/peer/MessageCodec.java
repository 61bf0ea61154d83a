package io.quorate.net.peer;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogPosition;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Encodes Raft messages: a version, the code of the kind, sender, receiver and term, then the
 * fields of the kind in the order of its record. Numbers are big-endian and of fixed size; a list
 * or a string of bytes follows its length of four bytes. Thread-safe.
 *
 * <p>A decoded message shares no memory with its frame: {@link Bytes} are whole arrays, so payloads
 * are copied. Decoding never allocates more than the frame contains, whatever lengths it claims.
 */
public final class MessageCodec {
  /** The version that is written, and the only one that is read. */
  public static final int VERSION = 1;

  private static final int HEAD_BYTES = 2 + 3 * Long.BYTES;
  private static final int ENTRY_BYTES = 2 * Long.BYTES + 1 + Integer.BYTES;

  /** The initial capacity of a list, whatever length the frame claims. */
  private static final int LIST_ROOM = 64;

  /** The kinds of messages, each with its code in frames, which never changes. */
  enum Kind {
    PRE_VOTE(1),
    PRE_VOTE_REPLY(2),
    VOTE(3),
    VOTE_REPLY(4),
    APPEND(5),
    APPEND_REPLY(6),
    HEARTBEAT(7),
    HEARTBEAT_REPLY(8),
    INSTALL_SNAPSHOT(9),
    TIMEOUT_NOW(10),
    PROPOSE(11),
    READ_INDEX(12),
    READ_INDEX_REPLY(13),
    TRANSFER_LEADER(14),
    COMMIT(15);

    private static final Kind[] BY_CODE = new Kind[values().length + 1];

    static {
      for (Kind kind : values()) {
        BY_CODE[kind.code] = kind;
      }
    }

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** The kind of {@code code}; throws {@link IllegalArgumentException} for an unknown one. */
    static Kind of(int code) {
      if (code <= 0 || code >= BY_CODE.length) {
        throw new IllegalArgumentException("unknown message kind " + code);
      }
      return BY_CODE[code];
    }

    /** The kind of {@code message}. */
    static Kind of(Message message) {
      return switch (message) {
        case Message.Append _ -> APPEND;
        case Message.AppendReply _ -> APPEND_REPLY;
        case Message.Commit _ -> COMMIT;
        case Message.Heartbeat _ -> HEARTBEAT;
        case Message.HeartbeatReply _ -> HEARTBEAT_REPLY;
        case Message.Propose _ -> PROPOSE;
        case Message.ReadIndex _ -> READ_INDEX;
        case Message.ReadIndexReply _ -> READ_INDEX_REPLY;
        case Message.PreVote _ -> PRE_VOTE;
        case Message.PreVoteReply _ -> PRE_VOTE_REPLY;
        case Message.Vote _ -> VOTE;
        case Message.VoteReply _ -> VOTE_REPLY;
        case Message.InstallSnapshot _ -> INSTALL_SNAPSHOT;
        case Message.TimeoutNow _ -> TIMEOUT_NOW;
        case Message.TransferLeader _ -> TRANSFER_LEADER;
      };
    }
  }

  private MessageCodec() {}

  /** The exact size of the encoded {@code message}, in bytes. */
  public static int sizeBytes(Message message) {
    long fields =
        switch (message) {
          case Message.Append m -> 3 * Long.BYTES + entriesBytes(m.entries());
          case Message.AppendReply _ -> 3 * Long.BYTES + 1;
          case Message.Commit _, Message.Heartbeat _, Message.ReadIndexReply _ -> 2 * Long.BYTES;
          case Message.HeartbeatReply _, Message.ReadIndex _, Message.TransferLeader _ ->
              Long.BYTES;
          case Message.Propose m -> 1 + payloadsBytes(m.payloads());
          case Message.PreVote _ -> 4 * Long.BYTES;
          case Message.Vote _ -> 4 * Long.BYTES + 1;
          case Message.PreVoteReply _, Message.VoteReply _ -> 2 * Long.BYTES + 1;
          case Message.InstallSnapshot m -> metaBytes(m.meta());
          case Message.TimeoutNow _ -> 0;
        };
    return Math.toIntExact(HEAD_BYTES + fields);
  }

  private static long entriesBytes(List<LogEntry> entries) {
    long bytes = Integer.BYTES;
    for (LogEntry entry : entries) {
      bytes += ENTRY_BYTES + entry.data().size();
    }
    return bytes;
  }

  private static long payloadsBytes(List<Bytes> payloads) {
    long bytes = Integer.BYTES;
    for (Bytes payload : payloads) {
      bytes += Integer.BYTES + payload.size();
    }
    return bytes;
  }

  private static long metaBytes(SnapshotMeta meta) {
    Membership members = meta.membership();
    long ids =
        (long) members.voters().size()
            + members.outgoing().size()
            + members.learners().size()
            + members.learnersNext().size();
    return 2 * Long.BYTES + 4 * Integer.BYTES + ids * Long.BYTES + 1;
  }

  /** The bytes of {@code message}. */
  public static Bytes encode(Message message) {
    byte[] array = new byte[sizeBytes(message)];
    ByteBuffer out = ByteBuffer.wrap(array);
    encode(message, out, payload -> out.put(payload.unsafeArray()));
    return Bytes.wrap(array);
  }

  /** The entries' data in {@code message}, in its order. */
  static List<Bytes> payloadsOf(Message message) {
    return switch (message) {
      case Message.Append m -> m.entries().stream().map(LogEntry::data).toList();
      case Message.Propose m -> m.payloads();
      default -> List.of();
    };
  }

  /** Writes {@code message} to {@code out}, but passes each of its payloads to {@code payloads}. */
  static void encode(Message message, ByteBuffer out, Consumer<Bytes> payloads) {
    out.put((byte) VERSION).put((byte) Kind.of(message).code);
    out.putLong(message.from()).putLong(message.to()).putLong(message.term());
    putFields(out, message, payloads);
  }

  /**
   * The message in {@code frame}; throws {@link IllegalArgumentException} if that is not exactly
   * one message of the known version.
   */
  public static Message decode(Bytes frame) {
    return decode(new ByteReader(frame));
  }

  /** The message in the remaining bytes of {@code in}. */
  static Message decode(ByteReader in) {
    int version = in.get();
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "message of version " + version + ", but this member supports " + VERSION);
    }
    Kind kind = Kind.of(in.get());
    Message message = fields(kind, in.getLong(), in.getLong(), in.getLong(), in);
    if (!in.isAtEnd()) {
      throw new IllegalArgumentException("bytes after the end of a message: " + kind);
    }
    if (message.term() < 0) {
      throw new IllegalArgumentException("negative term " + message.term());
    }
    return message;
  }

  private static Message fields(Kind kind, long from, long to, long term, ByteReader in) {
    return switch (kind) {
      case PRE_VOTE -> new Message.PreVote(from, to, term, position(in));
      case PRE_VOTE_REPLY ->
          new Message.PreVoteReply(from, to, term, flag(in), in.getLong(), in.getLong());
      case VOTE -> new Message.Vote(from, to, term, position(in), flag(in));
      case VOTE_REPLY ->
          new Message.VoteReply(from, to, term, flag(in), in.getLong(), in.getLong());
      case APPEND ->
          new Message.Append(from, to, term, in.getLong(), in.getLong(), in.getLong(), entries(in));
      case APPEND_REPLY ->
          new Message.AppendReply(
              from, to, term, in.getLong(), flag(in), in.getLong(), in.getLong());
      case COMMIT -> new Message.Commit(from, to, term, in.getLong(), in.getLong());
      case HEARTBEAT -> new Message.Heartbeat(from, to, term, in.getLong(), in.getLong());
      case HEARTBEAT_REPLY -> new Message.HeartbeatReply(from, to, term, in.getLong());
      case INSTALL_SNAPSHOT -> new Message.InstallSnapshot(from, to, term, meta(in));
      case TIMEOUT_NOW -> new Message.TimeoutNow(from, to, term);
      case PROPOSE -> new Message.Propose(from, to, term, LogEntry.Kind.of(in.get()), payloads(in));
      case READ_INDEX -> {
        noTerm(term);
        yield new Message.ReadIndex(from, to, in.getLong());
      }
      case READ_INDEX_REPLY -> {
        noTerm(term);
        yield new Message.ReadIndexReply(from, to, in.getLong(), in.getLong());
      }
      case TRANSFER_LEADER -> {
        noTerm(term);
        yield new Message.TransferLeader(from, to, in.getLong());
      }
    };
  }

  private static void noTerm(long term) {
    if (term != 0) {
      throw new IllegalArgumentException("forwarded request with term " + term);
    }
  }

  private static LogPosition position(ByteReader in) {
    return new LogPosition(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  private static boolean flag(ByteReader in) {
    int value = in.get();
    if (value > 1) {
      throw new IllegalArgumentException("invalid boolean " + value);
    }
    return value == 1;
  }

  private static int length(ByteReader in) {
    int length = in.getInt();
    if (length < 0) {
      throw new IllegalArgumentException("negative length " + length);
    }
    return length;
  }

  private static List<LogEntry> entries(ByteReader in) {
    int count = length(in);
    List<LogEntry> entries = new ArrayList<>(Math.min(count, LIST_ROOM));
    for (int i = 0; i < count; i++) {
      long term = in.getLong();
      long index = in.getLong();
      LogEntry.Kind kind = LogEntry.Kind.of(in.get());
      entries.add(new LogEntry(term, index, kind, in.getRaw(length(in))));
    }
    return entries;
  }

  private static List<Bytes> payloads(ByteReader in) {
    int count = length(in);
    List<Bytes> payloads = new ArrayList<>(Math.min(count, LIST_ROOM));
    for (int i = 0; i < count; i++) {
      payloads.add(in.getRaw(length(in)));
    }
    return payloads;
  }

  private static SnapshotMeta meta(ByteReader in) {
    long index = in.getLong();
    long term = in.getLong();
    return new SnapshotMeta(
        index, term, new Membership(ids(in), ids(in), ids(in), ids(in), flag(in)));
  }

  private static SortedSet<Long> ids(ByteReader in) {
    int count = length(in);
    SortedSet<Long> ids = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      long id = in.getLong();
      if (!ids.add(id)) {
        throw new IllegalArgumentException("member " + Long.toHexString(id) + " twice in a set");
      }
    }
    return ids;
  }

  /** Writes the fields after the header. */
  private static void putFields(ByteBuffer out, Message message, Consumer<Bytes> payloads) {
    switch (message) {
      case Message.Append m -> {
        out.putLong(m.prevIndex()).putLong(m.prevTerm()).putLong(m.commit());
        putEntries(out, m.entries(), payloads);
      }
      case Message.AppendReply m ->
          out.putLong(m.index())
              .put(byteOf(m.success()))
              .putLong(m.hintIndex())
              .putLong(m.hintTerm());
      case Message.Commit m -> out.putLong(m.index()).putLong(m.entryTerm());
      case Message.Heartbeat m -> out.putLong(m.commit()).putLong(m.round());
      case Message.HeartbeatReply m -> out.putLong(m.round());
      case Message.Propose m -> {
        out.put((byte) m.entryKind().code()).putInt(m.payloads().size());
        m.payloads().forEach(payload -> putBytes(out, payload, payloads));
      }
      case Message.ReadIndex m -> out.putLong(m.context());
      case Message.ReadIndexReply m -> out.putLong(m.context()).putLong(m.index());
      case Message.PreVote m -> putPosition(out, m.log());
      case Message.PreVoteReply m ->
          out.put(byteOf(m.granted())).putLong(m.commit()).putLong(m.commitTerm());
      case Message.Vote m -> {
        putPosition(out, m.log());
        out.put(byteOf(m.transfer()));
      }
      case Message.VoteReply m ->
          out.put(byteOf(m.granted())).putLong(m.commit()).putLong(m.commitTerm());
      case Message.InstallSnapshot m -> putMeta(out, m.meta());
      case Message.TimeoutNow _ -> {}
      case Message.TransferLeader m -> out.putLong(m.target());
    }
  }

  private static byte byteOf(boolean flag) {
    return (byte) (flag ? 1 : 0);
  }

  private static void putBytes(ByteBuffer out, Bytes bytes, Consumer<Bytes> payloads) {
    out.putInt(bytes.size());
    payloads.accept(bytes);
  }

  private static void putPosition(ByteBuffer out, LogPosition log) {
    out.putLong(log.lastIndex()).putLong(log.lastTerm());
    out.putLong(log.commit()).putLong(log.commitTerm());
  }

  private static void putEntries(ByteBuffer out, List<LogEntry> entries, Consumer<Bytes> payloads) {
    out.putInt(entries.size());
    for (LogEntry entry : entries) {
      out.putLong(entry.term()).putLong(entry.index()).put((byte) entry.kind().code());
      putBytes(out, entry.data(), payloads);
    }
  }

  private static void putMeta(ByteBuffer out, SnapshotMeta meta) {
    Membership members = meta.membership();
    out.putLong(meta.index()).putLong(meta.term());
    putIds(out, members.voters());
    putIds(out, members.outgoing());
    putIds(out, members.learners());
    putIds(out, members.learnersNext());
    out.put(byteOf(members.autoLeave()));
  }

  private static void putIds(ByteBuffer out, SortedSet<Long> ids) {
    out.putInt(ids.size());
    ids.forEach(out::putLong);
  }
}
