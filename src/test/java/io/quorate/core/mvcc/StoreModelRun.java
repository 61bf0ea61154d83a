package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.Call.Method;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.chaos.grammar.RequestGenerator;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.kv.KvMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Runs generated requests on a {@link KvStoreHarness} and on the {@link ReferenceStore}, and
 * between them what no client can time: each step of a flush, compactions in small steps, restarts.
 * Every answer must be equal, and so must the rows that are left on the disk.
 */
public final class StoreModelRun {
  private static final RangeRequest ALL = (RangeRequest) Call.READ_ALL.request();

  private final KvStoreHarness harness;
  private final SeededRandom random;
  private final RequestGenerator generator;
  private final ReferenceStore model = new ReferenceStore();
  private final TreeSet<Bytes> written = new TreeSet<>();

  /** A history on {@code harness} that depends on {@code seed} alone. */
  public StoreModelRun(KvStoreHarness harness, long seed) {
    this.harness = harness;
    this.random = new SeededRandom(~seed);
    this.generator = new RequestGenerator(seed);
  }

  /** Runs {@code steps} random steps, then compares everything. */
  public void play(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
      harness
          .disk()
          .keyCount(harness.store().memtables())
          .ifPresent(keys -> assertThat(keys).isEqualTo(pairsAt(model.revision()).size()));
    }
    compareAll();
  }

  private void step() {
    int roll = random.nextInt(100);
    if (roll < 4) {
      harness.removeRows(1 + random.nextInt(20));
    } else if (roll < 12) {
      memtables(random.nextInt(13));
    } else {
      Call call = generator.next(model.revision(), model.compacted());
      switch (call.method()) {
        case RANGE -> range(call);
        case RANGE_STREAM -> rangeInChunks(call);
        case PUT, DELETE_RANGE, TXN -> write(call);
        case COMPACT -> compact(call);
        case WATCH -> events();
        case HASH_KV -> hash(retainedRevision());
        case LEASE_GRANT -> grant(call);
        default -> {
          // The store knows no more of leases.
        }
      }
    }
  }

  private void memtables(int roll) {
    switch (roll) {
      case 0 -> restart();
      case 1, 2 -> harness.flush();
      case 3, 4, 5 -> harness.writeImmutable();
      case 6, 7, 8 -> harness.dropImmutable();
      default -> harness.switchMemtable();
    }
  }

  private void restart() {
    harness.restart();
    assertThat(harness.store().revision()).isEqualTo(model.revision());
    assertThat(harness.store().compacted()).isEqualTo(model.compacted());
  }

  /** Returns whether the call has succeeded. */
  private boolean compare(Call call, Supplier<Message> response) {
    CallResult actual;
    try {
      actual = new CallResult.Response(response.get());
    } catch (EtcdException refused) {
      actual = new CallResult.Refusal(refused.code(), refused.text());
    }
    List<CallResult> allowed = model.execute(call);
    if (!ResultComparison.EXACT.match(call, allowed, actual)) {
      throw new AssertionError(ResultComparison.EXACT.describeDifference(call, allowed, actual));
    }
    return actual instanceof CallResult.Response;
  }

  private void grant(Call call) {
    if (model.execute(call).get(0) instanceof CallResult.Response) {
      harness.grant(((LeaseGrantRequest) call.request()).getID());
    }
  }

  private boolean range(Call call) {
    return compare(
        call,
        () -> KvMessages.encode(harness.range((KvOp.Range) KvMessages.decode(call.request()))));
  }

  private void write(Call call) {
    long before = model.revision();
    List<Event> events = new ArrayList<>();
    compare(
        call,
        () -> {
          KvStoreHarness.Written result = harness.write(KvMessages.decode(call.request()));
          events.addAll(result.events());
          return KvMessages.encode(result.result());
        });
    assertThat(harness.store().revision()).isEqualTo(model.revision());
    compareEvents(before + 1, events);
    events.forEach(event -> written.add(event.kv().key()));
    TreeMap<Long, TreeSet<Bytes>> attached = new TreeMap<>();
    for (KeyValue kv : pairsAt(model.revision())) {
      if (kv.getLease() != 0) {
        attached
            .computeIfAbsent(kv.getLease(), id -> new TreeSet<>())
            .add(Bytes.wrap(kv.getKey().toByteArray()));
      }
    }
    assertThat(harness.attached()).as("keys of leases after %s", call).isEqualTo(attached);
  }

  private void rangeInChunks(Call call) {
    RangeRequest asked = (RangeRequest) call.request();
    RangeRequest inKeyOrder =
        RangeRequest.newBuilder()
            .setKey(asked.getKey())
            .setRangeEnd(asked.getRangeEnd())
            .setLimit(asked.getLimit())
            .setRevision(asked.getRevision())
            .setKeysOnly(asked.getKeysOnly())
            .build();
    if (range(new Call(Method.RANGE, inKeyOrder))) {
      chunks((KvOp.Range) KvMessages.decode(inKeyOrder));
    }
  }

  private void chunks(KvOp.Range range) {
    KvOpResult.Range whole = harness.range(range);
    long wanted = range.limit() > 0 ? range.limit() : Long.MAX_VALUE;
    List<MvccKeyValue> kvs = new ArrayList<>();
    KvOp.Range next = range;
    RangeReader.Chunk chunk;
    do {
      long part = Math.min(wanted - kvs.size(), 1 + random.nextInt(4));
      chunk = harness.chunk(next, part, wanted - kvs.size());
      assertThat(chunk.kvs().size()).isLessThanOrEqualTo((int) part);
      kvs.addAll(chunk.kvs());
      if (!chunk.kvs().isEmpty()) {
        Bytes last = chunk.kvs().get(chunk.kvs().size() - 1).key();
        KeyRange rest = new KeyRange(KeyRange.single(last).to(), range.keys().to());
        next = withKeys(range, rest);
      }
    } while (chunk.more() && kvs.size() < wanted);
    assertThat(kvs).as("chunks of %s", range).isEqualTo(whole.kvs());
    assertThat(chunk.more()).as("chunks of %s", range).isEqualTo(whole.more());
    assertThat(kvs.size() + chunk.restCount()).as("%s", range).isEqualTo(whole.count());
  }

  private static KvOp.Range withKeys(KvOp.Range range, KeyRange keys) {
    return new KvOp.Range(
        keys,
        range.limit(),
        range.revision(),
        range.sort(),
        range.keysOnly(),
        false,
        KvOp.RevisionBounds.NONE);
  }

  private long retainedRevision() {
    long lowest = Math.max(1, model.compacted());
    return lowest + random.nextInt((int) (model.revision() - lowest + 1));
  }

  private void events() {
    long from = retainedRevision();
    long bytesMax = 1 + random.nextInt(2000);
    List<Event> read = new ArrayList<>();
    long next = from;
    while (next <= model.revision()) {
      long to = next + random.nextInt((int) (model.revision() - next + 1));
      EventReader.Slice slice = harness.events(next, to, bytesMax);
      assertThat(slice.next()).isBetween(next + 1, to + 1);
      for (Event event : slice.events()) {
        assertThat(event.kv().modRevision()).isBetween(next, slice.next() - 1);
        read.add(event);
      }
      next = slice.next();
    }
    compareEvents(from, read);
  }

  private static Call watch(long from) {
    return new Call(
        Method.WATCH,
        WatchCreateRequest.newBuilder()
            .setKey(ALL.getKey())
            .setRangeEnd(ALL.getRangeEnd())
            .setStartRevision(from)
            .setPrevKv(true)
            .build());
  }

  private void compareEvents(long from, List<Event> events) {
    WatchResponse.Builder response =
        WatchResponse.newBuilder().setHeader(header()).setCreated(true);
    for (Event event : events) {
      var message = response.addEventsBuilder().setKv(KvMessages.encode(event.kv()));
      message.setTypeValue(event.kv().isTombstone() ? 1 : 0);
      if (event.prevKv() != null) {
        message.setPrevKv(KvMessages.encode(event.prevKv()));
      }
    }
    compare(watch(from), response::build);
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(harness.store().revision()).build();
  }

  private void hash(long at) {
    assertThat(harness.hash(at)).isEqualTo(hashOf(hashes(at).get(0)));
  }

  private List<CallResult> hashes(long at) {
    return model.execute(
        new Call(Method.HASH_KV, HashKVRequest.newBuilder().setRevision(at).build()));
  }

  private static KeyValueHash hashOf(CallResult answer) {
    HashKVResponse hash = (HashKVResponse) ((CallResult.Response) answer).message();
    return new KeyValueHash(hash.getHash(), hash.getCompactRevision(), hash.getHashRevision());
  }

  private void compact(Call call) {
    long at = ((CompactionRequest) call.request()).getRevision();
    Supplier<Message> response =
        () -> {
          harness.compact(at);
          return CompactionResponse.newBuilder().setHeader(header()).build();
        };
    if (compare(call, response) && at > 0) {
      assertThat(harness.hashKv(at)).as("hash of %s", call).isEqualTo(hashOf(hashes(at).get(1)));
      harness.removeRows(random.nextInt(3) == 0 ? 1000 : random.nextInt(5));
    }
  }

  /** Compares all reads and all rows after a flush and a complete compaction. */
  private void compareAll() {
    harness.flush();
    int rounds = 0;
    while (!harness.removeRows(3)) {
      assertThat(++rounds).isLessThan(10_000);
    }
    for (long at = Math.max(1, model.compacted()); at <= model.revision(); at++) {
      range(new Call(Method.RANGE, ALL.toBuilder().setRevision(at).build()));
    }
    comparePhysical();
    restart();
    comparePhysical();
    hash(retainedRevision());
  }

  private List<KeyValue> pairsAt(long revision) {
    Call read = new Call(Method.RANGE, ALL.toBuilder().setRevision(revision).build());
    return ((RangeResponse) ((CallResult.Response) model.execute(read).get(0)).message())
        .getKvsList();
  }

  /** The pairs that are older than the compaction, and the fewest events that a watch may get. */
  private List<KeyValue> rowsOfModel() {
    long lowest = Math.max(1, model.compacted());
    List<KeyValue> rows = new ArrayList<>(pairsAt(lowest));
    rows.removeIf(kv -> kv.getModRevision() == lowest);
    List<CallResult> watches = model.execute(watch(lowest));
    WatchResponse fewest =
        (WatchResponse) ((CallResult.Response) watches.get(watches.size() - 1)).message();
    fewest.getEventsList().forEach(event -> rows.add(event.getKv()));
    return rows;
  }

  private void comparePhysical() {
    List<KeyValue> rows = new ArrayList<>();
    TreeSet<Bytes> keys = new TreeSet<>();
    long bytes = 0;
    try (DiskView view = harness.disk().openView();
        DiskView.RevisionCursor cursor = view.revisions(0)) {
      while (cursor.next()) {
        rows.add(KvMessages.encode(cursor.row().kv()));
        keys.add(cursor.row().key());
        bytes += cursor.row().countedBytes();
      }
      for (Bytes key : written) {
        assertThat(view.newest(key) != null)
            .as("newest row of %s", key)
            .isEqualTo(keys.contains(key));
      }
    }
    assertThat(rows).containsExactlyInAnyOrderElementsOf(rowsOfModel());
    assertThat(harness.disk().bytes()).isEqualTo(bytes);
    assertThat(harness.store().countedBytes()).isEqualTo(bytes);
  }
}
