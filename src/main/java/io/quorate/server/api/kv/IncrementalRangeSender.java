package io.quorate.server.api.kv;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A sender of one response with many pairs, in parts; the size of the response is known. It reads
 * the pairs of a part when the previous part has been taken. So a response that the client does not
 * read holds three parts, whatever its size: one that is almost sent, one in the connection and one
 * in the queue. The steps run one after the other, each on the executor.
 */
final class IncrementalRangeSender {
  /** The size of a part with small pairs: what the connection sends at a time. */
  static final int PART_BYTES = 64 * 1024;

  /**
   * The size of a part if the response has large pairs. A pair of several parts is read again for
   * each of them.
   */
  static final int LARGE_PART_BYTES = 256 * 1024;

  /** How many parts the connection and the queue hold at most. */
  private static final int PARTS_HELD_MAX = 3;

  /** The source of the pairs. */
  interface PairSource {
    /**
     * Visits pairs until the visitor has enough.
     *
     * @param last the key of the last pair that was sent; null before the first one
     * @param sentPairs the number of pairs that were sent
     */
    void visit(@Nullable Bytes last, long sentPairs, RangeReader.Visitor visitor);
  }

  /**
   * The size of a response.
   *
   * @param revision the revision in the header
   * @param pairs the number of pairs in the response
   * @param pairsBytes the encoded size of all these pairs
   * @param pairBytesMax the encoded size of the largest pair
   * @param more whether the limit of the request cut pairs off
   * @param count the number of pairs in the range
   */
  record Size(
      long revision, long pairs, long pairsBytes, int pairBytesMax, boolean more, long count) {
    int partBytes() {
      return pairBytesMax > PART_BYTES ? LARGE_PART_BYTES : PART_BYTES;
    }

    /** The memory that sending the response takes, in bytes. */
    long heldBytes() {
      return (long) PARTS_HELD_MAX * partBytes();
    }
  }

  private final ResponseStream out;
  private final PairsLayout<?> layout;
  private final Size size;
  private final PairSource source;
  private final Executor executor;
  private final Runnable onSourceDone;
  private @Nullable Bytes last;
  private long sentPairs;
  private long sentPairsBytes;
  // The bytes that were sent of the next pair.
  private int pairBytesSent;

  private IncrementalRangeSender(
      ResponseStream out,
      PairsLayout<?> layout,
      Size size,
      PairSource source,
      Executor executor,
      Runnable onSourceDone) {
    this.out = out;
    this.size = size;
    this.source = source;
    this.executor = executor;
    this.layout = layout;
    this.onSourceDone = onSourceDone;
  }

  /**
   * Starts to send, on this thread.
   *
   * @param begin the prefix and the header
   * @param onSourceDone runs when the source is no longer needed, unless the stream is closed
   *     before that
   */
  static void send(
      ResponseStream out,
      FramedMessage begin,
      PairsLayout<?> layout,
      Size size,
      PairSource source,
      Executor executor,
      Runnable onSourceDone) {
    out.offer(begin);
    new IncrementalRangeSender(out, layout, size, source, executor, onSourceDone).step();
  }

  private void step() {
    if (out.isClosed()) {
      return;
    }
    try {
      out.offer(FramedMessage.raw(nextPart()));
      if (sentPairs < size.pairs()) {
        out.onWritable(0, () -> executor.execute(this::step));
        return;
      }
      onSourceDone.run();
      out.offer(FramedMessage.raw(layout.end(size)));
      out.close();
    } catch (EtcdException refusal) {
      onSourceDone.run();
      out.close(layout.refusal(refusal));
    } catch (RuntimeException failure) {
      onSourceDone.run();
      out.close(EtcdError.Code.INTERNAL, "etcdserver: " + failure);
      throw failure;
    }
  }

  private byte[] nextPart() {
    Batch batch = new Batch();
    source.visit(last, sentPairs, batch);
    Check.that(
        !batch.pairs.isEmpty(), "%d pairs, but the first pass counted %d", sentPairs, size.pairs());
    // The length of the message is already sent. No part may complete it with other pairs.
    long total = sentPairsBytes + batch.bytes;
    boolean isLast = sentPairs + batch.pairs.size() == size.pairs();
    Check.that(
        isLast ? total == size.pairsBytes() : total < size.pairsBytes(),
        "pairs of %d bytes, but the first pass counted %d",
        total,
        size.pairsBytes());
    byte[] part = batch.piece != null ? batch.piece : layout.pairs(batch.pairs, batch.bytes);
    pairBytesSent += part.length;
    if (pairBytesSent < batch.bytes) {
      return part;
    }
    pairBytesSent = 0;
    sentPairs += batch.pairs.size();
    sentPairsBytes += batch.bytes;
    last = batch.pairs.get(batch.pairs.size() - 1).key();
    return part;
  }

  /** Collects the pairs of one part, and at least one pair. */
  private final class Batch implements RangeReader.Visitor {
    private final List<MvccKeyValue> pairs = new ArrayList<>();
    private int bytes;
    // The next piece of a pair that takes several parts.
    private byte @Nullable [] piece;

    @Override
    public boolean visit(MvccKeyValue kv) {
      int more = KvResponses.pairSize(kv);
      if (!pairs.isEmpty() && bytes + more > size.partBytes()) {
        return false;
      }
      if (more > size.partBytes()) {
        // Only during the visit is there room for the whole pair.
        int end = Math.min(more, pairBytesSent + size.partBytes());
        piece = Arrays.copyOfRange(layout.pairs(List.of(kv), more), pairBytesSent, end);
      }
      pairs.add(piece == null ? kv : kv.withoutValue());
      bytes += more;
      // A pair that does not fit is read again for the next part, and it may resemble this one.
      return bytes + more <= size.partBytes() && sentPairs + pairs.size() < size.pairs();
    }
  }
}
