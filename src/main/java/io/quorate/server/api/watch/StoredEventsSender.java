package io.quorate.server.api.watch;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.watch.Delivery;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.node.MemberFacts;
import io.quorate.node.ReadAccess;
import io.quorate.node.store.CompactionHold;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the events of one watch in a revision that is too large for memory. It reads a part from
 * the store when the connection has taken the previous one, and has the stream to itself meanwhile.
 *
 * <p>If the watch permits fragments, each part is one. Otherwise all events of a revision belong
 * into one message: a first pass computes its size, and the second one sends it part by part. The
 * steps run one after the other, on the reader pool.
 */
final class StoredEventsSender {
  private static final int PART_BYTES_MAX = 256 * 1024;

  /**
   * What the senders of one stream work with.
   *
   * @param fragmentBytesMax the size that a fragment of several events stays below
   */
  record Settings(ReadAccess access, MemberFacts facts, long fragmentBytesMax) {}

  private final Settings settings;
  private final Delivery.Stored stored;
  private final ResponseStream out;
  private final Consumer<@Nullable Delivery> onEnd;
  private final long revision;
  private final CompactionHold.Hold hold;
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
  }

  /** Lets compaction go on; for a stream that was closed. Any thread. */
  void release() {
    hold.close();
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
    EventReader.Part first = read(stored.first());
    if (first.next() == null || stored.options().fragment()) {
      sendMessage(first);
      return;
    }
    byte[] head = WatchEncoder.head(settings.facts(), stored.watchId(), stored.revision(), false);
    unsentBytes = sizeFrom(first);
    if (head.length + unsentBytes > FramedMessage.MESSAGE_BYTES_MAX) {
      end(new Delivery.Aborted(stored.watchId(), revision, tooLarge()));
      return;
    }
    out.offer(FramedMessage.firstPart((int) (head.length + unsentBytes), head));
    whenWritable(() -> sendPart(stored.first()));
  }

  private String tooLarge() {
    return "etcdserver: the events of revision %d exceed the %d bytes of one response: "
            .formatted(revision, FramedMessage.MESSAGE_BYTES_MAX)
        + "watch with fragment, or without prev_kv";
  }

  /** The encoded size of the events from {@code first} on, as far as a message could hold them. */
  private long sizeFrom(EventReader.Part first) {
    long bytes = WatchEncoder.size(first.events());
    Revision next = first.next();
    while (next != null && bytes <= FramedMessage.MESSAGE_BYTES_MAX && !out.isClosed()) {
      EventReader.Part part = read(next);
      bytes += WatchEncoder.size(part.events());
      next = part.next();
    }
    return bytes;
  }

  /** Sends {@code part} as a message of its own: a fragment, unless it is the last one. */
  private void sendMessage(EventReader.Part part) {
    Revision next = part.next();
    if (!part.events().isEmpty()) {
      byte[] head =
          WatchEncoder.head(settings.facts(), stored.watchId(), stored.revision(), next != null);
      out.offer(WatchEncoder.message(head, part.events()));
    }
    if (next == null) {
      end(null);
    } else {
      whenWritable(() -> sendMessage(read(next)));
    }
  }

  /** Continues the message that has begun. */
  private void sendPart(Revision from) {
    EventReader.Part part = read(from);
    Revision next = part.next();
    byte[] events = WatchEncoder.encode(part.events());
    unsentBytes -= events.length;
    Check.that(
        next == null ? unsentBytes == 0 : unsentBytes > 0, "events differ from the first pass");
    out.offer(FramedMessage.raw(events));
    if (next == null) {
      end(null);
    } else {
      whenWritable(() -> sendPart(next));
    }
  }

  private EventReader.Part read(Revision from) {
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
              : stored.read(view, from, withPrevious, bytesMax);
        });
  }

  private void end(@Nullable Delivery last) {
    // In this order, a watch that waits for its turn takes its hold before this one ends.
    onEnd.accept(last);
    release();
  }
}
