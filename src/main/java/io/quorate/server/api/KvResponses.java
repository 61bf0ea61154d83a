package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.node.MemberFacts;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import java.io.IOException;
import java.util.List;

/**
 * The encoder of the KV service's responses. Ranges are on the hot path, so it writes them directly
 * into their frame, without protobuf messages.
 */
final class KvResponses {
  private static final int DELIMITED = 2;
  private static final int RANGE_KVS = 2;
  private static final int RANGE_MORE = 3;
  private static final int RANGE_COUNT = 4;
  private static final int DELETE_PREV_KVS = 3;
  private static final int STREAM_RANGE_RESPONSE = 1;

  private final MemberFacts facts;
  private final PairsLayout rangeLayout = new RangeLayout();

  KvResponses(MemberFacts facts) {
    this.facts = facts;
  }

  FramedMessage of(KvOpResult result) {
    if (result instanceof KvOpResult.Put put) {
      PutResponse.Builder response = PutResponse.newBuilder().setHeader(header(put.revision()));
      MvccKeyValue previous = put.prevKv();
      if (previous != null) {
        response.setPrevKv(message(previous));
      }
      return FramedMessage.of(response.build());
    }
    if (result instanceof KvOpResult.DeleteRange delete) {
      return FramedMessage.of(message(delete, header(delete.revision())));
    }
    if (result instanceof KvOpResult.Txn txn) {
      return FramedMessage.of(message(txn, header(txn.revision())));
    }
    return range((KvOpResult.Range) result);
  }

  /** A complete RangeResponse. */
  FramedMessage range(KvOpResult.Range range) {
    return range(range, pairsSize(range.kvs()));
  }

  /** {@link #range(KvOpResult.Range)} for callers that know the sum of {@link #pairSize}. */
  FramedMessage range(KvOpResult.Range range, long pairsSize) {
    byte[] header = ResponseHeaderCodec.field(facts, range.revision(), facts.term());
    long size = header.length + pairsSize + endSize(range.more(), range.count());
    byte[] array = allocate(size);
    return frame(
        array,
        out -> {
          out.writeRawBytes(header);
          writeBody(out, range);
        });
  }

  /** One RangeStreamResponse. The last one also has the header, {@code more} and the count. */
  FramedMessage rangeStreamChunk(KvOpResult.Range range, boolean last) {
    byte[] header =
        last ? ResponseHeaderCodec.field(facts, range.revision(), facts.term()) : new byte[0];
    KvOpResult.Range result =
        last ? range : new KvOpResult.Range(range.revision(), range.kvs(), false, 0);
    long contentSize = header.length + bodySize(result);
    long size =
        contentSize
            + CodedOutputStream.computeTagSize(STREAM_RANGE_RESPONSE)
            + CodedOutputStream.computeUInt32SizeNoTag(
                (int) Math.min(contentSize, Integer.MAX_VALUE));
    byte[] array = allocate(size);
    return frame(
        array,
        out -> {
          out.writeTag(STREAM_RANGE_RESPONSE, DELIMITED);
          out.writeUInt32NoTag((int) contentSize);
          out.writeRawBytes(header);
          writeBody(out, result);
        });
  }

  private interface Writer {
    void write(CodedOutputStream out) throws IOException;
  }

  private static byte[] allocate(long size) {
    if (size > FramedMessage.MESSAGE_BYTES_MAX) {
      throw FramedMessage.tooLarge(size);
    }
    return new byte[FramedMessage.PREFIX_BYTES + (int) size];
  }

  private static FramedMessage frame(byte[] array, Writer writer) {
    CodedOutputStream out =
        CodedOutputStream.newInstance(
            array, FramedMessage.PREFIX_BYTES, array.length - FramedMessage.PREFIX_BYTES);
    write(out, writer);
    return FramedMessage.ofEncoded(array, array.length);
  }

  /** The layout of a RangeResponse. */
  PairsLayout rangeLayout() {
    return rangeLayout;
  }

  /** The layout of a DeleteRangeResponse for a deletion at {@code revision}. */
  PairsLayout deletionLayout(long revision) {
    return new DeletionLayout(revision);
  }

  private final class RangeLayout implements PairsLayout {
    @Override
    public FramedMessage whole(KvOpResult.Range range, long pairsBytes) {
      return range(range, pairsBytes);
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

  private final class DeletionLayout implements PairsLayout {
    private final long revision;

    DeletionLayout(long revision) {
      this.revision = revision;
    }

    @Override
    public FramedMessage whole(KvOpResult.Range range, long pairsBytes) {
      return of(new KvOpResult.DeleteRange(revision, range.count(), range.kvs()));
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
    int pair = size(kv);
    return CodedOutputStream.computeTagSize(RANGE_KVS)
        + CodedOutputStream.computeUInt32SizeNoTag(pair)
        + pair;
  }

  private static long pairsSize(List<MvccKeyValue> kvs) {
    long size = 0;
    for (MvccKeyValue kv : kvs) {
      size += pairSize(kv);
    }
    return size;
  }

  private static int endSize(boolean more, long count) {
    return (more ? CodedOutputStream.computeBoolSize(RANGE_MORE, true) : 0)
        + ResponseHeaderCodec.size(RANGE_COUNT, count);
  }

  private static long bodySize(KvOpResult.Range range) {
    return pairsSize(range.kvs()) + endSize(range.more(), range.count());
  }

  private static void writeBody(CodedOutputStream out, KvOpResult.Range range) throws IOException {
    writePairs(out, RANGE_KVS, range.kvs());
    writeEnd(out, range.more(), range.count());
  }

  private static void writePairs(CodedOutputStream out, int field, List<MvccKeyValue> kvs)
      throws IOException {
    for (MvccKeyValue kv : kvs) {
      out.writeTag(field, DELIMITED);
      out.writeUInt32NoTag(size(kv));
      write(out, kv);
    }
  }

  private static void writeEnd(CodedOutputStream out, boolean more, long count) throws IOException {
    if (more) {
      out.writeBool(RANGE_MORE, true);
    }
    ResponseHeaderCodec.write(out, RANGE_COUNT, count);
  }

  /** The size of an encoded {@code mvccpb.KeyValue}, in bytes. */
  static int size(MvccKeyValue kv) {
    return size(1, kv.key())
        + ResponseHeaderCodec.size(2, kv.createRevision())
        + ResponseHeaderCodec.size(3, kv.modRevision())
        + ResponseHeaderCodec.size(4, kv.version())
        + size(5, kv.value())
        + ResponseHeaderCodec.size(6, kv.lease());
  }

  private static int size(int field, Bytes bytes) {
    return bytes.isEmpty()
        ? 0
        : CodedOutputStream.computeTagSize(field)
            + CodedOutputStream.computeUInt32SizeNoTag(bytes.size())
            + bytes.size();
  }

  private static void write(CodedOutputStream out, MvccKeyValue kv) throws IOException {
    write(out, 1, kv.key());
    ResponseHeaderCodec.write(out, 2, kv.createRevision());
    ResponseHeaderCodec.write(out, 3, kv.modRevision());
    ResponseHeaderCodec.write(out, 4, kv.version());
    write(out, 5, kv.value());
    ResponseHeaderCodec.write(out, 6, kv.lease());
  }

  private static void write(CodedOutputStream out, int field, Bytes bytes) throws IOException {
    if (!bytes.isEmpty()) {
      out.writeByteArray(field, bytes.unsafeArray());
    }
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
    if (result instanceof KvOpResult.Put put) {
      PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
      MvccKeyValue previous = put.prevKv();
      if (previous != null) {
        response.setPrevKv(message(previous));
      }
      return op.setResponsePut(response).build();
    }
    if (result instanceof KvOpResult.DeleteRange delete) {
      return op.setResponseDeleteRange(message(delete, header)).build();
    }
    if (result instanceof KvOpResult.Txn txn) {
      // etcd leaves the header of a nested transaction empty.
      return op.setResponseTxn(message(txn, ResponseHeader.getDefaultInstance())).build();
    }
    KvOpResult.Range range = (KvOpResult.Range) result;
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setHeader(header).setMore(range.more()).setCount(range.count());
    List<MvccKeyValue> kvs = range.kvs();
    kvs.forEach(kv -> response.addKvs(message(kv)));
    return op.setResponseRange(response).build();
  }

  /** A pair as a protobuf message. */
  static io.quorate.proto.etcd.KeyValue message(MvccKeyValue kv) {
    return io.quorate.proto.etcd.KeyValue.newBuilder()
        .setKey(string(kv.key()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setValue(string(kv.value()))
        .setLease(kv.lease())
        .build();
  }

  private static ByteString string(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }
}
