package io.quorate.server.api.kv;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.TxnPlan;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.node.ReadAccess;
import io.quorate.node.request.Completion;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.platform.heap.CopyBudget;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.TxnResponse;
import java.util.List;
import java.util.function.Function;

/**
 * The read path of the KV service: it executes ranges and read-only transactions and sends their
 * responses, within the heap account.
 */
final class KvReader {
  private final ReadAccess access;
  private final PageCounts pageCounts;
  private final KvResponses responses;

  KvReader(ReadAccess access, PageCounts pageCounts, KvResponses responses) {
    this.access = access;
    this.pageCounts = pageCounts;
    this.responses = responses;
  }

  private interface Read {
    void run(HeapClaim reservation);
  }

  /** Responds to a range. */
  void range(KvOp.Range range, boolean serializable, KvReply<RangeResponse> reply) {
    access.metrics().rangeRead();
    boolean single = range.keys().isSingle();
    if (single || range.countOnly()) {
      // At an earlier revision even one key may take long, since it can have many later versions.
      boolean inPlace = single && range.revision() <= 0;
      read(
          serializable,
          inPlace,
          reply,
          reservation -> pointOrCount(range, inPlace, reservation, reply));
    } else if (range.isByKey()) {
      read(
          serializable,
          false,
          reply,
          reservation ->
              new TwoPassRange<>(
                      access, pageCounts, reservation, range, responses.rangeLayout(), reply)
                  .run());
    } else {
      read(serializable, false, reply, reservation -> materialized(range, reservation, reply));
    }
  }

  /** Responds to a deletion of {@code keys} at {@code revision}, with the previous pairs. */
  void deletedPairs(KeyRange keys, long revision, KvReply<DeleteRangeResponse> reply) {
    KvOp.Range before =
        new KvOp.Range(
            keys, 0, revision - 1, KvOp.Sort.NONE, false, false, KvOp.RevisionBounds.NONE);
    PairsLayout<DeleteRangeResponse> layout = responses.deletionLayout(revision);
    Read read =
        reservation -> {
          try {
            new TwoPassRange<>(access, pageCounts, reservation, before, layout, reply).run();
          } catch (EtcdException refusal) {
            throw layout.refusal(refusal);
          }
        };
    read(true, false, reply, read);
  }

  /** Responds to a read-only transaction. */
  void txn(KvOp.Txn txn, boolean serializable, KvReply<TxnResponse> reply) {
    read(serializable, false, reply, reservation -> txn(txn, reservation, reply));
  }

  private void read(boolean serializable, boolean inPlace, KvReply<?> reply, Read read) {
    Runnable task = () -> execute(reply, read);
    Runnable run = () -> (inPlace ? access.keyReads() : access.readerPool()).execute(task);
    if (serializable) {
      reply.enter(Stage.READING);
      run.run();
      return;
    }
    reply.enter(Stage.READ_INDEX);
    access
        .requests()
        .readIndex(
            new Completion<ReadConfirmed>() {
              @Override
              public void done(ReadConfirmed confirmed) {
                reply.enter(Stage.READING);
                run.run();
              }

              @Override
              public void failed(EtcdException error) {
                reply.fail(error);
              }
            }.guardedBy(reply.guard()));
  }

  private void execute(KvReply<?> reply, Read read) {
    if (reply.isDone()) {
      reply.fail(EtcdError.CANCELED.exception());
      return;
    }
    HeapClaim reservation = reply.claim();
    try {
      read.run(reservation);
    } catch (EtcdException refusal) {
      reservation.close();
      reply.fail(refusal);
    } catch (RuntimeException failure) {
      reservation.close();
      reply.guard().report(failure);
      reply.fail(new EtcdException(EtcdError.Code.INTERNAL, "etcdserver: " + failure));
    }
  }

  private void pointOrCount(
      KvOp.Range range, boolean inPlace, HeapClaim reservation, KvReply<RangeResponse> reply) {
    Function<StoreView, Runnable> read =
        view -> prepare(RangeReader.execute(view, range), reservation, reply);
    Runnable send = inPlace ? access.tryRead(read) : access.read(read);
    if (send == null) {
      reservation.close();
      Read retry = newReservation -> pointOrCount(range, false, newReservation, reply);
      access.readerPool().execute(() -> execute(reply, retry));
      return;
    }
    send.run();
  }

  /** Reserves and builds the response with at most one pair; returns what sends it. */
  private Runnable prepare(
      KvOpResult.Range result, HeapClaim reservation, KvReply<RangeResponse> reply) {
    int pairBytes = result.kvs().isEmpty() ? 0 : KvResponses.pairSize(result.kvs().getFirst());
    reservation.reserve(Heap.sizeOf(pairBytes + KvReply.OVERHEAD_BYTES));
    if (KvReply.isTracked(pairBytes)) {
      FramedMessage encoded = responses.encoded(result, pairBytes);
      return () -> reply.sendLarge(encoded, reservation);
    }
    RangeResponse message = responses.range(result);
    return () -> reply.send(message, reservation);
  }

  /**
   * Responds to a range that must be read completely before its first pair is known, because it is
   * not sorted by key.
   */
  private void materialized(KvOp.Range range, HeapClaim reservation, KvReply<RangeResponse> reply) {
    ResponseMeter meter = new ResponseMeter(reservation, 1);
    KvOpResult.Range result = access.read(view -> RangeReader.execute(view, range, meter.reset()));
    List<MvccKeyValue> kvs = result.kvs();
    long bytes = 0;
    int largest = 0;
    long heap = 0;
    for (MvccKeyValue kv : kvs) {
      int pair = KvResponses.pairSize(kv);
      bytes += pair;
      largest = Math.max(largest, pair);
      heap += kv.heapBytes();
    }
    if (bytes <= TwoPassRange.WHOLE_BYTES_MAX) {
      meter.shrinkTo(bytes);
      responses.rangeLayout().sendWhole(result, bytes, reservation, reply);
      return;
    }
    meter.shrinkTo(heap);
    IncrementalRangeSender.Size size =
        new IncrementalRangeSender.Size(
            result.revision(), kvs.size(), bytes, largest, result.more(), result.count());
    PairsLayout<RangeResponse> layout = responses.rangeLayout();
    FramedMessage begin = layout.begin(size);
    reservation.reserve(size.heldBytes());
    IncrementalRangeSender.send(
        reply.inParts(reservation::close),
        begin,
        layout,
        size,
        (last, sentPairs, visitor) -> visitPairs(kvs, sentPairs, visitor),
        access.readerPool(),
        () -> {});
  }

  private static void visitPairs(
      List<MvccKeyValue> kvs, long sentPairs, RangeReader.Visitor visitor) {
    try (CopyBudget.Room room = CopyBudget.OF_PROCESS.open()) {
      for (MvccKeyValue kv : kvs.subList((int) sentPairs, kvs.size())) {
        room.fit(kv.value().size());
        if (!visitor.visit(kv)) {
          return;
        }
      }
    }
  }

  private void txn(KvOp.Txn txn, HeapClaim reservation, KvReply<TxnResponse> reply) {
    ResponseMeter meter = new ResponseMeter(reservation, 2);
    KvOpResult.Txn result = access.read(view -> TxnPlan.read(view, txn, meter.reset()));
    access.metrics().read(result);
    meter.send(responses.txn(result), reply);
  }
}
