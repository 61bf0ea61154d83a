package io.quorate.chaos.grammar;

import static io.quorate.chaos.grammar.RequestChecks.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.chaos.grammar.WriteLog.Write;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The plain model of a store with keys and leases, without regard to speed. It takes the messages
 * of the protocol and shares no code with a member. It has no clock, so no lease expires. Not
 * thread-safe.
 */
public final class ReferenceStore {
  /** The longest time to live that etcd grants. */
  static final long TTL_SECONDS_MAX = 9_000_000_000L;

  /** The largest message that a server with default flags receives. */
  private static final int MESSAGE_BYTES_MAX = 2 << 20;

  /** How many compactions a server remembers the hash of. */
  private static final int COMPACTION_HASHES_MAX = 10;

  private final int messageBytesMax;
  private final int txnOpsMax;
  private final WriteLog log;
  private final TreeMap<Long, Long> ttlByLease = new TreeMap<>();
  private final TreeMap<Long, HashKVResponse> hashByCompaction = new TreeMap<>();
  private long compacted = -1;
  private boolean isCompactionFinished = true;

  /** A new store, at revision 1. */
  public ReferenceStore() {
    this(1, MESSAGE_BYTES_MAX, RequestChecks.TXN_OPERATIONS_MAX);
  }

  /** A store without keys at {@code revision}, behind a server with other limits. */
  public ReferenceStore(long revision, int messageBytesMax, int txnOpsMax) {
    this.messageBytesMax = messageBytesMax;
    this.txnOpsMax = txnOpsMax;
    this.log = new WriteLog(revision);
  }

  /** An independent copy of {@code other}. */
  public ReferenceStore(ReferenceStore other) {
    this.messageBytesMax = other.messageBytesMax;
    this.txnOpsMax = other.txnOpsMax;
    this.log = other.log.copy();
    this.ttlByLease.putAll(other.ttlByLease);
    this.hashByCompaction.putAll(other.hashByCompaction);
    this.compacted = other.compacted;
    this.isCompactionFinished = other.isCompactionFinished;
  }

  /** The current revision. */
  public long revision() {
    return log.revision();
  }

  /** The revision of the last compaction, or -1. */
  public long compacted() {
    return compacted;
  }

  /**
   * Executes {@code call}. Compare the result with a server's by {@link ResultComparison}.
   *
   * @return the answers that a server may give. There is only one, except for a hash or a watch at
   *     the revision of a compaction, where it depends on how far the server has got with it.
   */
  public List<CallResult> execute(Call call) {
    Message request = call.request();
    if (request.getSerializedSize() > messageBytesMax) {
      String text =
          "grpc: received message larger than max (%d vs. %d)"
              .formatted(request.getSerializedSize(), messageBytesMax);
      return List.of(new CallResult.Refusal(Code.RESOURCE_EXHAUSTED, text));
    }
    return switch (call.method()) {
      case RANGE -> one(() -> range((RangeRequest) request));
      case RANGE_STREAM -> rangeStream((RangeRequest) request);
      case PUT -> one(() -> put((PutRequest) request));
      case DELETE_RANGE -> one(() -> deleteRange((DeleteRangeRequest) request));
      case TXN -> one(() -> txn((TxnRequest) request));
      case COMPACT -> one(() -> compact((CompactionRequest) request));
      case LEASE_GRANT -> one(() -> grant((LeaseGrantRequest) request));
      case LEASE_REVOKE -> one(() -> revoke(((LeaseRevokeRequest) request).getID()));
      case LEASE_KEEP_ALIVE -> one(() -> keepAlive(((LeaseKeepAliveRequest) request).getID()));
      case LEASE_TIME_TO_LIVE -> one(() -> timeToLive((LeaseTimeToLiveRequest) request));
      case LEASE_LEASES -> one(this::leases);
      case WATCH -> watch((WatchCreateRequest) request);
      case HASH_KV -> hashes(((HashKVRequest) request).getRevision());
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReferenceStore that
        && compacted == that.compacted
        && ttlByLease.equals(that.ttlByLease)
        && hashByCompaction.equals(that.hashByCompaction)
        && log.from(KeyInterval.ALL, 0).equals(that.log.from(KeyInterval.ALL, 0));
  }

  @Override
  public int hashCode() {
    return Objects.hash(revision(), compacted, ttlByLease);
  }

  WriteLog log() {
    return log;
  }

  /** Whether the server is known to have removed the rows of the last compaction. */
  boolean isCompactionFinished() {
    return isCompactionFinished;
  }

  boolean remembersHashAt(long revision) {
    return hashByCompaction.containsKey(revision);
  }

  /** The puts, deletions and ranges that {@code txn} would execute now, in their order. */
  List<RequestOp> chosen(TxnRequest txn) {
    List<RequestOp> chosen = new ArrayList<>();
    for (RequestOp operation :
        holds(txn, revision()) ? txn.getSuccessList() : txn.getFailureList()) {
      chosen.addAll(
          operation.hasRequestTxn() ? chosen(operation.getRequestTxn()) : List.of(operation));
    }
    return chosen;
  }

  private static List<CallResult> one(Supplier<Message> response) {
    try {
      return List.of(new CallResult.Response(response.get()));
    } catch (EtcdException refused) {
      return List.of(new CallResult.Refusal(refused.code(), refused.text()));
    }
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(revision()).build();
  }

  private void checkReadable(long revision) {
    require(revision <= revision(), EtcdError.FUTURE_REV);
    require(revision <= 0 || revision >= compacted, EtcdError.COMPACTED);
  }

  private RangeResponse range(RangeRequest range) {
    RequestChecks.range(range);
    checkReadable(range.getRevision());
    long at = range.getRevision() > 0 ? range.getRevision() : revision();
    List<KeyValue> pairs = log.at(KeyInterval.of(range.getKey(), range.getRangeEnd()), at);
    return RangeModel.respond(range, pairs).setHeader(header()).build();
  }

  private List<CallResult> rangeStream(RangeRequest range) {
    List<CallResult> byKey = one(() -> streamByKey(range));
    if (!(byKey.get(0) instanceof CallResult.Response answer
        && answer.message() instanceof RangeResponse response
        && response.getMore())) {
      return byKey;
    }
    RangeRequest read = range.toBuilder().setLimit(range.getLimit() + 1).clearKeysOnly().build();
    return RangeModel.streamed(range, streamByKey(read).getKvsList()).stream()
        .<CallResult>map(
            kvs -> new CallResult.Response(response.toBuilder().clearKvs().addAllKvs(kvs).build()))
        .toList();
  }

  private RangeResponse streamByKey(RangeRequest range) {
    RequestChecks.rangeStream(range);
    return range(range.toBuilder().clearSortTarget().build());
  }

  private PutResponse put(PutRequest put) {
    RequestChecks.put(put);
    checkApplicable(put);
    return put(put, revision() + 1);
  }

  private void checkApplicable(PutRequest put) {
    require(
        put.getLease() == 0 || ttlByLease.containsKey(put.getLease()), EtcdError.LEASE_NOT_FOUND);
    boolean exists = !log.at(KeyInterval.of(put.getKey()), revision()).isEmpty();
    require(exists || !(put.getIgnoreValue() || put.getIgnoreLease()), EtcdError.KEY_NOT_FOUND);
  }

  private PutResponse put(PutRequest put, long revision) {
    List<KeyValue> found = log.at(KeyInterval.of(put.getKey()), revision);
    KeyValue old = found.isEmpty() ? KeyValue.getDefaultInstance() : found.get(0);
    log.add(
        KeyValue.newBuilder()
            .setKey(put.getKey())
            .setCreateRevision(found.isEmpty() ? revision : old.getCreateRevision())
            .setModRevision(revision)
            .setVersion(old.getVersion() + 1)
            .setValue(put.getIgnoreValue() ? old.getValue() : put.getValue())
            .setLease(put.getIgnoreLease() ? old.getLease() : put.getLease())
            .build());
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
    return (put.getPrevKv() && !found.isEmpty() ? response.setPrevKv(old) : response).build();
  }

  private DeleteRangeResponse deleteRange(DeleteRangeRequest delete) {
    RequestChecks.deleteRange(delete);
    return deleteRange(delete, revision() + 1);
  }

  private DeleteRangeResponse deleteRange(DeleteRangeRequest delete, long revision) {
    List<KeyValue> old = log.at(KeyInterval.of(delete.getKey(), delete.getRangeEnd()), revision);
    delete(old, revision);
    return DeleteRangeResponse.newBuilder()
        .setHeader(header())
        .setDeleted(old.size())
        .addAllPrevKvs(delete.getPrevKv() ? old : List.of())
        .build();
  }

  private void delete(List<KeyValue> pairs, long revision) {
    for (KeyValue kv : pairs) {
      log.add(KeyValue.newBuilder().setKey(kv.getKey()).setModRevision(revision).build());
    }
  }

  private TxnResponse txn(TxnRequest txn) {
    RequestChecks.txn(txn, txnOpsMax);
    for (RequestOp operation : chosen(txn)) {
      if (operation.hasRequestPut()) {
        checkApplicable(operation.getRequestPut());
      } else if (operation.hasRequestRange()) {
        checkReadable(operation.getRequestRange().getRevision());
      }
    }
    return txn(txn, revision()).setHeader(header()).build();
  }

  /** All comparisons, also nested ones, see the revision {@code before} the transaction. */
  private TxnResponse.Builder txn(TxnRequest txn, long before) {
    boolean holds = holds(txn, before);
    TxnResponse.Builder response =
        TxnResponse.newBuilder().setHeader(ResponseHeader.getDefaultInstance()).setSucceeded(holds);
    for (RequestOp operation : holds ? txn.getSuccessList() : txn.getFailureList()) {
      ResponseOp.Builder result = ResponseOp.newBuilder();
      response.addResponses(
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> result.setResponseRange(range(operation.getRequestRange()));
            case REQUEST_PUT -> result.setResponsePut(put(operation.getRequestPut(), before + 1));
            case REQUEST_DELETE_RANGE ->
                result.setResponseDeleteRange(
                    deleteRange(operation.getRequestDeleteRange(), before + 1));
            case REQUEST_TXN -> result.setResponseTxn(txn(operation.getRequestTxn(), before));
            case REQUEST_NOT_SET -> result;
          });
    }
    return response;
  }

  private boolean holds(TxnRequest txn, long revision) {
    return txn.getCompareList().stream()
        .allMatch(c ->
            RangeModel.holds(c, log.at(KeyInterval.of(c.getKey(), c.getRangeEnd()), revision)));
  }

  private CompactionResponse compact(CompactionRequest request) {
    long revision = request.getRevision();
    require(revision > compacted, EtcdError.COMPACTED);
    require(revision <= revision(), EtcdError.FUTURE_REV);
    hashByCompaction.put(revision, hash(revision, true));
    if (hashByCompaction.size() > COMPACTION_HASHES_MAX) {
      hashByCompaction.remove(hashByCompaction.firstKey());
    }
    log.compact(revision);
    compacted = revision;
    isCompactionFinished = request.getPhysical();
    return CompactionResponse.newBuilder().setHeader(header()).build();
  }

  /** A new hash, and the one that a compaction at that revision took, until a restart. */
  private List<CallResult> hashes(long revision) {
    List<CallResult> answers =
        new ArrayList<>(
            one(() -> {
              checkReadable(revision);
              return hash(revision > 0 ? revision : revision(), false);
            }));
    HashKVResponse remembered = hashByCompaction.get(revision);
    if (remembered != null && revision != 0) {
      answers.add(new CallResult.Response(remembered.toBuilder().setHeader(header()).build()));
    }
    return answers;
  }

  private HashKVResponse hash(long revision, boolean ofCompaction) {
    return HashKVResponse.newBuilder()
        .setHeader(header())
        .setHash(log.hash(revision, compacted, ofCompaction))
        .setCompactRevision(compacted)
        .setHashRevision(revision)
        .build();
  }

  private LeaseGrantResponse grant(LeaseGrantRequest grant) {
    require(grant.getTTL() <= TTL_SECONDS_MAX, EtcdError.LEASE_TTL_TOO_LARGE);
    require(ttlByLease.putIfAbsent(grant.getID(), grant.getTTL()) == null, EtcdError.LEASE_EXIST);
    return LeaseGrantResponse.newBuilder()
        .setHeader(header())
        .setID(grant.getID())
        .setTTL(grant.getTTL())
        .build();
  }

  private LeaseRevokeResponse revoke(long lease) {
    require(ttlByLease.remove(lease) != null, EtcdError.LEASE_NOT_FOUND);
    delete(attached(lease), revision() + 1);
    return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
  }

  private List<KeyValue> attached(long lease) {
    return log.at(KeyInterval.ALL, revision()).stream()
        .filter(kv -> kv.getLease() == lease)
        .toList();
  }

  private LeaseKeepAliveResponse keepAlive(long lease) {
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(header())
        .setID(lease)
        .setTTL(ttlByLease.getOrDefault(lease, 0L))
        .build();
  }

  private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder().setHeader(header()).setID(request.getID());
    Long ttl = ttlByLease.get(request.getID());
    if (ttl == null) {
      return response.setTTL(-1).build();
    }
    if (request.getKeys()) {
      attached(request.getID()).forEach(kv -> response.addKeys(kv.getKey()));
    }
    return response.setTTL(ttl).setGrantedTTL(ttl).build();
  }

  private LeaseLeasesResponse leases() {
    LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(header());
    ttlByLease.keySet().forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
    return response.build();
  }

  private List<CallResult> watch(WatchCreateRequest watch) {
    WatchResponse.Builder response =
        WatchResponse.newBuilder().setHeader(header()).setCreated(true);
    ByteString key = watch.getKey().isEmpty() ? Vocabulary.ZERO : watch.getKey();
    KeyInterval keys = KeyInterval.of(key, watch.getRangeEnd());
    long start = watch.getStartRevision() == 0 ? revision() + 1 : watch.getStartRevision();
    if (start < 0 || keys.isEmpty()) {
      String reason = start < 0 ? EtcdError.COMPACTED.text() : "mvcc: watcher range is empty";
      return one(response.setWatchId(-1).setCanceled(true).setCancelReason(reason)::build);
    }
    response.setWatchId(watch.getWatchId());
    if (start < compacted) {
      return one(response.setCanceled(true).setCompactRevision(compacted)::build);
    }
    List<Write> writes = new ArrayList<>(log.from(keys, start));
    List<CallResult> answers = new ArrayList<>();
    answers.add(withEvents(response, events(watch, writes)));
    // A compaction removes, one by one, the writes that its own revision has superseded.
    for (Write removed : log.superseded(compacted)) {
      if (writes.remove(removed)) {
        answers.add(withEvents(response, events(watch, writes)));
      }
    }
    return answers;
  }

  private static CallResult withEvents(WatchResponse.Builder response, List<Event> events) {
    return new CallResult.Response(response.clone().addAllEvents(events).build());
  }

  private List<Event> events(WatchCreateRequest watch, List<Write> writes) {
    List<Event> events = new ArrayList<>();
    for (Write write : writes) {
      Event.Builder event = Event.newBuilder().setKv(write.kv());
      boolean creates = write.kv().getCreateRevision() == write.main();
      if (watch.getPrevKv() && !creates && write.main() > compacted) {
        log.at(KeyInterval.of(write.kv().getKey()), write.main() - 1).forEach(event::setPrevKv);
      }
      WatchCreateRequest.FilterType filter =
          write.isDeletion()
              ? WatchCreateRequest.FilterType.NODELETE
              : WatchCreateRequest.FilterType.NOPUT;
      if (!watch.getFiltersList().contains(filter)) {
        events.add(
            event
                .setType(write.isDeletion() ? Event.EventType.DELETE : Event.EventType.PUT)
                .build());
      }
    }
    return events;
  }
}
