package io.quorate.server.api.kv;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.value.Value;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.node.ReadAccess;
import io.quorate.node.config.MemoryLimits;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The responses of a RangeStream call: disjoint chunks in key order, all at the revision of the
 * first one. A sort target without an order sorts within each chunk. A chunk is read when the
 * stream requests it, so a slow client holds neither memory nor pages of the store. If the revision
 * is compacted in the meantime, the stream fails with etcd's "compacted" error.
 */
final class RangeChunks {
  /**
   * The number of pairs in the first chunk. It is doubled or halved for the next chunk, depending
   * on the size.
   */
  private static final int CHUNK_PAIRS_FIRST = 10;

  /** A chunk exists as a message, and once more while the handler encodes that. */
  private static final int CHUNK_COPIES = 2;

  private final ReadAccess access;
  private final PageCounts pageCounts;
  private final KvResponses responses;
  private final KeyRange keys;
  private final long chunkBytesTarget;

  // Used by the stream.
  private KvOp.@Nullable Range remaining;
  private long chunkPairs = CHUNK_PAIRS_FIRST;
  private long pairsLeft;
  private long sent;
  private long headerRevision;
  private long readRevision;
  private long knownCount = PageCounts.UNKNOWN;

  RangeChunks(
      ReadAccess access,
      PageCounts pageCounts,
      KvResponses responses,
      KvOp.Range range,
      long chunkBytesTarget) {
    this.access = access;
    this.pageCounts = pageCounts;
    this.responses = responses;
    this.keys = range.keys();
    this.remaining = range;
    this.pairsLeft = range.limit() <= 0 ? Long.MAX_VALUE : range.limit();
    this.chunkBytesTarget = Math.min(chunkBytesTarget, MemoryLimits.CHUNK_BYTES / 2);
  }

  /** Returns {@code range} if it can be streamed. */
  static KvOp.Range checked(KvOp.Range range) {
    KvOp.Sort sort = range.sort();
    if (sort.order() != KvOp.SortOrder.NONE
        && (sort.target() != KvOp.SortTarget.KEY || sort.order() != KvOp.SortOrder.ASCEND)) {
      throw new EtcdException(
          EtcdError.Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
    }
    if (range.bounds().any()) {
      throw new EtcdException(
          EtcdError.Code.UNIMPLEMENTED, "RangeStream does not support revision filters");
    }
    return range;
  }

  /** The chunks. The source reads the store, so it needs a dispatcher that may block. */
  Source<RangeStreamResponse, NotUsed> source(boolean serializable, Call call) {
    RequestContext context = call.context();
    HeapClaim copies = context.holder().claim(HeapUse.RESPONSES);
    call.onEncoded(() -> copies.set(0));
    call.onDone(copies::close);
    access.metrics().rangeRead();
    Source<RangeStreamResponse, NotUsed> chunks =
        Source.unfold(
            NotUsed.notUsed(),
            unused ->
                Optional.ofNullable(remaining)
                    .map(range -> guardedNext(range, copies, context))
                    .map(chunk -> RangeStreamResponse.newBuilder().setRangeResponse(chunk).build())
                    .map(chunk -> Pair.create(unused, chunk)));
    // The other ways to join two sources read a chunk ahead.
    return serializable
        ? chunks
        : Source.completionStage(access.requests().readIndex())
            .<RangeStreamResponse>mapConcat(confirmed -> List.of())
            .concatLazy(chunks);
  }

  /** Pekko Streams would end the process on some errors. */
  private RangeResponse guardedNext(KvOp.Range range, HeapClaim copies, RequestContext context) {
    try {
      return next(range, copies);
    } catch (Error error) {
      throw context.failed(error, false);
    }
  }

  /** Reads a chunk. The last one also has the header, {@code more} and the count. */
  private RangeResponse next(KvOp.Range range, HeapClaim copies) {
    remaining = null;
    if (range.countOnly()) {
      KvOpResult.Range counted = access.read(view -> RangeReader.execute(view, range));
      return responses.range(
          new KvOpResult.Range(counted.revision(), List.of(), false, counted.count()));
    }
    long limit = Math.min(chunkPairs, pairsLeft);
    RangeReader.Chunk chunk = access.read(view -> inflated(read(view, range, limit), copies));
    List<MvccKeyValue> kvs = chunk.kvs();
    sent += kvs.size();
    pairsLeft -= kvs.size();
    Bytes nextKey = pairsLeft == 0 ? null : chunk.nextKey();
    if (nextKey == null) {
      long count = knownCount == PageCounts.UNKNOWN ? sent + chunk.restCount() : knownCount;
      if (chunk.more() && range.isByKey()) {
        pageCounts.put(keys.above(kvs.get(kvs.size() - 1).key()), readRevision, count - sent);
      }
      return responses.range(new KvOpResult.Range(headerRevision, kvs, chunk.more(), count));
    }
    remaining =
        new KvOp.Range(
            new KeyRange(nextKey, range.keys().to()),
            0,
            readRevision,
            range.sort(),
            range.keysOnly(),
            false,
            range.bounds());
    RangeResponse message = KvResponses.pairs(kvs).build();
    if (kvs.size() < limit) {
      chunkPairs = kvs.size();
    } else if (message.getSerializedSize() < chunkBytesTarget / 2) {
      chunkPairs = limit * 2;
    } else if (message.getSerializedSize() > chunkBytesTarget * 2) {
      chunkPairs = Math.max(1, limit / 2);
    }
    return message;
  }

  /** Decompresses the values in the view, which has room for their stored form. */
  private static RangeReader.Chunk inflated(RangeReader.Chunk chunk, HeapClaim copies) {
    copies.reserve(CHUNK_COPIES * chunk.kvs().stream().mapToLong(MvccKeyValue::heapBytes).sum());
    List<MvccKeyValue> plain =
        chunk.kvs().stream().map(kv -> kv.with(Value.of(kv.value().bytes()))).toList();
    return new RangeReader.Chunk(chunk.revision(), plain, chunk.nextKey(), chunk.restCount());
  }

  private RangeReader.Chunk read(StoreView view, KvOp.Range range, long limit) {
    if (sent == 0) {
      headerRevision = view.revision();
      readRevision = range.revision() > 0 ? range.revision() : headerRevision;
      knownCount = pageCounts.get(keys, readRevision);
    }
    boolean counts = knownCount == PageCounts.UNKNOWN;
    return RangeReader.chunk(view, range, limit, pairsLeft, MemoryLimits.CHUNK_BYTES, counts);
  }
}
