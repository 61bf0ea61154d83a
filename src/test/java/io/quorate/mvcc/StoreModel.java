package io.quorate.mvcc;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a store, without regard to speed: the list of all writes. Every read
 * replays the list from its beginning.
 */
final class StoreModel {
  /** One write: the resulting pair, and its sub revision. */
  record Write(MvccKeyValue kv, int sub) {}

  /** An event: the pair, and that of the previous revision. */
  record Change(MvccKeyValue kv, @Nullable MvccKeyValue previous) {}

  private final List<Write> writes = new ArrayList<>();
  private final Set<Long> leases = new HashSet<>();
  private long revision = 1;
  private long compacted = -1;

  long revision() {
    return revision;
  }

  long compacted() {
    return compacted;
  }

  void grant(long lease) {
    leases.add(lease);
  }

  void compact(long at) {
    if (at <= compacted) {
      throw EtcdError.COMPACTED.exception();
    }
    if (at > revision) {
      throw EtcdError.FUTURE_REV.exception();
    }
    compacted = at;
  }

  /** The live pairs at a revision, writes of an unfinished transaction included. */
  TreeMap<Bytes, MvccKeyValue> at(long requested) {
    TreeMap<Bytes, MvccKeyValue> pairs = new TreeMap<>();
    for (Write write : writes) {
      if (write.kv().modRevision() <= requested) {
        if (write.kv().version() == 0) {
          pairs.remove(write.kv().key());
        } else {
          pairs.put(write.kv().key(), write.kv());
        }
      }
    }
    return pairs;
  }

  private static Map<Bytes, MvccKeyValue> in(KeyRange keys, TreeMap<Bytes, MvccKeyValue> pairs) {
    TreeMap<Bytes, MvccKeyValue> part = new TreeMap<>(pairs);
    part.keySet().removeIf(key -> key.compareTo(keys.from()) < 0);
    Bytes to = keys.to();
    part.keySet().removeIf(key -> to != null && key.compareTo(to) >= 0);
    return part;
  }

  KvOpResult.Range range(KvOp.Range range) {
    check(range.revision());
    return range(range, revision);
  }

  private void check(long requested) {
    if (requested > revision) {
      throw EtcdError.FUTURE_REV.exception();
    }
    if (requested > 0 && requested < compacted) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  private KvOpResult.Range range(KvOp.Range range, long newest) {
    var all = in(range.keys(), at(range.revision() > 0 ? range.revision() : newest)).values();
    if (range.countOnly()) {
      return new KvOpResult.Range(newest, List.of(), false, all.size());
    }
    List<MvccKeyValue> kvs = new ArrayList<>(all);
    KvOp.RevisionBounds bounds = range.bounds();
    boolean bounded =
        bounds.minMod() + bounds.maxMod() + bounds.minCreate() + bounds.maxCreate() > 0;
    if (range.limit() > 0 && !bounded && range.sort().order() == KvOp.SortOrder.NONE) {
      kvs = new ArrayList<>(kvs.subList(0, (int) Math.min(kvs.size(), range.limit() + 1)));
    }
    kvs.removeIf(kv -> bounds.maxMod() > 0 && kv.modRevision() > bounds.maxMod());
    kvs.removeIf(kv -> kv.modRevision() < bounds.minMod());
    kvs.removeIf(kv -> bounds.maxCreate() > 0 && kv.createRevision() > bounds.maxCreate());
    kvs.removeIf(kv -> kv.createRevision() < bounds.minCreate());
    kvs.sort(order(range));
    boolean more = range.limit() > 0 && kvs.size() > range.limit();
    if (more) {
      kvs = kvs.subList(0, (int) range.limit());
    }
    if (range.keysOnly()) {
      kvs = kvs.stream().map(StoreModel::withoutValue).toList();
    }
    return new KvOpResult.Range(newest, kvs, more, all.size());
  }

  private static MvccKeyValue withoutValue(MvccKeyValue kv) {
    return new MvccKeyValue(
        kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), Bytes.EMPTY, kv.lease());
  }

  private static Comparator<MvccKeyValue> order(KvOp.Range range) {
    Comparator<MvccKeyValue> by =
        switch (range.sort().target()) {
          case KEY -> Comparator.comparing(MvccKeyValue::key);
          case VERSION -> Comparator.comparing(MvccKeyValue::version);
          case CREATE -> Comparator.comparing(MvccKeyValue::createRevision);
          case MOD -> Comparator.comparing(MvccKeyValue::modRevision);
          case VALUE -> Comparator.comparing(MvccKeyValue::value);
        };
    return range.sort().order() == KvOp.SortOrder.DESCEND ? Collections.reverseOrder(by) : by;
  }

  /** Executes {@code op}; throws before it writes anything. */
  KvOpResult write(KvOp op) {
    Map<KvOp.Txn, Boolean> conditions = new java.util.IdentityHashMap<>();
    check(op, conditions);
    int before = writes.size();
    KvOpResult result = run(op, conditions, before);
    if (writes.size() > before) {
      revision++;
    }
    return result;
  }

  private void check(KvOp op, Map<KvOp.Txn, Boolean> conditions) {
    if (op instanceof KvOp.Txn txn) {
      decide(txn, conditions);
      checkChosen(txn, conditions);
    } else {
      checkChosen(op, conditions);
    }
  }

  private void decide(KvOp.Txn txn, Map<KvOp.Txn, Boolean> conditions) {
    conditions.put(txn, txn.compares().stream().allMatch(this::holds));
    chosen(txn, conditions).stream()
        .filter(KvOp.Txn.class::isInstance)
        .forEach(each -> decide((KvOp.Txn) each, conditions));
  }

  private static List<KvOp> chosen(KvOp.Txn txn, Map<KvOp.Txn, Boolean> conditions) {
    return conditions.get(txn) ? txn.success() : txn.failure();
  }

  private void checkChosen(KvOp op, Map<KvOp.Txn, Boolean> conditions) {
    if (op instanceof KvOp.Txn txn) {
      chosen(txn, conditions).forEach(each -> checkChosen(each, conditions));
    } else if (op instanceof KvOp.Range range) {
      check(range.revision());
    } else if (op instanceof KvOp.Put put) {
      if (put.lease() != 0 && !leases.contains(put.lease())) {
        throw EtcdError.LEASE_NOT_FOUND.exception();
      }
      boolean keeps = put.ignoreValue() || put.ignoreLease();
      if (keeps && !at(revision).containsKey(put.key())) {
        throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }

  private boolean holds(KvOp.Compare compare) {
    List<MvccKeyValue> kvs = new ArrayList<>(in(compare.keys(), at(revision)).values());
    if (kvs.isEmpty()) {
      if (compare.target() == KvOp.Target.VALUE) {
        return false;
      }
      kvs.add(MvccKeyValue.tombstone(Bytes.EMPTY, 0));
    }
    return kvs.stream().allMatch(kv -> holds(compare, kv));
  }

  private static boolean holds(KvOp.Compare compare, MvccKeyValue kv) {
    int sign =
        switch (compare.target()) {
          case VERSION -> Long.signum(kv.version() - compare.number());
          case CREATE -> Long.signum(kv.createRevision() - compare.number());
          case MOD -> Long.signum(kv.modRevision() - compare.number());
          case LEASE -> Long.signum(kv.lease() - compare.number());
          case VALUE -> Integer.signum(kv.value().compareTo(compare.value()));
        };
    return switch (compare.relation()) {
      case EQUAL -> sign == 0;
      case GREATER -> sign == 1;
      case LESS -> sign == -1;
      case NOT_EQUAL -> sign != 0;
    };
  }

  private KvOpResult run(KvOp op, Map<KvOp.Txn, Boolean> conditions, int before) {
    long next = revision + 1;
    TreeMap<Bytes, MvccKeyValue> now = at(next);
    if (op instanceof KvOp.Put put) {
      MvccKeyValue old = now.get(put.key());
      MvccKeyValue kv =
          new MvccKeyValue(
              put.key(),
              old == null ? next : old.createRevision(),
              next,
              old == null ? 1 : old.version() + 1,
              put.ignoreValue() && old != null ? old.value() : put.value(),
              put.ignoreLease() ? (old == null ? 0 : old.lease()) : put.lease());
      writes.add(new Write(kv, writes.size() - before));
      return new KvOpResult.Put(next, put.prevKv() ? old : null);
    }
    if (op instanceof KvOp.DeleteRange delete) {
      List<MvccKeyValue> old = List.copyOf(in(delete.keys(), now).values());
      for (MvccKeyValue kv : old) {
        writes.add(new Write(MvccKeyValue.tombstone(kv.key(), next), writes.size() - before));
      }
      return new KvOpResult.DeleteRange(
          shown(before), old.size(), delete.prevKv() ? old : List.of());
    }
    if (op instanceof KvOp.Range range) {
      return range(range, shown(before));
    }
    KvOp.Txn txn = (KvOp.Txn) op;
    List<KvOpResult> results = new ArrayList<>();
    chosen(txn, conditions).forEach(each -> results.add(run(each, conditions, before)));
    return new KvOpResult.Txn(shown(before), conditions.get(txn), results);
  }

  private long shown(int before) {
    return writes.size() > before ? revision + 1 : revision;
  }

  /** The events of the revisions {@code from} to {@code to}. */
  List<Change> changes(long from, long to) {
    List<Change> changes = new ArrayList<>();
    for (Write write : writes) {
      long main = write.kv().modRevision();
      if (main >= from && main <= to) {
        MvccKeyValue previous =
            main - 1 < compacted || write.kv().createRevision() == main
                ? null
                : at(main - 1).get(write.kv().key());
        changes.add(new Change(write.kv(), previous));
      }
    }
    return changes;
  }

  /** The writes that remain when a compaction has removed all obsolete rows. */
  List<Write> physical() {
    return physical(compacted);
  }

  private List<Write> physical(long at) {
    TreeMap<Bytes, Write> newest = newest(at);
    return writes.stream()
        .filter(
            write -> {
              long main = write.kv().modRevision();
              boolean gone = write.kv().isTombstone() && main < at;
              return main > at || (newest.get(write.kv().key()) == write && !gone);
            })
        .toList();
  }

  private TreeMap<Bytes, Write> newest(long at) {
    TreeMap<Bytes, Write> newest = new TreeMap<>();
    for (Write write : writes) {
      if (write.kv().modRevision() <= at) {
        newest.put(write.kv().key(), write);
      }
    }
    return newest;
  }

  /** The hash at {@code requested} as HashKV computes it. */
  int hash(long requested) {
    TreeMap<Bytes, Write> kept = newest(requested);
    kept.values().removeIf(write -> write.kv().isTombstone());
    return hash(compacted, requested, new HashSet<>(kept.values()));
  }

  /** The hash that a compaction at {@code requested} takes after one at {@code previous}. */
  int compactionHash(long previous, long requested) {
    TreeMap<Bytes, Write> kept = newest(requested);
    kept.values()
        .removeIf(write -> write.kv().isTombstone() && write.kv().modRevision() != requested);
    return hash(previous, requested, new HashSet<>(kept.values()));
  }

  private int hash(long below, long requested, Set<Write> kept) {
    CRC32C crc = new CRC32C();
    crc.update(new byte[] {'k', 'e', 'y'});
    for (Write write : physical(below)) {
      long main = write.kv().modRevision();
      boolean scheduled = main <= below && !kept.isEmpty() && !kept.contains(write);
      if (main > requested || scheduled || (main == below && write.kv().isTombstone())) {
        continue;
      }
      ByteWriter key = new ByteWriter(18).putLong(main).put('_').putLong(write.sub());
      crc.update((write.kv().isTombstone() ? key.put('t') : key).toBytes().unsafeArray());
      crc.update(message(write.kv()));
    }
    return (int) crc.getValue();
  }

  private static byte[] message(MvccKeyValue kv) {
    return io.quorate.proto.etcd.KeyValue.newBuilder()
        .setKey(com.google.protobuf.ByteString.copyFrom(kv.key().unsafeArray()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.isTombstone() ? 0 : kv.modRevision())
        .setVersion(kv.version())
        .setValue(com.google.protobuf.ByteString.copyFrom(kv.value().unsafeArray()))
        .setLease(kv.lease())
        .build()
        .toByteArray();
  }
}
