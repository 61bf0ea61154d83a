package io.quorate.chaos.grammar;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call.Method;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Draws requests from the grammar of etcd's protocol: each field of each message gets usual,
 * extreme and invalid values, independently of the others. Equal seeds and arguments give equal
 * requests. Not thread-safe.
 *
 * <p>Each seed has its own keys and its own mix of methods (Groce et al., "Swarm Testing"). Two
 * things are left out, since no model predicts them: leases whose id the server chooses, and leases
 * that expire within a day.
 */
public final class RequestGenerator {
  private static final int NESTING_MAX = 3;
  private static final long TTL_SECONDS_MIN = 100_000;

  /** A number that no enumeration of the protocol has. */
  private static final int UNKNOWN = 9;

  private final SeededRandom random;
  private final Vocabulary words;
  private final List<Method> methods = new ArrayList<>();
  private final int focusPerMille;
  private final int rangeDeletionPerMille;
  private long revision = 1;
  private long compacted = -1;

  /** The key that the operations of the current call prefer, so that they meet. */
  private ByteString focus = ByteString.EMPTY;

  /** A generator for the whole key space. */
  public RequestGenerator(long seed) {
    this(seed, ByteString.EMPTY);
  }

  /**
   * A generator whose keys begin with {@code prefix}, or are empty. Its ranges may have an open
   * end, so it writes and deletes all keys from {@code prefix} on, and none below.
   */
  public RequestGenerator(long seed, ByteString prefix) {
    this.random = new SeededRandom(seed);
    this.words = new Vocabulary(random, prefix);
    this.focusPerMille = flag() ? 100 : 400;
    // Without many such deletions the store fills up; with them, operations overlap.
    this.rangeDeletionPerMille = flag() ? 80 : 900;
    for (Method method : Method.values()) {
      methods.addAll(Collections.nCopies(weight(method) * (1 + random.nextInt(3)), method));
    }
  }

  /**
   * The next call. The arguments aim its revisions, and may be estimates.
   *
   * @param revision the revision of the store
   * @param compacted the revision of its last compaction, or -1
   */
  public Call next(long revision, long compacted) {
    return next(methods.get(random.nextInt(methods.size())), revision, compacted);
  }

  /** The next call of {@code method}; see {@link #next(long, long)}. */
  public Call next(Method method, long revision, long compacted) {
    this.revision = revision;
    this.compacted = compacted;
    this.focus = words.key();
    return new Call(method, request(method));
  }

  private static int weight(Method method) {
    return switch (method) {
      case PUT, TXN -> 28;
      case RANGE -> 14;
      case DELETE_RANGE, RANGE_STREAM, LEASE_GRANT -> 4;
      case COMPACT, WATCH, HASH_KV -> 3;
      case LEASE_TIME_TO_LIVE -> 2;
      case LEASE_REVOKE, LEASE_KEEP_ALIVE, LEASE_LEASES -> 1;
    };
  }

  private Message request(Method method) {
    return switch (method) {
      case RANGE -> range(400);
      case RANGE_STREAM -> range(100);
      case PUT -> put();
      case DELETE_RANGE -> deleteRange();
      case TXN -> txn(NESTING_MAX);
      case COMPACT ->
          CompactionRequest.newBuilder().setRevision(revision()).setPhysical(flag()).build();
      case LEASE_GRANT -> LeaseGrantRequest.newBuilder().setID(words.lease()).setTTL(ttl()).build();
      case LEASE_REVOKE -> LeaseRevokeRequest.newBuilder().setID(leaseOrNone(950)).build();
      case LEASE_KEEP_ALIVE -> LeaseKeepAliveRequest.newBuilder().setID(leaseOrNone(950)).build();
      case LEASE_TIME_TO_LIVE ->
          LeaseTimeToLiveRequest.newBuilder().setID(leaseOrNone(950)).setKeys(flag()).build();
      case LEASE_LEASES -> LeaseLeasesRequest.getDefaultInstance();
      case WATCH -> watch();
      case HASH_KV -> HashKVRequest.newBuilder().setRevision(revisionOrNone(600)).build();
    };
  }

  /** A range that is sorted, and one that is filtered, with a chance of {@code optionPerMille}. */
  private RangeRequest range(int optionPerMille) {
    ByteString key = firstKey(300);
    RangeRequest.Builder range =
        RangeRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(rangeEnd(key, 800))
            .setLimit(flag() ? 0 : number(14))
            .setRevision(revisionOrNone(300))
            .setSerializable(random.chance(200))
            .setKeysOnly(random.chance(200))
            .setCountOnly(random.chance(100));
    if (random.chance(optionPerMille)) {
      range.setSortOrderValue(enumeration(3)).setSortTargetValue(enumeration(5));
    }
    if (random.chance(optionPerMille)) {
      range.setMinModRevision(revisionOrNone(300)).setMaxModRevision(revisionOrNone(300));
      range.setMinCreateRevision(revisionOrNone(300)).setMaxCreateRevision(revisionOrNone(300));
    }
    return range.build();
  }

  private PutRequest put() {
    boolean ignoreValue = random.chance(60);
    boolean ignoreLease = random.chance(60);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoreValue && random.chance(950) ? ByteString.EMPTY : words.value())
        .setLease(leaseOrNone(ignoreLease ? 50 : 250))
        .setPrevKv(flag())
        .setIgnoreValue(ignoreValue)
        .setIgnoreLease(ignoreLease)
        .build();
  }

  private DeleteRangeRequest deleteRange() {
    ByteString key = firstKey(30);
    return DeleteRangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(rangeEnd(key, rangeDeletionPerMille))
        .setPrevKv(flag())
        .build();
  }

  private TxnRequest txn(int nesting) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addCompare(compare());
    }
    for (int i = random.nextInt(5); i > 0; i--) {
      txn.addSuccess(operation(nesting));
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addFailure(operation(nesting));
    }
    if (random.chance(8)) {
      widen(txn);
    }
    return txn.build();
  }

  /** Fills one list up to about the limit of operations. */
  private void widen(TxnRequest.Builder txn) {
    int size = RequestChecks.TXN_OPERATIONS_MAX + 1 - random.nextInt(6);
    RequestOp read = RequestOp.newBuilder().setRequestRange(range(400)).build();
    switch (random.nextInt(3)) {
      case 0 -> txn.addAllCompare(Collections.nCopies(size - txn.getCompareCount(), compare()));
      case 1 -> txn.addAllSuccess(Collections.nCopies(size - txn.getSuccessCount(), read));
      default -> txn.addAllFailure(Collections.nCopies(size - txn.getFailureCount(), read));
    }
  }

  private RequestOp operation(int nesting) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    if (random.chance(2)) {
      return operation.build();
    }
    if (random.chance(70 * nesting)) {
      return operation.setRequestTxn(txn(nesting - 1)).build();
    }
    return switch (random.nextInt(4)) {
      case 0 -> operation.setRequestRange(range(400)).build();
      case 1 -> operation.setRequestDeleteRange(deleteRange()).build();
      default -> operation.setRequestPut(put()).build();
    };
  }

  private Compare compare() {
    ByteString key = firstKey(50);
    int target = enumeration(5);
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(key)
            .setRangeEnd(rangeEnd(key, 250))
            .setTargetValue(target)
            .setResultValue(enumeration(4));
    // The operand need not belong to the target, and may be missing.
    switch (random.chance(950) ? target : random.nextInt(6)) {
      case Compare.CompareTarget.VERSION_VALUE -> compare.setVersion(number(4));
      case Compare.CompareTarget.CREATE_VALUE -> compare.setCreateRevision(revisionOrNone(600));
      case Compare.CompareTarget.MOD_VALUE -> compare.setModRevision(revisionOrNone(600));
      case Compare.CompareTarget.VALUE_VALUE -> compare.setValue(words.value());
      case Compare.CompareTarget.LEASE_VALUE -> compare.setLease(leaseOrNone(600));
      default -> compare.clearTargetUnion();
    }
    return compare.build();
  }

  private WatchCreateRequest watch() {
    ByteString key = firstKey(400);
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(rangeEnd(key, 800))
            .setStartRevision(revisionOrNone(850))
            .setProgressNotify(flag())
            .setPrevKv(flag())
            .setWatchId(flag() ? 0 : number(4))
            .setFragment(flag());
    for (int i = random.chance(300) ? 1 + random.nextInt(2) : 0; i > 0; i--) {
      watch.addFiltersValue(enumeration(2));
    }
    return watch.build();
  }

  private ByteString key() {
    return random.chance(focusPerMille) ? focus : words.key();
  }

  private ByteString firstKey(int lowestPerMille) {
    return random.chance(lowestPerMille) ? words.lowestKey() : key();
  }

  private ByteString rangeEnd(ByteString key, int perMille) {
    return random.chance(perMille) ? words.rangeEnd(key) : ByteString.EMPTY;
  }

  private long leaseOrNone(int perMille) {
    return random.chance(perMille) ? words.lease() : 0;
  }

  private long ttl() {
    return random.chance(900)
        ? TTL_SECONDS_MIN + random.nextInt(1000)
        : ReferenceStore.TTL_SECONDS_MAX + random.nextInt(2);
  }

  private long revisionOrNone(int perMille) {
    return random.chance(perMille) ? revision() : 0;
  }

  /** A revision at an edge of the history, within it, or anywhere. */
  private long revision() {
    long oldest = Math.max(1, Math.min(compacted, revision));
    return switch (random.nextInt(20)) {
      case 0 -> number(4);
      case 1, 2, 3 -> oldest - 1 + random.nextInt(3);
      case 4, 5, 6 -> revision - 1 + random.nextInt(3);
      default -> oldest + (random.nextLong() >>> 1) % (revision - oldest + 1);
    };
  }

  /** A number below {@code bound}, and now and then a negative or an extreme one. */
  private long number(int bound) {
    return switch (random.nextInt(30)) {
      case 0 -> -1;
      case 1 -> -2;
      case 2 -> Long.MIN_VALUE;
      case 3 -> Long.MAX_VALUE;
      case 4 -> (1L << Integer.SIZE) + random.nextInt(2);
      default -> random.nextInt(bound);
    };
  }

  private int enumeration(int size) {
    return random.chance(4) ? UNKNOWN : random.nextInt(size);
  }

  private boolean flag() {
    return random.chance(500);
  }
}
