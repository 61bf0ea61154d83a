package io.quorate.server.api.kv;

import static io.quorate.node.commands.ProtoBytes.string;

import com.google.protobuf.CodedOutputStream;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.node.MemberFacts;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.server.api.common.KeyValueCodec;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.io.IOException;
import java.util.List;

/**
 * The responses of the KV service: protobuf messages, and an encoder for large ranges, which writes
 * their pairs directly into the frame.
 */
final class KvResponses {
  private static final int RANGE_KVS = 2;
  private static final int RANGE_MORE = 3;
  private static final int RANGE_COUNT = 4;
  private static final int DELETE_PREV_KVS = 3;

  private final MemberFacts facts;
  private final PairsLayout<RangeResponse> rangeLayout = new RangeLayout();

  KvResponses(MemberFacts facts) {
    this.facts = facts;
  }

  PutResponse put(KvOpResult.Put put) {
    return message(put, header(put.revision()));
  }

  DeleteRangeResponse deletion(KvOpResult.DeleteRange delete) {
    return message(delete, header(delete.revision()));
  }

  TxnResponse txn(KvOpResult.Txn txn) {
    return message(txn, header(txn.revision()));
  }

  RangeResponse range(KvOpResult.Range range) {
    return message(range, header(range.revision()));
  }

  /** A RangeResponse in one frame; {@code pairsBytes} is the sum of {@link #pairSize}. */
  FramedMessage encoded(KvOpResult.Range range, long pairsBytes) {
    byte[] header = ResponseHeaderCodec.field(facts, range.revision(), facts.term());
    int size = Math.toIntExact(header.length + pairsBytes + endSize(range.more(), range.count()));
    byte[] array = new byte[FramedMessage.PREFIX_BYTES + size];
    write(
        CodedOutputStream.newInstance(array, FramedMessage.PREFIX_BYTES, size),
        out -> {
          out.writeRawBytes(header);
          writePairs(out, RANGE_KVS, range.kvs());
          writeEnd(out, range.more(), range.count());
        });
    return FramedMessage.ofEncoded(array, array.length);
  }

  private interface Writer {
    void write(CodedOutputStream out) throws IOException;
  }

  /** The layout of a RangeResponse. */
  PairsLayout<RangeResponse> rangeLayout() {
    return rangeLayout;
  }

  /** The layout of a DeleteRangeResponse for a deletion at {@code revision}. */
  PairsLayout<DeleteRangeResponse> deletionLayout(long revision) {
    return new DeletionLayout(revision);
  }

  private final class RangeLayout implements PairsLayout<RangeResponse> {
    @Override
    public void sendWhole(
        KvOpResult.Range range,
        long pairsBytes,
        HeapClaim reservation,
        KvReply<RangeResponse> reply) {
      if (KvReply.isTracked(pairsBytes)) {
        reply.sendLarge(encoded(range, pairsBytes), reservation);
      } else {
        reply.send(range(range), reservation);
      }
    }

    @Override
    public FramedMessage begin(IncrementalRangeSender.Size size) {
      return firstPart(size.revision(), size.pairsBytes() + end(size).length);
    }

    @Override
    public byte[] pairs(List<MvccKeyValue> kvs, int bytes) {
      return encode(bytes, out -> writePairs(out, RANGE_KVS, kvs));
    }

    @Override
    public byte[] end(IncrementalRangeSender.Size size) {
      return encode(
          endSize(size.more(), size.count()), out -> writeEnd(out, size.more(), size.count()));
    }

    @Override
    public EtcdException refusal(EtcdException cause) {
      return cause;
    }
  }

  private final class DeletionLayout implements PairsLayout<DeleteRangeResponse> {
    private final long revision;

    DeletionLayout(long revision) {
      this.revision = revision;
    }

    @Override
    public void sendWhole(
        KvOpResult.Range range,
        long pairsBytes,
        HeapClaim reservation,
        KvReply<DeleteRangeResponse> reply) {
      reply.send(
          deletion(new KvOpResult.DeleteRange(revision, range.count(), range.kvs())), reservation);
    }

    @Override
    public FramedMessage begin(IncrementalRangeSender.Size size) {
      return firstPart(revision, size.pairsBytes() + end(size).length);
    }

    @Override
    public byte[] pairs(List<MvccKeyValue> kvs, int bytes) {
      return encode(bytes, out -> writePairs(out, DELETE_PREV_KVS, kvs));
    }

    @Override
    public byte[] end(IncrementalRangeSender.Size size) {
      return DeleteRangeResponse.newBuilder().setDeleted(size.count()).build().toByteArray();
    }

    @Override
    public EtcdException refusal(EtcdException cause) {
      return WriteResponder.appliedButUnanswered(
          revision, "its previous pairs cannot be sent: " + cause.text());
    }
  }

  /** The prefix and the header of a response that has {@code restBytes} after these. */
  private FramedMessage firstPart(long revision, long restBytes) {
    byte[] header = ResponseHeaderCodec.field(facts, revision, facts.term());
    long size = header.length + restBytes;
    if (size > FramedMessage.MESSAGE_BYTES_MAX) {
      throw FramedMessage.tooLarge(size);
    }
    return FramedMessage.firstPart((int) size, header);
  }

  private static byte[] encode(int size, Writer writer) {
    byte[] array = new byte[size];
    write(CodedOutputStream.newInstance(array), writer);
    return array;
  }

  private static void write(CodedOutputStream out, Writer writer) {
    try {
      writer.write(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("response does not fit its computed size", e);
    }
  }

  /** The size of a pair in a response, in bytes. */
  static int pairSize(MvccKeyValue kv) {
    return KeyValueCodec.size(RANGE_KVS, kv);
  }

  /** The same for a pair that may lack its value. */
  static int pairSize(SizedPair pair) {
    return KeyValueCodec.size(RANGE_KVS, pair.kv(), pair.valueBytes());
  }

  private static int endSize(boolean more, long count) {
    return (more ? CodedOutputStream.computeBoolSize(RANGE_MORE, true) : 0)
        + ResponseHeaderCodec.size(RANGE_COUNT, count);
  }

  private static void writePairs(CodedOutputStream out, int field, List<MvccKeyValue> kvs)
      throws IOException {
    for (MvccKeyValue kv : kvs) {
      KeyValueCodec.write(out, field, kv);
    }
  }

  private static void writeEnd(CodedOutputStream out, boolean more, long count) throws IOException {
    if (more) {
      out.writeBool(RANGE_MORE, true);
    }
    ResponseHeaderCodec.write(out, RANGE_COUNT, count);
  }

  private ResponseHeader header(long revision) {
    return ResponseHeaderCodec.message(facts, revision);
  }

  /** The header of an operation in a transaction, which has only the revision. */
  private static ResponseHeader opHeader(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private static DeleteRangeResponse message(KvOpResult.DeleteRange delete, ResponseHeader header) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(delete.deleted());
    delete.prevKvs().forEach(kv -> response.addPrevKvs(message(kv)));
    return response.build();
  }

  private static TxnResponse message(KvOpResult.Txn txn, ResponseHeader header) {
    TxnResponse.Builder response =
        TxnResponse.newBuilder().setHeader(header).setSucceeded(txn.succeeded());
    txn.results().forEach(result -> response.addResponses(responseOp(result)));
    return response.build();
  }

  private static ResponseOp responseOp(KvOpResult result) {
    ResponseOp.Builder op = ResponseOp.newBuilder();
    ResponseHeader header = opHeader(result.revision());
    switch (result) {
      case KvOpResult.Range range -> op.setResponseRange(message(range, header));
      case KvOpResult.Put put -> op.setResponsePut(message(put, header));
      case KvOpResult.DeleteRange delete -> op.setResponseDeleteRange(message(delete, header));
      // etcd leaves the header of a nested transaction empty.
      case KvOpResult.Txn txn ->
          op.setResponseTxn(message(txn, ResponseHeader.getDefaultInstance()));
    }
    return op.build();
  }

  private static PutResponse message(KvOpResult.Put put, ResponseHeader header) {
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
    MvccKeyValue previous = put.prevKv();
    if (previous != null) {
      response.setPrevKv(message(previous));
    }
    return response.build();
  }

  private static RangeResponse message(KvOpResult.Range range, ResponseHeader header) {
    return pairs(range.kvs())
        .setHeader(header)
        .setMore(range.more())
        .setCount(range.count())
        .build();
  }

  /** A RangeResponse with nothing but pairs. */
  static RangeResponse.Builder pairs(List<MvccKeyValue> kvs) {
    RangeResponse.Builder response = RangeResponse.newBuilder();
    kvs.forEach(kv -> response.addKvs(message(kv)));
    return response;
  }

  /** A pair as a protobuf message. */
  static io.quorate.proto.etcd.KeyValue message(MvccKeyValue kv) {
    return io.quorate.proto.etcd.KeyValue.newBuilder()
        .setKey(string(kv.key()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setValue(string(kv.value().bytes()))
        .setLease(kv.lease())
        .build();
  }
}
