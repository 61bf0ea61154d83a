package io.quorate.client;

import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Reads a range in pages, all at the revision of the first. A page has about {@value #PAGE_BYTES}
 * bytes; the previous page determines how many keys that is. Not thread-safe, and only one page may
 * be in flight.
 */
final class Pager {
  /** The approximate size of a page. */
  static final int PAGE_BYTES = 512 * 1024;

  private static final int FIRST_KEYS = 64;
  private static final int KEYS_MAX = 8_192;

  /** The largest growth of the number of keys from one page to the next. */
  private static final int GROWTH_MAX = 8;

  /** The overhead of a key, so that empty values do not count as nothing. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final Transport channel;
  private Range rest;
  private long remaining;
  private long pageKeys = FIRST_KEYS;

  /**
   * One page.
   *
   * @param revision the revision of all pages
   * @param kvs the keys in order
   * @param isLast whether it is the last page
   */
  record Page(long revision, List<KeyValue> kvs, boolean isLast) {}

  Pager(Transport channel, Range range) {
    this.channel = channel;
    this.rest = range;
    this.remaining = range.limit() == 0 ? Long.MAX_VALUE : range.limit();
  }

  static RpcMethod<io.quorate.proto.etcd.RangeRequest, io.quorate.proto.etcd.RangeResponse> method(
      Range range) {
    return range.isSerializable()
        ? RpcMethods.RANGE.with(Idempotency.SERIALIZABLE)
        : RpcMethods.RANGE;
  }

  /** Reads the next page. Fails with {@link ClientException}. */
  CompletionStage<Page> next() {
    // Any sort order but that by key requires the whole range to find the first page.
    boolean isWhole = !rest.order().equals(Range.Order.KEY) || rest.keys().isSingle();
    Range request = isWhole ? rest : rest.limit(Math.min(pageKeys, remaining));
    return channel.callForPage(
        method(request),
        EtcdRequests.range(request),
        response -> {
          RangeResult result = EtcdResponses.range(response);
          return isWhole ? new Page(result.revision(), result.kvs(), true) : toPage(result);
        });
  }

  /**
   * Like {@link #next}, for a range whose rest is to be streamed. A member counts all keys of a
   * range for each page, and 64 values may have 100 MB. So if the revision is known, this reads
   * only the first possible key.
   */
  CompletionStage<Page> first() {
    Interval keys = rest.keys();
    if (rest.revision() <= 0
        || !rest.order().equals(Range.Order.KEY)
        || keys.isSingle()
        || !keys.contains(keys.key())) {
      return next();
    }
    return channel.callForPage(
        method(rest),
        EtcdRequests.range(rest.over(Interval.of(keys.key()))),
        response -> {
          List<KeyValue> kvs = EtcdResponses.range(response).kvs();
          advance(kvs);
          return new Page(rest.revision(), kvs, remaining == 0);
        });
  }

  private Page toPage(RangeResult result) {
    List<KeyValue> kvs = result.kvs();
    if (rest.revision() == 0) {
      rest = rest.at(result.revision());
    }
    boolean isLast = kvs.isEmpty() || !result.more() || kvs.size() >= remaining;
    if (!kvs.isEmpty()) {
      pageKeys = nextPageKeys(kvs);
    }
    advance(kvs);
    return new Page(rest.revision(), kvs, isLast);
  }

  /** The part of the range that is still to be read, at the revision of the first page. */
  Range rest() {
    return remaining == Long.MAX_VALUE ? rest.limit(0) : rest.limit(remaining);
  }

  /** Continues after {@code kvs}, wherever they were read. */
  void advance(List<KeyValue> kvs) {
    if (!kvs.isEmpty()) {
      remaining = remaining == Long.MAX_VALUE ? remaining : remaining - kvs.size();
      rest = rest.over(rest.keys().after(kvs.get(kvs.size() - 1).key()));
    }
  }

  private static long nextPageKeys(List<KeyValue> kvs) {
    long bytes = 0;
    for (KeyValue kv : kvs) {
      bytes += kv.key().size() + kv.value().size() + KEY_OVERHEAD_BYTES;
    }
    long fitting = (long) kvs.size() * PAGE_BYTES / bytes;
    return Math.max(1, Math.min(KEYS_MAX, Math.min(fitting, (long) kvs.size() * GROWTH_MAX)));
  }
}
