package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.KeyScan;
import io.quorate.tools.inspect.PastReads;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Blocking reads of keys. Thread-safe.
 *
 * @param isSerializable whether they need no leader, and may be stale
 * @param members those whose undo history may be read
 */
record KeyReader(
    BlockingChannel link, boolean isSerializable, Supplier<List<GrpcChannel>> members) {
  RangeResponse call(RangeRequest request) {
    return link.call(
        isSerializable ? RpcMethods.RANGE.with(Idempotency.SERIALIZABLE) : RpcMethods.RANGE,
        request.toBuilder().setSerializable(isSerializable).build());
  }

  ChildrenResponse children(ChildrenRequest request) {
    return isSerializable
        ? KeyScan.children(this::call, request)
        : inspector(request.getWithDeleted()).children(request);
  }

  SearchResponse search(SearchRequest request) {
    return isSerializable
        ? KeyScan.search(this::call, request)
        : inspector(request.getWithDeleted()).search(request);
  }

  /** Its calls are always linearizable. */
  Inspector inspector(boolean withUndo) {
    Inspector plain = new Inspector(link.channel());
    return withUndo ? plain.withUndo(members) : plain;
  }

  /** Reads a key at a revision, or for 0 now. */
  RangeResponse read(ByteString key, long revision) {
    try {
      return call(range(key, revision).build());
    } catch (Failure e) {
      if (e.code() != Code.COMPACTED) {
        throw e;
      }
      // A compaction keeps the version that was current, however old it is.
      RangeResponse kept = call(range(key, readable(key, revision)).build());
      if (found(kept).filter(kv -> kv.getModRevision() <= revision).isPresent()) {
        return kept;
      }
      if (isSerializable) {
        throw e;
      }
      PastReads past = new PastReads(inspector(true));
      RangeResponse retired = past.range(range(key, revision).build());
      if (found(retired).isEmpty() && !past.omissions().isEmpty()) {
        throw e;
      }
      return retired;
    }
  }

  /**
   * The oldest revision that can be read, but none before {@code wanted}. Bisects, since etcd does
   * not report the revision of its compaction.
   */
  long readable(ByteString key, long wanted) {
    long low = wanted - 1;
    long high = revision(key, 0);
    for (long guess = wanted; high - low > 1; guess = low + (high - low) / 2) {
      try {
        revision(key, guess);
        high = guess;
      } catch (Failure e) {
        if (e.code() != Code.COMPACTED) {
          throw e;
        }
        low = guess;
      }
    }
    return high;
  }

  /** The revision of the store. Fails unless {@code key} can be read {@code at} a revision. */
  long revision(ByteString key, long at) {
    RangeRequest request = range(key, at).setCountOnly(true).build();
    return call(request).getHeader().getRevision();
  }

  static RangeRequest.Builder range(ByteString key, long revision) {
    return RangeRequest.newBuilder().setKey(key).setRevision(revision);
  }

  static Optional<KeyValue> found(RangeResponse response) {
    return response.getKvsList().stream().findFirst();
  }
}
