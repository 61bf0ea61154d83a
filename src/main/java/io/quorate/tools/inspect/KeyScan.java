package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * One page of children or of a search, from ranges without values at one revision.
 *
 * <p>etcd counts every key of a range, whatever its limit, and writes wait meanwhile. Ranges that
 * all extend to the end of the prefix would therefore cost the square of its size. So a range
 * covers only the keys that share the first {@code depth} bytes with the cursor: the depth grows
 * after a range with a high count, and shrinks by one after a range that was read to its end.
 */
public final class KeyScan {
  private static final int RANGE_KEYS_MAX = 2000;

  /** A range that counts more keys costs more than the round trips of narrower ones. */
  private static final int CHEAP_KEYS_MAX = 20_000;

  /** How many bytes after the prefix a range may fix; each may cost a round trip. */
  private static final int DEPTH_BYTES_MAX = 48;

  private static final int PAGE_RANGES_MAX = 128;
  private static final int PAGE_READ_KEYS_MAX = 100_000;
  private static final int PAGE_COUNTED_KEYS_MAX = 2_000_000;

  /** The smallest key; as a range end, it means no upper bound. */
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  private final Function<RangeRequest, RangeResponse> store;
  private final Bytes prefix;
  private final Page page;
  private final ResponseHeader header;
  private final long revision;

  /** The first key that is neither visited nor skipped; empty after the last one. */
  private Bytes cursor;

  private int depth;
  private long visited;

  private KeyScan(
      Function<RangeRequest, RangeResponse> store,
      ByteString prefix,
      ByteString from,
      long limit,
      long revision) {
    this.store = store;
    this.prefix = bytes(prefix);
    this.page = new Page(limit);
    Bytes first = Interval.prefix(this.prefix).key();
    RangeRequest.Builder probe = RangeRequest.newBuilder().setKey(proto(first)).setCountOnly(true);
    this.header = store.apply(probe.setRevision(revision).build()).getHeader();
    this.revision = revision > 0 ? revision : header.getRevision();
    this.cursor = first;
    if (bytes(from).compareTo(first) > 0) {
      advanceTo(bytes(from));
    }
    this.depth = from.size();
  }

  /** One page of children, from the ranges that {@code store} answers. */
  public static ChildrenResponse children(
      Function<RangeRequest, RangeResponse> store, ChildrenRequest request) {
    KeyScan scan =
        new KeyScan(
            store,
            request.getPrefix(),
            request.getFrom(),
            request.getLimit(),
            request.getRevision());
    Bytes given = bytes(request.getSeparator());
    BytePattern separator = new BytePattern(given.isEmpty() ? Bytes.utf8("/") : given, false);
    ChildrenResponse.Builder response = ChildrenResponse.newBuilder().setHeader(scan.header);
    scan.run(pair -> {
      int end = separator.endIn(bytes(pair.getKey()), scan.prefix.size());
      if (end == BytePattern.ABSENT) {
        response.addChildren(Child.newBuilder().setKey(summary(pair, -1)));
        scan.page.add(pair.getKey().size());
        return after(pair);
      }
      ByteString child = pair.getKey().substring(0, end);
      response.addChildren(Child.newBuilder().setPrefix(child));
      scan.page.add(child.size());
      return Interval.prefix(bytes(child)).end();
    });
    return response.setNext(proto(scan.cursor)).build();
  }

  /** One page of a search, from the ranges that {@code store} answers. */
  public static SearchResponse search(
      Function<RangeRequest, RangeResponse> store, SearchRequest request) {
    KeyScan scan =
        new KeyScan(
            store,
            request.getPrefix(),
            request.getFrom(),
            request.getLimit(),
            request.getRevision());
    BytePattern part = new BytePattern(bytes(request.getPart()), request.getIgnoreCase());
    SearchResponse.Builder response = SearchResponse.newBuilder().setHeader(scan.header);
    scan.run(pair -> {
      if (part.isIn(bytes(pair.getKey()), scan.prefix.size())) {
        response.addKeys(summary(pair, -1));
        scan.page.add(pair.getKey().size());
      }
      return after(pair);
    });
    return response.setNext(proto(scan.cursor)).setScanned(scan.visited).build();
  }

  /** Visits keys until the page or its budget ends. The visitor returns where to go on. */
  private void run(Function<KeyValue, Bytes> visitor) {
    long read = 0;
    long counted = 0;
    for (int ranges = 0; ranges < PAGE_RANGES_MAX && !cursor.isEmpty(); ranges++) {
      int most = Math.min(cursor.size(), prefix.size() + DEPTH_BYTES_MAX);
      depth = Math.max(prefix.size(), Math.min(depth, most));
      Bytes end = Interval.prefix(cursor.slice(0, depth)).end();
      RangeResponse range = read(end);
      for (KeyValue pair : range.getKvsList()) {
        if (!cursor.isEmpty() && bytes(pair.getKey()).compareTo(cursor) >= 0) {
          if (page.isFull()) {
            cursor = bytes(pair.getKey());
            return;
          }
          visited++;
          advanceTo(visitor.apply(pair));
        }
      }
      if (!range.getMore()) {
        advanceTo(end);
        depth--;
      } else if (range.getCount() > CHEAP_KEYS_MAX) {
        depth = commonLength(range.getKvsList());
      }
      read += range.getKvsCount();
      counted += range.getCount();
      if (read >= PAGE_READ_KEYS_MAX || counted >= PAGE_COUNTED_KEYS_MAX) {
        return;
      }
    }
  }

  private RangeResponse read(Bytes end) {
    return store.apply(
        RangeRequest.newBuilder()
            .setKey(proto(cursor))
            .setRangeEnd(proto(end))
            .setRevision(revision)
            .setLimit(RANGE_KEYS_MAX)
            .setKeysOnly(true)
            .build());
  }

  /** Moves the cursor to the end of a range, unless it has passed that. */
  private void advanceTo(Bytes end) {
    if (end.equals(ZERO) || !end.startsWith(prefix)) {
      cursor = Bytes.EMPTY;
    } else if (!cursor.isEmpty() && end.compareTo(cursor) > 0) {
      cursor = end;
    }
  }

  private static int commonLength(List<KeyValue> sorted) {
    return Arrays.mismatch(
        sorted.get(0).getKey().toByteArray(), sorted.get(sorted.size() - 1).getKey().toByteArray());
  }

  /** Describes a key without its value; {@code valueBytes} is -1 if the size is unknown. */
  public static KeySummary summary(KeyValue pair, long valueBytes) {
    return KeySummary.newBuilder()
        .setKey(pair.getKey())
        .setCreateRevision(pair.getCreateRevision())
        .setModRevision(pair.getModRevision())
        .setVersion(pair.getVersion())
        .setLease(pair.getLease())
        .setValueBytes(valueBytes)
        .build();
  }

  private static Bytes after(KeyValue pair) {
    return bytes(pair.getKey()).concat(ZERO);
  }

  private static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  private static ByteString proto(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }
}
