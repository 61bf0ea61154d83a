package io.quorate.server.api.kv;

import com.google.protobuf.Message;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.StoreView;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.node.ReadAccess;
import io.quorate.node.store.CompactionHold;
import io.quorate.platform.heap.HeapClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A range over many keys, sorted by key in either direction. The first pass computes the size of
 * the response and collects the pairs of a small one, which is then sent as a whole. A large
 * response is never held on the heap: the first pass goes on with the sizes of the values alone,
 * and a second pass reads and verifies the pairs, at the same revision, while they are sent.
 *
 * <p>Both passes change to a new view of the store at intervals, since an open view pins pages.
 * From the first change on, a hold keeps compaction from removing rows of the revision.
 */
final class TwoPassRange<T extends Message> {
  /** A response with pairs up to this size is sent as a whole. */
  static final int WHOLE_BYTES_MAX = 512 * 1024;

  /** How many pairs the first pass reads in one view. */
  private static final int SLICE_PAIRS_MAX = 20_000;

  private static final long SLICE_BYTES_MAX = 16L << 20;

  /** Such small values are stored with their keys, so the first pass saves nothing on them. */
  private static final int SMALL_PAIR_BYTES_MAX = 512;

  /** How far the first pass has come. */
  private record Progress(@Nullable Bytes last, long pairs, long pairsBytes, long unvisited) {
    static final Progress NONE = new Progress(null, 0, 0, 0);
  }

  private final ReadAccess access;
  private final PageCounts pageCounts;
  private final PairsLayout<T> layout;
  private final HeapClaim reservation;
  private final KvOp.Range range;
  private final KvReply<T> reply;

  private long readRevision;
  private long headerRevision;
  private @Nullable List<MvccKeyValue> collected = new ArrayList<>();
  private long pairs;
  private long pairsBytes;
  private int pairBytesMax;
  private long unvisited;
  private long count;
  private boolean more;
  private @Nullable Bytes last;
  private Progress sliceStart = Progress.NONE;
  private long slicePairs;
  private long sliceBytes;
  private CompactionHold.@Nullable Hold hold;

  /**
   * A range that has not started.
   *
   * @param pageCounts knows the number of keys if the range is the next page of a list
   * @param reservation is closed when the response is sent
   */
  TwoPassRange(
      ReadAccess access,
      PageCounts pageCounts,
      HeapClaim reservation,
      KvOp.Range range,
      PairsLayout<T> layout,
      KvReply<T> reply) {
    this.access = access;
    this.pageCounts = pageCounts;
    this.layout = layout;
    this.reservation = reservation;
    this.range = range;
    this.reply = reply;
  }

  /**
   * Reads and responds, on a thread that may block.
   *
   * @throws io.quorate.base.EtcdException if the range is refused
   */
  void run() {
    boolean sending = false;
    try {
      while (!access.read(this::count)) {
        // Continues in the next view.
      }
      List<MvccKeyValue> whole = collected;
      if (whole != null) {
        sendWhole(whole);
      } else {
        sendParts();
      }
      sending = true;
    } finally {
      if (!sending) {
        release();
      }
    }
  }

  private void sendWhole(List<MvccKeyValue> whole) {
    reservation.reserve(Heap.sizeOf(pairsBytes));
    releaseHold();
    KvOpResult.Range result = new KvOpResult.Range(headerRevision, whole, more, count);
    layout.sendWhole(result, pairsBytes, reservation, reply);
  }

  private void sendParts() {
    IncrementalRangeSender.Size size =
        new IncrementalRangeSender.Size(
            headerRevision, pairs, pairsBytes, pairBytesMax, more, count);
    FramedMessage begin = layout.begin(size);
    reservation.reserve(size.heldBytes());
    ResponseStream out = reply.inParts(this::release);
    IncrementalRangeSender.send(
        out, begin, layout, size, this::visitPairs, access.readerPool(), this::releaseHold);
  }

  /** Releases the hold and the memory. */
  private void release() {
    releaseHold();
    reservation.close();
  }

  private void releaseHold() {
    CompactionHold.Hold held = hold;
    if (held != null) {
      held.close();
    }
  }

  // ---- first pass

  /**
   * Continues the first pass in a new view.
   *
   * @return whether the pass is complete
   */
  private boolean count(StoreView view) {
    if (hold == null) {
      sliceStart = Progress.NONE;
      RangeReader.check(view, range.revision());
      headerRevision = view.revision();
      readRevision = range.revision() > 0 ? range.revision() : headerRevision;
      count = pageCounts.get(range.keys(), readRevision);
    } else {
      checkHeld(view);
    }
    rewind();
    long wanted = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
    boolean counts = count == PageCounts.UNKNOWN;
    RangeReader.ScanEnd end =
        RangeReader.scan(view, rest(last), readRevision, wanted - pairs, counts, new Sizer());
    unvisited += end.unvisited();
    sliceStart = new Progress(last, pairs, pairsBytes, unvisited);
    if ((end.interrupted() || collected == null) && hold == null && !holdCompaction()) {
      return false;
    }
    if (end.interrupted()) {
      return false;
    }
    more = end.more();
    if (counts) {
      count = pairs + unvisited;
    }
    if (last != null && more && !range.bounds().any()) {
      pageCounts.put(rest(last).keys(), readRevision, count - pairs);
    }
    return true;
  }

  /** Takes the pairs of the first pass. */
  private final class Sizer implements RangeReader.Visitor {
    @Override
    public boolean visit(MvccKeyValue kv) {
      return add(kv, KvResponses.pairSize(kv));
    }

    @Override
    public boolean needsOnlySize() {
      return collected == null && pairBytesMax > SMALL_PAIR_BYTES_MAX;
    }

    @Override
    public boolean visitSized(SizedPair pair) {
      return add(pair.kv(), KvResponses.pairSize(pair));
    }
  }

  private boolean add(MvccKeyValue kv, int bytes) {
    last = kv.key();
    pairs++;
    pairsBytes += bytes;
    pairBytesMax = Math.max(pairBytesMax, bytes);
    slicePairs++;
    sliceBytes += bytes;
    List<MvccKeyValue> list = collected;
    if (list != null) {
      if (pairsBytes > WHOLE_BYTES_MAX) {
        collected = null;
      } else {
        list.add(kv);
      }
    }
    return slicePairs < SLICE_PAIRS_MAX && sliceBytes < SLICE_BYTES_MAX;
  }

  /**
   * Holds the rows of the revision.
   *
   * @return false if a compaction came before the hold; then the pass starts again
   */
  private boolean holdCompaction() {
    CompactionHold.Hold newHold = access.holds().take(readRevision);
    if (access.store().compacted() <= readRevision) {
      hold = newHold;
      return true;
    }
    newHold.close();
    return false;
  }

  /** Forgets what an unfinished slice has visited. */
  private void rewind() {
    last = sliceStart.last();
    pairs = sliceStart.pairs();
    pairsBytes = sliceStart.pairsBytes();
    unvisited = sliceStart.unvisited();
    slicePairs = 0;
    sliceBytes = 0;
    if (pairs == 0) {
      collected = new ArrayList<>();
      pairBytesMax = 0;
    } else if (collected != null) {
      collected.subList((int) pairs, collected.size()).clear();
    }
  }

  private void checkHeld(StoreView view) {
    CompactionHold.Hold held = hold;
    if (view.compacted() > readRevision && (held == null || held.isBroken())) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  // ---- second pass

  private void visitPairs(@Nullable Bytes sent, long pairsBefore, RangeReader.Visitor visitor) {
    // A read that starts again continues after the pairs that it has passed on.
    AtomicReference<@Nullable Bytes> passed = new AtomicReference<>(sent);
    RangeReader.Visitor noting =
        kv -> {
          passed.setPlain(kv.key());
          return visitor.visit(kv);
        };
    access.read(view -> {
      checkHeld(view);
      return RangeReader.scan(
          view, rest(passed.get()), readRevision, Long.MAX_VALUE, false, noting);
    });
  }

  /** The part of the range that follows the key {@code passed}; all of it if that is null. */
  private KvOp.Range rest(@Nullable Bytes passed) {
    return passed == null ? range : range.after(passed, readRevision);
  }
}
