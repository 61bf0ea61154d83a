package io.quorate.server.api.watch;

import com.google.protobuf.CodedOutputStream;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.watch.Delivery;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.node.MemberFacts;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.common.KeyValueCodec;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A hand-written encoder for the events of watches. It encodes an event once for all watches, and a
 * list of events once for all watches that share it. It writes small responses of one delivery into
 * one array, each with its gRPC prefix. The field numbers are those of {@code watch.proto} and
 * {@code mvcc.proto}.
 *
 * <p>Not thread-safe: only the thread that owns the hub may use an instance.
 */
final class WatchEncoder {
  /** The size of the cache of encoded events, in bytes, without the current list. */
  private static final int CACHED_BYTES_MAX = 1 << 20;

  /**
   * Responses with events of at least this size share them in memory, rather than copy them for
   * each watch.
   */
  private static final int SHARED_BYTES_MIN = FramedMessage.SHARED_BYTES_MIN;

  private static final int VARINT = 0;
  private static final int DELIMITED = 2;
  private static final int EVENTS = 11;
  private static final byte[] NONE = {};
  private static final byte[] FRAGMENT = {7 << 3 | VARINT, 1};

  /** The events of a delivery as fields of responses: one part for each fragment. */
  private record EncodedList(
      List<Event> events, boolean prevKv, boolean fragment, List<FramedMessage> parts) {}

  private final MemberFacts facts;
  private final int requestBytesMax;
  // Events have identity semantics.
  private final Map<Event, byte[]> cachedEvents = new HashMap<>();
  private final Map<Event, byte[]> cachedEventsWithPrevious = new HashMap<>();
  private long cachedBytes;

  private @Nullable EncodedList lastList;

  private byte[] header = NONE;
  private long headerRevision = -1;
  private long headerTerm = -1;

  /**
   * An encoder for the responses of one member.
   *
   * @param requestBytesMax responses of at least this size are fragmented if the client permits it
   */
  WatchEncoder(MemberFacts facts, int requestBytesMax) {
    this.facts = facts;
    this.requestBytesMax = requestBytesMax;
  }

  /** Passes all responses of {@code delivery} to {@code out}, in order. */
  void encode(Delivery.Events delivery, Consumer<FramedMessage> out) {
    byte[] head = header(delivery.revision());
    List<FramedMessage> parts = parts(delivery, head.length);
    if (parts.size() == 1 && parts.get(0).length() < SHARED_BYTES_MIN) {
      out.accept(concatenated(delivery, head, parts.get(0).unsafeArray()));
      return;
    }
    // Each watch gets its own heads. The events are shared by all watches of all streams.
    for (int i = 0; i < delivery.count(); i++) {
      for (int part = 0; part < parts.size(); part++) {
        byte[] flag = part < parts.size() - 1 ? FRAGMENT : NONE;
        out.accept(firstPart(head, delivery.watchIds()[i], flag, parts.get(part).length()));
        out.accept(parts.get(part));
      }
    }
  }

  /** Writes small responses one after the other into one array. */
  private static FramedMessage concatenated(Delivery.Events delivery, byte[] head, byte[] events) {
    long[] ids = delivery.watchIds();
    long total = 0;
    for (int i = 0; i < delivery.count(); i++) {
      total += FramedMessage.PREFIX_BYTES + head.length + idSize(ids[i]) + events.length;
    }
    ResponseBuffer buffer = new ResponseBuffer(total);
    for (int i = 0; i < delivery.count(); i++) {
      buffer.begin(head.length + idSize(ids[i]) + events.length);
      buffer.put(head);
      buffer.putId(ids[i]);
      buffer.put(events);
    }
    return buffer.framed();
  }

  private static FramedMessage firstPart(byte[] head, long id, byte[] flag, int eventsBytes) {
    int bytes = head.length + idSize(id) + flag.length;
    ResponseBuffer buffer = new ResponseBuffer(FramedMessage.PREFIX_BYTES + bytes);
    buffer.begin(bytes + eventsBytes);
    buffer.put(head);
    buffer.putId(id);
    buffer.put(flag);
    return buffer.framed();
  }

  private static int idSize(long id) {
    return id == 0 ? 0 : CodedOutputStream.computeInt64Size(2, id);
  }

  private byte[] header(long revision) {
    long term = facts.term();
    if (revision != headerRevision || term != headerTerm) {
      header = ResponseHeaderCodec.field(facts, revision, term);
      headerRevision = revision;
      headerTerm = term;
    }
    return header;
  }

  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  private List<FramedMessage> parts(Delivery.Events delivery, int headBytes) {
    EncodedList list = lastList;
    if (list == null
        || list.events != delivery.events()
        || list.prevKv != delivery.prevKv()
        || list.fragment != delivery.fragment()) {
      long bytesMax =
          delivery.fragment()
              ? requestBytesMax - headBytes - idSize(Long.MAX_VALUE) - FRAGMENT.length
              : Long.MAX_VALUE;
      List<FramedMessage> parts = split(delivery.events(), delivery.prevKv(), bytesMax);
      list = new EncodedList(delivery.events(), delivery.prevKv(), delivery.fragment(), parts);
      lastList = list;
    }
    return list.parts;
  }

  /**
   * As in etcd, a fragment has at least one event, and more as long as it stays below the limit.
   */
  private List<FramedMessage> split(List<Event> events, boolean previous, long bytesMax) {
    List<FramedMessage> parts = new ArrayList<>(1);
    int from = 0;
    long bytes = 0;
    for (int to = 0; to < events.size(); to++) {
      Event event = events.get(to);
      int more = size(event, previous ? event.prevKv() : null);
      if (to > from && bytes + more >= bytesMax) {
        parts.add(joined(events.subList(from, to), previous, bytes));
        from = to;
        bytes = 0;
      }
      bytes += more;
    }
    parts.add(joined(events.subList(from, events.size()), previous, bytes));
    return parts;
  }

  private FramedMessage joined(List<Event> events, boolean previous, long bytes) {
    if (events.size() == 1) {
      return FramedMessage.raw(event(events.get(0), previous));
    }
    ResponseBuffer buffer = new ResponseBuffer(bytes);
    events.forEach(event -> buffer.put(event(event, previous)));
    return buffer.framed();
  }

  /** An event as a field of a response, with its tag and length. */
  private byte[] event(Event event, boolean previous) {
    boolean withPrevious = previous && event.prevKv() != null;
    Map<Event, byte[]> cache = withPrevious ? cachedEventsWithPrevious : cachedEvents;
    byte[] bytes = cache.get(event);
    if (bytes == null) {
      bytes = encode(event, withPrevious);
      // The cache keeps the event, with a previous value that may not be encoded.
      long keptBytes = Math.max(bytes.length, event.heapBytes());
      cachedBytes += keptBytes;
      if (cachedBytes > CACHED_BYTES_MAX) {
        cachedEvents.clear();
        cachedEventsWithPrevious.clear();
        cachedBytes = keptBytes;
      }
      cache.put(event, bytes);
    }
    return bytes;
  }

  /** The fields of a response that precede its events. Any thread. */
  static byte[] head(MemberFacts facts, long watchId, long revision, boolean fragment) {
    return WatchResponse.newBuilder()
        .setHeader(ResponseHeaderCodec.message(facts, revision))
        .setWatchId(watchId)
        .setFragment(fragment)
        .build()
        .toByteArray();
  }

  /** A response of {@code head} and {@code events}, with their previous pairs. Any thread. */
  static FramedMessage message(byte[] head, List<Event> events) {
    int size = Math.toIntExact(head.length + size(events));
    ResponseBuffer buffer = new ResponseBuffer((long) FramedMessage.PREFIX_BYTES + size);
    buffer.begin(size);
    buffer.put(head);
    events.forEach(event -> buffer.put(event, event.prevKv()));
    return buffer.framed();
  }

  /** {@code events} as fields of a response, with their previous pairs. Any thread. */
  static FramedMessage fields(List<Event> events) {
    ResponseBuffer buffer = new ResponseBuffer(size(events));
    events.forEach(event -> buffer.put(event, event.prevKv()));
    return buffer.framed();
  }

  /** The size of {@link #fields}, in bytes. */
  static long size(List<Event> events) {
    return events.stream().mapToLong(event -> size(event, event.prevKv())).sum();
  }

  private static int size(Event event, @Nullable MvccKeyValue prevKv) {
    return KeyValueCodec.delimitedSize(EVENTS, bodySize(event, prevKv));
  }

  private static int bodySize(Event event, @Nullable MvccKeyValue prevKv) {
    return (event.isDelete() ? 2 : 0)
        + KeyValueCodec.size(2, event.kv())
        + (prevKv == null ? 0 : KeyValueCodec.size(3, prevKv));
  }

  private static byte[] encode(Event event, boolean previous) {
    MvccKeyValue prevKv = previous ? event.prevKv() : null;
    ResponseBuffer buffer = new ResponseBuffer(size(event, prevKv));
    buffer.put(event, prevKv);
    return buffer.array;
  }

  /** An array that several responses are written to. */
  private static final class ResponseBuffer {
    private final byte[] array;
    private int at;

    ResponseBuffer(long bytesMax) {
      if (bytesMax > FramedMessage.MESSAGE_BYTES_MAX) {
        throw FramedMessage.tooLarge(bytesMax);
      }
      array = new byte[(int) bytesMax];
    }

    void begin(int size) {
      array[at] = 0;
      array[at + 1] = (byte) (size >>> 24);
      array[at + 2] = (byte) (size >>> 16);
      array[at + 3] = (byte) (size >>> 8);
      array[at + 4] = (byte) size;
      at += FramedMessage.PREFIX_BYTES;
    }

    void put(byte[] bytes) {
      System.arraycopy(bytes, 0, array, at, bytes.length);
      at += bytes.length;
    }

    /** Writes an event as a field of a response. */
    void put(Event event, @Nullable MvccKeyValue prevKv) {
      int size = size(event, prevKv);
      CodedOutputStream out = CodedOutputStream.newInstance(array, at, size);
      try {
        out.writeTag(EVENTS, DELIMITED);
        out.writeUInt32NoTag(bodySize(event, prevKv));
        if (event.isDelete()) {
          out.writeEnum(1, 1);
        }
        KeyValueCodec.write(out, 2, event.kv());
        if (prevKv != null) {
          KeyValueCodec.write(out, 3, prevKv);
        }
        out.checkNoSpaceLeft();
      } catch (IOException e) {
        throw new IllegalStateException("event does not fit its computed size", e);
      }
      at += size;
    }

    /** Writes the watch id; protobuf omits 0. */
    void putId(long id) {
      if (id == 0) {
        return;
      }
      array[at++] = 2 << 3 | VARINT;
      long rest = id;
      while ((rest & ~0x7fL) != 0) {
        array[at++] = (byte) ((rest & 0x7f) | 0x80);
        rest >>>= 7;
      }
      array[at++] = (byte) rest;
    }

    FramedMessage framed() {
      return FramedMessage.raw(at == array.length ? array : Arrays.copyOf(array, at));
    }
  }
}
