package io.quorate.utl;

import static io.quorate.utl.Calls.result;

import io.quorate.base.EtcdError;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import java.util.List;
import java.util.Optional;

/**
 * The keys of the cluster that a migration writes to. Each revision of the source becomes one
 * transaction, so it gets the same revision here, as long as nobody else writes. One thread;
 * blocks.
 */
final class ClusterCopy {
  /** How often a transaction is tried whose outcome is unknown. */
  private static final int ATTEMPTS_MAX = 10;

  /** How often a hash is asked for if members lag; each attempt goes to the next one. */
  private static final int HASH_ATTEMPTS_MAX = 100;

  private final Client from;
  private final Client to;
  private final LeaseCopy leases;

  ClusterCopy(Client from, Client to, LeaseCopy leases) {
    this.from = from;
    this.to = to;
    this.leases = leases;
  }

  /** The newest revision of {@code cluster}; linearizable. */
  static long revision(Client cluster) {
    return result(cluster.range(Range.of("a").only(Range.Parts.COUNT))).revision();
  }

  /**
   * Compares all keys up to {@code revision}. What the source has compacted is compacted here
   * first, since the hashes depend on it.
   *
   * @return the hash of both
   * @throws UtlException if they differ, or the source has compacted the revision
   */
  Hash compare(long revision) throws UtlException {
    Hash source;
    try {
      source = hash(from, revision);
    } catch (ClientException.Compacted e) {
      throw failed("the source has compacted revision " + revision + ": begin with a new snapshot");
    }
    Hash copy = hash(to, revision);
    if (copy.compactRevision() < source.compactRevision()) {
      result(to.compact(source.compactRevision(), true));
      copy = hash(to, revision);
    }
    if (copy.compactRevision() != source.compactRevision()) {
      throw failed(
          "cannot compare revision %d: the source is compacted at %d, and the copy at %d"
              .formatted(revision, source.compactRevision(), copy.compactRevision()));
    }
    if (copy.hash() != source.hash()) {
      throw failed(
          "the clusters differ at revision %d: their hashes are %08x and %08x"
              .formatted(revision, source.hash(), copy.hash()));
    }
    return source;
  }

  private static Hash hash(Client cluster, long revision) {
    for (int attempt = 1; ; attempt++) {
      try {
        return result(cluster.maintenance().hashKv(revision));
      } catch (ClientException.Refused e) {
        if (attempt == HASH_ATTEMPTS_MAX || !e.error().equals(Optional.of(EtcdError.FUTURE_REV))) {
          throw e;
        }
      }
    }
  }

  /** Checks that the copy is still at {@code copied}, the last revision that was applied here. */
  void checkAt(long copied) throws UtlException {
    long now = revision(to);
    if (now != copied) {
      throw failed(
          "the copy is at revision %d instead of %d: somebody else writes to the copy; begin again"
              .formatted(now, copied));
    }
  }

  /**
   * Applies all changes of one revision.
   *
   * @throws UtlException if the transaction would get or has got another revision
   */
  void apply(long revision, List<Change> changes) throws UtlException {
    for (Change change : changes) {
      if (change.kv().lease() != 0) {
        leases.require(change.kv().lease());
      }
    }
    Txn txn = Txn.when().then(changes.stream().map(ClusterCopy::op).toArray(Op[]::new));
    long reached = 0;
    for (int attempt = 1; reached == 0; attempt++) {
      try {
        reached = result(to.txn(txn)).revision();
      } catch (ClientException.Ambiguous e) {
        if (attempt == ATTEMPTS_MAX) {
          throw failed("revision " + revision + " could not be copied: " + e.getMessage());
        }
        long now = revision(to);
        reached = now < revision ? 0 : now;
      } catch (ClientException.Refused e) {
        throw failed(refusal(revision, changes.size(), e));
      }
    }
    if (reached != revision) {
      throw failed(
          "revision %d of the source became %d: somebody else writes to the copy; begin again"
              .formatted(revision, reached));
    }
  }

  private static String refusal(long revision, int changes, ClientException.Refused e) {
    String hint =
        e.error().filter(EtcdError.TOO_MANY_OPS::equals).isPresent()
            ? "; start the members of the copy with --max-txn-ops=" + changes + " or more"
            : "";
    return "revision %d has %d changes, and was refused: %s%s"
        .formatted(revision, changes, e.getMessage(), hint);
  }

  private static Op op(Change change) {
    return change.isDelete()
        ? Delete.of(Interval.of(change.key()))
        : Put.of(change.key(), change.kv().value()).withLease(change.kv().lease());
  }

  static UtlException failed(String why) {
    return new UtlException(UtlException.Exit.ERROR, why);
  }
}
