package io.quorate.client.wire.eligibility;

import com.google.protobuf.MessageLite;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchResponse;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a client knows about its store: the cluster ID, and the highest revision in any response. A
 * restore or a wipe may keep the cluster ID, but then it usually lowers the revision. Thread-safe.
 */
public final class KnownStore {
  private final AtomicLong revision = new AtomicLong();
  private volatile long clusterId;
  private volatile boolean isReachedDirectly;

  /**
   * With a {@code clusterId} of 0, the store is that of the first member that identifies itself.
   */
  public KnownStore(long clusterId) {
    this.clusterId = clusterId;
  }

  public long clusterId() {
    return clusterId;
  }

  /** Whether {@code id} is the cluster of the store. Called on the first I/O thread. */
  public boolean accepts(long id) {
    if (clusterId == 0) {
      clusterId = id;
    }
    return clusterId == id;
  }

  /** Whether a member of the store has been reached at a URL that it advertises. */
  public boolean isReachedDirectly() {
    return isReachedDirectly;
  }

  public void onReachedDirectly() {
    isReachedDirectly = true;
  }

  /** The store has reached at least this revision; 0 before the first response. */
  public long revision() {
    return revision.get();
  }

  /** Records the revision of a response that a program may rely on. */
  public void observe(MessageLite response) {
    long seen = revisionOf(response);
    if (seen > revision.get()) {
      revision.accumulateAndGet(seen, Math::max);
    }
  }

  private static long revisionOf(MessageLite response) {
    if (response instanceof RangeResponse range) {
      return range.getHeader().getRevision();
    } else if (response instanceof PutResponse put) {
      return put.getHeader().getRevision();
    } else if (response instanceof TxnResponse txn) {
      return txn.getHeader().getRevision();
    } else if (response instanceof WatchResponse watch) {
      return watch.getHeader().getRevision();
    } else if (response instanceof DeleteRangeResponse delete) {
      return delete.getHeader().getRevision();
    } else if (response instanceof LeaseKeepAliveResponse keepAlive) {
      return keepAlive.getHeader().getRevision();
    } else if (response instanceof LeaseGrantResponse grant) {
      return grant.getHeader().getRevision();
    }
    return 0;
  }
}
