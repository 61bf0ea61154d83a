package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.SystemTable;
import java.util.Optional;

/**
 * The granted TTLs of leases that have ended, for backups. An ID may be granted again, so a TTL
 * belongs to the revisions after its grant, up to the last one before its end.
 *
 * <p>A TTL is kept until two compactions have passed it, so that a backup which has just received a
 * write can still ask. No result of a command depends on this table. So a member may lack rows, if
 * an earlier release has applied their entries, and then the TTL is unknown.
 *
 * <pre>
 * 0                        first, next number, expired    the queue, in the order of the ends
 * 1 | number (8)           id (8) | last (8)              an element of the queue
 * 2 | id (8) | last (8)    the row of the lease
 * </pre>
 */
public final class EndedLeases {
  /** Stands for a TTL that is not known. */
  public static final long UNKNOWN_TTL = 0;

  /** The most leases that are kept, if the store is not compacted. Each takes about 100 bytes. */
  static final int LEASES_MAX = 1_000_000;

  /** How many leases are forgotten at most when another one ends, and at a compaction. */
  private static final int REMOVED_PER_END_MAX = 4;

  private static final int REMOVED_PER_COMPACTION_MAX = 1_000;

  private static final Bytes QUEUE = Bytes.wrap(new byte[] {0});
  private static final Bytes ELEMENT = Bytes.wrap(new byte[] {1});
  private static final Bytes LEASE = Bytes.wrap(new byte[] {2});

  /**
   * @param expired leases whose last revision is below this one are no longer needed
   */
  private record Queue(long first, long next, long expired) {}

  private final KvStore store;
  private final int leasesMax;

  /** Writes to {@code store}, within its batches. */
  EndedLeases(KvStore store, int leasesMax) {
    this.store = store;
    this.leasesMax = leasesMax;
  }

  /** The TTL in seconds with which lease {@code id} existed at {@code revision}, if it is known. */
  public static long ttlAt(StoreView view, long id, long revision) {
    Bytes ofId = LEASE.concat(Bytes.ofLong(id));
    return view.firstTableRow(SystemTable.ENDED_LEASE, ofId, ofId.concat(Bytes.ofLong(revision)))
        .or(() -> view.firstTableRow(SystemTable.LEASE, Bytes.ofLong(id), Bytes.ofLong(id)))
        .map(row -> ReplicatedLease.decode(id, row))
        .filter(lease -> lease.grantedAfter() < revision && revision <= view.revision())
        .map(ReplicatedLease::ttl)
        .orElse(UNKNOWN_TTL);
  }

  /** Keeps {@code lease}, which has existed up to revision {@code last}. */
  void add(ReplicatedLease lease, long last) {
    if (lease.grantedAfter() >= last) {
      return;
    }
    Queue queue = queue();
    Bytes place = Bytes.ofLong(lease.id()).concat(Bytes.ofLong(last));
    store.putTable(SystemTable.ENDED_LEASE, element(queue.next), place);
    store.putTable(SystemTable.ENDED_LEASE, LEASE.concat(place), lease.withRemaining(0).encode());
    trim(new Queue(queue.first, queue.next + 1, queue.expired), REMOVED_PER_END_MAX);
  }

  /** A compaction follows the one at {@code previous}. */
  void compactedAfter(long previous) {
    Queue queue = queue();
    if (queue.first < queue.next) {
      trim(new Queue(queue.first, queue.next, Math.max(0, previous)), REMOVED_PER_COMPACTION_MAX);
    }
  }

  private void trim(Queue queue, int removedMax) {
    long first = queue.first;
    for (; first < Math.min(queue.next, queue.first + removedMax); first++) {
      Optional<Bytes> place = get(element(first));
      boolean isNeeded = place.filter(at -> at.longAt(Long.BYTES) >= queue.expired).isPresent();
      if (isNeeded && queue.next - first <= leasesMax) {
        break;
      }
      store.putTable(SystemTable.ENDED_LEASE, element(first), null);
      place.ifPresent(at -> store.putTable(SystemTable.ENDED_LEASE, LEASE.concat(at), null));
    }
    ByteWriter row = new ByteWriter(32).putVarLong(first).putVarLong(queue.next);
    store.putTable(SystemTable.ENDED_LEASE, QUEUE, row.putVarLong(queue.expired).toBytes());
  }

  private Queue queue() {
    return get(QUEUE)
        .map(ByteReader::new)
        .map(in -> new Queue(in.getVarLong(), in.getVarLong(), in.getVarLong()))
        .orElse(new Queue(0, 0, 0));
  }

  private static Bytes element(long number) {
    return ELEMENT.concat(Bytes.ofLong(number));
  }

  private Optional<Bytes> get(Bytes key) {
    return store.view().firstTableRow(SystemTable.ENDED_LEASE, key, key);
  }
}
