package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.client.flow.Publishers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Function;

/**
 * Adds a prefix to the keys of requests and removes it from the keys of results. Without a prefix,
 * the methods that {@link Client} calls return their arguments. Source: etcd's {@code
 * client/v3/namespace}.
 *
 * <p>The prefix alone is not a key of the namespace, since it would be the empty key there. A
 * request for the empty key is sent without the prefix, so that the member refuses it as usual.
 */
record Namespace(Bytes prefix) {
  /** The whole store. */
  static final Namespace NONE = new Namespace(Bytes.EMPTY);

  /** The namespace {@code inner} within this one. */
  Namespace nested(Bytes inner) {
    return new Namespace(prefix.concat(inner));
  }

  // Requests.

  Range prefixed(Range range) {
    return prefix.isEmpty() ? range : range.over(prefixed(range.keys()));
  }

  Put prefixed(Put put) {
    if (prefix.isEmpty() || put.key().isEmpty()) {
      return put;
    }
    return new Put(
        prefix.concat(put.key()),
        put.value(),
        put.lease(),
        put.returnsPrevious(),
        put.keepsValue(),
        put.keepsLease());
  }

  Delete prefixed(Delete delete) {
    return prefix.isEmpty()
        ? delete
        : new Delete(prefixed(delete.keys()), delete.returnsPrevious());
  }

  Txn prefixed(Txn txn) {
    if (prefix.isEmpty()) {
      return txn;
    }
    return new Txn(
        txn.compares().stream().map(this::prefixed).toList(),
        txn.then().stream().map(this::addToOp).toList(),
        txn.otherwise().stream().map(this::addToOp).toList());
  }

  Watch prefixed(Watch watch) {
    if (prefix.isEmpty()) {
      return watch;
    }
    // A member does not refuse a watch of the empty key, but takes the smallest key in its place.
    Interval keys = watch.keys();
    Interval fromKey = new Interval(Interval.from(keys.key()).key(), keys.end());
    return new Watch(
        prefixed(fromKey), watch.begin(), watch.filter(), watch.returnsPrevious(), watch.quiet());
  }

  private Interval prefixed(Interval keys) {
    if (keys.key().isEmpty()) {
      return Interval.of(Bytes.EMPTY);
    }
    Bytes first = prefix.concat(keys.key());
    if (keys.isSingle()) {
      return Interval.of(first);
    }
    boolean isOpen = keys.end().equals(Interval.all().end());
    return new Interval(first, isOpen ? Interval.prefix(prefix).end() : prefix.concat(keys.end()));
  }

  private Compare prefixed(Compare compare) {
    Interval keys = prefixed(compare.keys());
    return switch (compare) {
      case Compare.OfNumber of -> new Compare.OfNumber(keys, of.field(), of.is(), of.number());
      case Compare.OfValue of -> new Compare.OfValue(keys, of.is(), of.value());
    };
  }

  private Op addToOp(Op op) {
    return switch (op) {
      case Range range -> prefixed(range);
      case Put put -> prefixed(put);
      case Delete delete -> prefixed(delete);
      case Txn txn -> prefixed(txn);
    };
  }

  // Results.

  /** Returns {@code decode}, followed by the removal of the prefix. */
  @SuppressWarnings("unchecked") // A result keeps its class.
  <A, R extends OpResult> Function<A, R> removing(Function<A, R> decode) {
    return prefix.isEmpty() ? decode : response -> (R) remove(decode.apply(response));
  }

  Publisher<KeyValue> removeFromKeys(Publisher<KeyValue> kvs) {
    return prefix.isEmpty() ? kvs : Publishers.map(kvs, this::remove);
  }

  Publisher<WatchSignal> removeFromSignals(Publisher<WatchSignal> signals) {
    return prefix.isEmpty() ? signals : Publishers.map(signals, this::remove);
  }

  /** Those of {@code keys} that are in the namespace, without the prefix. */
  List<Bytes> select(List<Bytes> keys) {
    if (prefix.isEmpty()) {
      return keys;
    }
    return keys.stream()
        .filter(key -> key.size() > prefix.size() && key.startsWith(prefix))
        .map(this::remove)
        .toList();
  }

  KeyValue remove(KeyValue kv) {
    if (prefix.isEmpty()) {
      return kv;
    }
    return new KeyValue(
        remove(kv.key()),
        kv.value(),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  private Bytes remove(Bytes key) {
    return key.slice(prefix.size(), key.size());
  }

  private List<KeyValue> remove(List<KeyValue> kvs) {
    return kvs.stream().map(this::remove).toList();
  }

  private Optional<KeyValue> remove(Optional<KeyValue> kv) {
    return kv.map(this::remove);
  }

  private OpResult remove(OpResult result) {
    return switch (result) {
      case RangeResult range ->
          new RangeResult(range.revision(), remove(range.kvs()), range.count(), range.more());
      case PutResult put -> new PutResult(put.revision(), remove(put.previous()));
      case DeleteResult delete ->
          new DeleteResult(delete.revision(), delete.deleted(), remove(delete.previous()));
      case TxnResult txn ->
          new TxnResult(
              txn.revision(), txn.succeeded(), txn.results().stream().map(this::remove).toList());
    };
  }

  private WatchSignal remove(WatchSignal signal) {
    return switch (signal) {
      case WatchSignal.Listing part ->
          new WatchSignal.Listing(
              part.revision(), remove(part.kvs()), part.isFirst(), part.isLast());
      case WatchSignal.Changes changes ->
          new WatchSignal.Changes(
              changes.revision(), changes.changes().stream().map(this::remove).toList());
      case WatchSignal.Bookmark _, WatchSignal.Resync _ -> signal;
    };
  }

  private Change remove(Change change) {
    return new Change(change.kind(), remove(change.kv()), remove(change.previous()));
  }
}
