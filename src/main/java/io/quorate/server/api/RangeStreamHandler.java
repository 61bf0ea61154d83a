package io.quorate.server.api;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.node.ReadAccess;
import io.quorate.node.commands.KvRequests;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.request.Completion;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.proto.etcd.RangeRequest;
import java.util.List;
import java.util.function.Function;

/**
 * The handler of a RangeStream call. It sends disjoint chunks in key order, all at the revision of
 * the first one. A sort target without an order sorts within each chunk. It reads a chunk when the
 * previous one is sent, so a slow client holds neither memory nor pages of the store. If the
 * revision is compacted in the meantime, the stream ends with etcd's "compacted" error.
 */
final class RangeStreamHandler implements StreamHandler {
  /**
   * The number of pairs in the first chunk. It is doubled or halved for the next chunk, depending
   * on the size.
   */
  private static final int CHUNK_PAIRS_FIRST = 10;

  private final Function<KvOp, Runnable> permissions;
  private final KvResponses responses;
  private final long chunkBytesTarget;
  private final ResponseStream out;
  private ReadAccess access;
  private KvOp.Range remaining = KvOp.Range.of(KeyRange.single(Bytes.EMPTY));
  private long chunkPairs = CHUNK_PAIRS_FIRST;
  private long pairsLeft = Long.MAX_VALUE;
  private long sent;
  private long headerRevision;

  /**
   * @param permissions gives the permission that a range needs
   */
  RangeStreamHandler(
      ReadAccess access,
      Function<KvOp, Runnable> permissions,
      KvResponses responses,
      long chunkBytesTarget,
      ResponseStream out) {
    this.access = access;
    this.permissions = permissions;
    this.responses = responses;
    this.chunkBytesTarget = Math.min(chunkBytesTarget, MemoryLimits.CHUNK_BYTES / 2);
    this.out = out;
  }

  @Override
  public void onMessage(byte[] message) throws Exception {
    RangeRequest request = RangeRequest.parseFrom(message);
    remaining = KvRequests.range(request);
    if (!isInKeyOrder(remaining)) {
      throw new EtcdException(
          EtcdError.Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
    }
    if (remaining.bounds().any()) {
      throw new EtcdException(
          EtcdError.Code.UNIMPLEMENTED, "RangeStream does not support revision filters");
    }
    access = access.subjectTo(permissions.apply(remaining));
    access.metrics().rangeRead();
    pairsLeft = remaining.limit() <= 0 ? Long.MAX_VALUE : remaining.limit();
    if (request.getSerializable()) {
      readNext();
      return;
    }
    access
        .requests()
        .readIndex(
            new Completion<ReadConfirmed>() {
              @Override
              public void done(ReadConfirmed confirmed) {
                readNext();
              }

              @Override
              public void failed(EtcdException error) {
                out.close(error.code(), error.text());
              }
            });
  }

  private static boolean isInKeyOrder(KvOp.Range range) {
    return range.sort().order() == KvOp.SortOrder.NONE
        || (range.sort().target() == KvOp.SortTarget.KEY
            && range.sort().order() == KvOp.SortOrder.ASCEND);
  }

  private void readNext() {
    if (!out.isClosed()) {
      access.readerPool().execute(this::readChunk);
    }
  }

  private void readChunk() {
    try {
      if (remaining.countOnly()) {
        KvOpResult.Range counted = access.read(view -> RangeReader.execute(view, remaining));
        out.offer(
            responses.rangeStreamChunk(
                new KvOpResult.Range(counted.revision(), List.of(), false, counted.count()), true));
        out.close();
        return;
      }
      sendChunk();
    } catch (EtcdException refusal) {
      out.close(refusal.code(), refusal.text());
    } catch (RuntimeException failure) {
      out.close(EtcdError.Code.INTERNAL, "etcdserver: " + failure);
      throw failure;
    }
  }

  private void sendChunk() {
    long limit = Math.min(chunkPairs, pairsLeft);
    RangeReader.Chunk chunk =
        access.read(
            view -> RangeReader.chunk(view, remaining, limit, pairsLeft, MemoryLimits.CHUNK_BYTES));
    if (headerRevision == 0) {
      headerRevision = chunk.revision();
    }
    List<MvccKeyValue> kvs = chunk.kvs();
    sent += kvs.size();
    pairsLeft -= kvs.size();
    Bytes nextKey = pairsLeft == 0 ? null : chunk.nextKey();
    FramedMessage message =
        responses.rangeStreamChunk(
            new KvOpResult.Range(headerRevision, kvs, chunk.more(), sent + chunk.restCount()),
            nextKey == null);
    if (!out.offer(message)) {
      return;
    }
    if (nextKey == null) {
      out.close();
      return;
    }
    remaining =
        new KvOp.Range(
            new KeyRange(nextKey, remaining.keys().to()),
            0,
            remaining.revision() > 0 ? remaining.revision() : headerRevision,
            remaining.sort(),
            remaining.keysOnly(),
            false,
            remaining.bounds());
    if (kvs.size() < limit) {
      chunkPairs = kvs.size();
    } else if (message.length() < chunkBytesTarget / 2) {
      chunkPairs = limit * 2;
    } else if (message.length() > chunkBytesTarget * 2) {
      chunkPairs = Math.max(1, limit / 2);
    }
    out.onWritable(0, this::readNext);
  }

  @Override
  public void onHalfClose() {
    // The call has only one request.
  }

  @Override
  public void onCancel() {
    // readNext checks whether the stream is closed.
  }
}
