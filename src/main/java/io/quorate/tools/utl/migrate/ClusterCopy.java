package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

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

  /** The defaults of {@code --max-txn-ops} and {@code --max-request-bytes}. */
  private static final int DEFAULT_OPS_MAX = 128;

  private static final int DEFAULT_BYTES_MAX = 1536 << 10;

  /** Upper bounds of what a request and an operation need besides keys and values. */
  private static final int REQUEST_OVERHEAD_BYTES = 1024;

  private static final int OP_OVERHEAD_BYTES = 40;

  /** How long the cause of a failure is looked for. */
  private static final int CAUSE_SECONDS_MAX = 10;

  private static final String OTHER_WRITER = "another client is writing to the copy";

  /** A read that only asks for the revision. */
  static final Range REVISION = Range.of("a").only(Range.Parts.COUNT);

  /**
   * Both clusters have the same keys at a revision.
   *
   * @param evidence how that is known, for the user
   */
  record Match(long revision, String evidence) {
    @Override
    public String toString() {
      return "revision " + revision + ", " + evidence;
    }
  }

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
    return result(cluster.range(REVISION)).revision();
  }

  /**
   * Compares all keys up to {@code revision}: by their hashes, or else pair by pair.
   *
   * @throws CommandException if they differ, or a cluster has compacted the revision
   */
  Match compare(long revision) {
    Optional<Hash> hash = commonHash(revision);
    if (hash.isPresent()) {
      return new Match(revision, "hash %08x".formatted(hash.get().hash()));
    }
    CompletionStage<Bytes> source = PairsDigest.of(from, revision);
    CompletionStage<Bytes> copy = PairsDigest.of(to, revision);
    if (!pairs("source", source, revision).equals(pairs("copy", copy, revision))) {
      throw failed(
          "the clusters differ at revision " + revision + ": they have different keys or values");
    }
    return new Match(revision, "compared without history");
  }

  /**
   * The hash of both clusters; empty if the hashes prove nothing. What the source has compacted is
   * compacted here first, since they depend on it. For its compact revision, etcd refuses a hash or
   * returns the one from before the compaction. And after a restore with {@code --bump-revision},
   * which compacts, it hashes a row that no request shows.
   */
  private Optional<Hash> commonHash(long revision) {
    Hash source;
    Hash copy;
    try {
      source = hash(from, revision);
      copy = hash(to, revision);
      if (copy.compactRevision() < source.compactRevision()) {
        result(to.compact(source.compactRevision(), true));
        copy = hash(to, revision);
      }
    } catch (ClientException.Compacted e) {
      return Optional.empty();
    }
    if (copy.compactRevision() != source.compactRevision()) {
      return Optional.empty();
    }
    if (copy.hash() != source.hash() && source.compactRevision() <= 0) {
      throw failed(
          "the clusters differ at revision %d: their hashes are %08x and %08x"
              .formatted(revision, source.hash(), copy.hash()));
    }
    return copy.hash() == source.hash() ? Optional.of(source) : Optional.empty();
  }

  private static Bytes pairs(String side, CompletionStage<Bytes> digest, long revision) {
    try {
      return result(digest);
    } catch (ClientException.Compacted e) {
      throw failed(
          "the %s has compacted revision %d: start over with a new snapshot"
              .formatted(side, revision));
    }
  }

  /** The alarm with which the copy would refuse the writes of clients, as a line for the user. */
  Optional<String> alarm() {
    return result(to.maintenance().alarms()).stream()
        .findFirst()
        .map(
            alarm ->
                "the copy has the alarm %s: remove its cause, and run \"etcdctl alarm disarm\""
                    .formatted(alarm.type()));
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
  void checkAt(long copied) {
    long now = revision(to);
    if (now != copied) {
      throw failed(
          "the copy is at revision %d instead of %d: %s; start over"
              .formatted(now, copied, expiry(now).orElse(OTHER_WRITER)));
    }
  }

  /**
   * Applies all changes of one revision.
   *
   * @throws CommandException if the transaction would get or has got another revision
   */
  void apply(long revision, List<Change> changes) {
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
        throw failed(refusal(revision, changes, e));
      }
    }
    if (reached != revision) {
      throw failed(
          "revision %d of the source became %d: %s; start over"
              .formatted(revision, reached, expiry(revision).orElse(OTHER_WRITER)));
    }
  }

  /** Names the lease whose expiry is {@code revision} of the copy, but not of the source. */
  Optional<String> expiry(long revision) {
    List<Change> changes = changes(to, revision);
    List<Long> ended =
        changes.stream()
            .map(
                change ->
                    change
                        .previous()
                        .filter(kv -> change.isDelete())
                        .map(KeyValue::lease)
                        .orElse(0L))
            .distinct()
            .toList();
    if (ended.size() != 1 || ended.get(0) == 0 || changes.equals(changes(from, revision))) {
      return Optional.empty();
    }
    return Optional.of(
        "lease %016x expired in the copy at revision %d".formatted(ended.get(0), revision));
  }

  /** The changes of one revision; empty if they cannot be read. */
  private static List<Change> changes(Client cluster, long revision) {
    if (revision <= 1 || revision > revision(cluster)) {
      return List.of();
    }
    CompletableFuture<List<Change>> first = new CompletableFuture<>();
    Watcher watcher =
        cluster.watch(
            Watch.of(Interval.all()).at(revision).withPrevious(),
            signal -> {
              if (signal instanceof WatchSignal.Changes found) {
                first.complete(found.changes());
              } else if (signal instanceof WatchSignal.Resync) {
                first.complete(List.of());
              }
            },
            failure -> first.complete(List.of()));
    try (watcher) {
      return first.completeOnTimeout(List.of(), CAUSE_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
  }

  /** Names both limits, since a large deletion usually exceeds both. */
  private static String refusal(long revision, List<Change> changes, ClientException.Refused e) {
    String line =
        "revision %d has %d changes, and was refused: %s"
            .formatted(revision, changes.size(), e.getMessage());
    boolean exceedsLimit =
        e.error().equals(Optional.of(EtcdError.TOO_MANY_OPS))
            || e.error().equals(Optional.of(EtcdError.REQUEST_TOO_LARGE))
            || line.contains("message larger than max");
    if (!exceedsLimit) {
      return line;
    }
    long bytes = REQUEST_OVERHEAD_BYTES;
    for (Change change : changes) {
      bytes += OP_OVERHEAD_BYTES + change.key().size() + change.kv().value().size();
    }
    return "%s; start the members of the copy with at least --max-txn-ops=%d --max-request-bytes=%d"
        .formatted(
            line, Math.max(changes.size(), DEFAULT_OPS_MAX), Math.max(bytes, DEFAULT_BYTES_MAX));
  }

  private static Op op(Change change) {
    return change.isDelete()
        ? Delete.of(Interval.of(change.key()))
        : Put.of(change.key(), change.kv().value()).withLease(change.kv().lease());
  }

  static CommandException failed(String why) {
    return new CommandException(Exit.ERROR, why);
  }
}
