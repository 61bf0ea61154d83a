package io.quorate.server.api.watch;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.watch.Delivery;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.node.MemberFacts;
import io.quorate.node.ReadAccess;
import io.quorate.node.store.CompactionHold;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the events of one watch in a revision that is too large for memory. It reads a part from
 * the store when the connection has taken the previous one, and has the stream to itself meanwhile.
 *
 * <p>If the watch permits fragments, each part is one. Otherwise all events of a revision belong
 * into one message: a first pass computes its size, and the second one sends it part by part. The
 * steps run one after the other, on the reader pool.
 *
 * <p>Events never leave the view that has read them. A part is encoded there if the heap account
 * has room for it. Otherwise the sender waits for that room, and reads the part again.
 */
final class StoredEventsSender {
  private static final int PART_BYTES_MAX = 256 * 1024;

  private static final Duration ROOM_POLL = Duration.ofMillis(20);

  /** After this wait for room, the stream ends, and its client resumes the watches. */
  private static final Duration ROOM_WAIT_MAX = Duration.ofMinutes(1);

  /**
   * What the senders of one stream work with.
   *
   * @param fragmentBytesMax the size that a fragment of several events stays below
   * @param holder the client, as a holder of the heap
   * @param timer runs a short task after a delay
   */
  record Settings(
      ReadAccess access,
      MemberFacts facts,
      long fragmentBytesMax,
      HeapHolder holder,
      BiConsumer<Duration, Runnable> timer) {}

  /**
   * What is left of a part after its view.
   *
   * @param bytes its encoded size
   * @param encoded null if it was only measured, or has found no room
   */
  private record Part(long bytes, @Nullable FramedMessage encoded, @Nullable Revision next) {}

  private final Settings settings;
  private final Delivery.Stored stored;
  private final ResponseStream out;
  private final Consumer<@Nullable Delivery> onEnd;
  private final long revision;
  private final CompactionHold.Hold hold;
  private final HeapClaim room;
  private boolean withPrevious;
  // What is missing of a message that has begun, in bytes.
  private long unsentBytes;

  /**
   * Starts to send.
   *
   * @param onEnd is told null when all is sent, or the response that must end the watch instead; it
   *     is not called if the stream closes
   */
  static StoredEventsSender start(
      Settings settings,
      Delivery.Stored stored,
      ResponseStream out,
      Consumer<@Nullable Delivery> onEnd) {
    StoredEventsSender sender = new StoredEventsSender(settings, stored, out, onEnd);
    sender.whenWritable(sender::begin);
    return sender;
  }

  private StoredEventsSender(
      Settings settings,
      Delivery.Stored stored,
      ResponseStream out,
      Consumer<@Nullable Delivery> onEnd) {
    this.settings = settings;
    this.stored = stored;
    this.out = out;
    this.onEnd = onEnd;
    this.revision = stored.span().revision();
    this.hold = settings.access().holds().take(revision - 1);
    this.room = settings.holder().claim(HeapUse.RESPONSES);
  }

  /** Lets compaction go on; for a stream that was closed. Any thread. */
  void release() {
    hold.close();
    room.close();
  }

  private void whenWritable(Runnable step) {
    out.onWritable(0, () -> settings.access().readerPool().execute(() -> run(step)));
    if (out.isClosed()) {
      release();
    }
  }

  private void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException failure) {
      // A message may have begun, so nothing else can follow. The client resumes its watches.
      release();
      out.close(
          EtcdError.Code.UNAVAILABLE,
          "etcdserver: the events of revision "
              + revision
              + " cannot be read: "
              + failure.getMessage());
      if (!(failure instanceof EtcdException)) {
        throw failure;
      }
    }
  }

  private void begin() {
    ReadAccess access = settings.access();
    long compacted = access.holds().compactedFor(revision, access.store().compacted());
    if (revision < compacted) {
      end(new Delivery.Compacted(stored.watchId(), compacted));
      return;
    }
    withPrevious = stored.options().prevKv() && revision > compacted;
    Part first = stored.options().fragment() ? null : measure(stored.first());
    if (first == null || first.next() == null) {
      send(stored.first());
      return;
    }
    byte[] head = WatchEncoder.head(settings.facts(), stored.watchId(), stored.revision(), false);
    unsentBytes = sizeFrom(first);
    if (head.length + unsentBytes > FramedMessage.MESSAGE_BYTES_MAX) {
      end(new Delivery.Aborted(stored.watchId(), revision, tooLarge()));
      return;
    }
    out.offer(FramedMessage.firstPart((int) (head.length + unsentBytes), head));
    whenWritable(() -> send(stored.first()));
  }

  private String tooLarge() {
    return "etcdserver: the events of revision %d exceed the %d bytes of one response: "
            .formatted(revision, FramedMessage.MESSAGE_BYTES_MAX)
        + "watch with fragment, or without prev_kv";
  }

  /** The encoded size of the events from {@code first} on, as far as a message could hold them. */
  private long sizeFrom(Part first) {
    long bytes = first.bytes();
    Revision next = first.next();
    while (next != null && bytes <= FramedMessage.MESSAGE_BYTES_MAX && !out.isClosed()) {
      Part part = measure(next);
      bytes += part.bytes();
      next = part.next();
    }
    return bytes;
  }

  private Part measure(Revision from) {
    return read(from, part -> new Part(WatchEncoder.size(part.events()), null, part.next()));
  }

  /** Sends the part at {@code from}, and goes on with the next one. */
  private void send(Revision from) {
    Part part = read(from, this::encodeIfRoom);
    FramedMessage encoded = part.encoded();
    Revision next = part.next();
    if (encoded == null) {
      awaitRoom(from, part.bytes(), Duration.ZERO);
      return;
    }
    if (unsentBytes > 0) {
      unsentBytes -= part.bytes();
      Check.that(
          next == null ? unsentBytes == 0 : unsentBytes > 0, "events differ from the first pass");
    }
    encoded.offerReserved(out, settings.holder(), room);
    if (next == null) {
      end(null);
    } else {
      whenWritable(() -> send(next));
    }
  }

  /**
   * Continues the message that has begun. Without one, {@code part} is a message of its own: a
   * fragment, unless it is the last one.
   */
  private Part encodeIfRoom(EventReader.Part part) {
    List<Event> events = part.events();
    long bytes = WatchEncoder.size(events);
    if (!reserve(bytes)) {
      return new Part(bytes, null, part.next());
    }
    if (unsentBytes > 0 || events.isEmpty()) {
      return new Part(bytes, WatchEncoder.fields(events), part.next());
    }
    byte[] head =
        WatchEncoder.head(
            settings.facts(), stored.watchId(), stored.revision(), part.next() != null);
    return new Part(bytes, WatchEncoder.message(head, events), part.next());
  }

  private boolean reserve(long bytes) {
    return room.tryAdd(Heap.sizeOf(bytes) - room.bytes());
  }

  private void awaitRoom(Revision from, long bytes, Duration waited) {
    if (out.isClosed()) {
      release();
    } else if (reserve(bytes)) {
      whenWritable(() -> send(from));
    } else if (waited.compareTo(ROOM_WAIT_MAX) < 0) {
      settings.timer().accept(ROOM_POLL, () -> awaitRoom(from, bytes, waited.plus(ROOM_POLL)));
    } else {
      room.countRefusal();
      release();
      out.close(EtcdError.TIMEOUT);
    }
  }

  private Part read(Revision from, Function<EventReader.Part, Part> inView) {
    long bytesMax = Math.min(PART_BYTES_MAX, settings.fragmentBytesMax());
    return settings
        .access()
        .store()
        .read(view -> {
          if (hold.isBroken() && view.compacted() >= revision) {
            throw EtcdError.COMPACTED.exception();
          }
          return view.revision() < revision
              ? null
              : inView.apply(stored.read(view, from, withPrevious, bytesMax));
        });
  }

  private void end(@Nullable Delivery last) {
    // In this order, a watch that waits for its turn takes its hold before this one ends.
    onEnd.accept(last);
    release();
  }
}
