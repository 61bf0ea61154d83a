package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Field;
import io.quorate.client.Compare.Is;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.OpResult;
import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.tools.backup.ChangeSpool;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the cluster that a migration writes to. Each revision of the source becomes one
 * transaction, so it gets the same revision here, as long as nobody else writes.
 *
 * <p>Transactions are sent in batches, to share the syncs of the log. A member may reorder them, so
 * each compares a key to see that the one before it was applied, and otherwise does nothing. One
 * thread; blocks.
 */
final class ClusterCopy implements AutoCloseable {
  /** The most revisions in a batch. */
  static final int BATCH_REVISIONS_MAX = 128;

  /** A larger transaction has no comparisons, which could make it exceed a limit of the copy. */
  private static final int GUARDED_BYTES_MAX = 256 << 10;

  /** How long a batch waits for its member, before any member is tried. */
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(10);

  /** How often a transaction is tried whose outcome is unknown. */
  private static final int ATTEMPTS_MAX = 10;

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

  /** The copy has refused a revision and is unchanged, so it can be tried again. */
  static final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    Refusal(String why) {
      super(why);
    }
  }

  private final Client from;
  private final MigrationSide toSide;
  private final Client to;
  private final LeaseCopy leases;

  /** A client of one member, whose single connection mostly keeps the order of a batch. */
  private @Nullable Client member;

  private int memberIndex;
  private int batchRevisions = BATCH_REVISIONS_MAX;
  private long compacted = 1;

  ClusterCopy(Client from, MigrationSide toSide, LeaseCopy leases) {
    this.from = from;
    this.toSide = toSide;
    this.to = toSide.client();
    this.leases = leases;
  }

  /** The newest revision of {@code cluster}; linearizable. */
  static long revision(Client cluster) {
    return result(cluster.range(REVISION)).revision();
  }

  /** Whether {@code cluster} has compacted {@code revision}, which it has reached. */
  static boolean isCompacted(Client cluster, long revision) {
    try {
      result(cluster.range(REVISION.at(revision)));
      return false;
    } catch (ClientException.Compacted e) {
      return true;
    }
  }

  /** Compacts what the source has compacted, up to {@code copied}, or the quota would fill up. */
  void followCompaction(long copied) {
    long before = compacted;
    compacted = isCompacted(from, copied) ? copied : compacted;
    // No short call of etcd returns the compact revision.
    for (long high = copied; compacted < high; ) {
      long middle = compacted + (high - compacted) / 2;
      if (isCompacted(from, middle)) {
        compacted = middle + 1;
      } else {
        high = middle;
      }
    }
    try {
      if (compacted > before) {
        result(to.compact(compacted, false));
      }
    } catch (ClientException.Compacted | ClientException.Ambiguous e) {
      // It is done already, or the next compaction includes it.
    }
  }

  /** The alarm with which the copy would refuse the writes of clients, as a line for the user. */
  Optional<String> alarm() {
    return result(to.maintenance().alarms()).stream()
        .findFirst()
        .map(alarm ->
            "the copy has the alarm %s: remove its cause, and run \"etcdctl alarm disarm\""
                .formatted(alarm.type()));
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
   * Applies the first of {@code revisions}, and perhaps some that follow it.
   *
   * @param revisions the writes of each, beginning with the next revision of the copy
   * @return how many were applied, at least one
   * @throws CommandException if a transaction would get or has got another revision
   */
  int apply(List<List<MvccKeyValue>> revisions) throws Refusal {
    try {
      leases.mark();
    } catch (ClientException.Refused e) {
      throw new Refusal(refusal(revisions.getFirst(), e));
    }
    List<Txn> batch = batch(revisions.subList(0, Math.min(revisions.size(), batchRevisions)));
    if (batch.isEmpty()) {
      Rewrite rewrite = new Rewrite(to, revisions.getFirst());
      Optional<Long> ended = rewrite.endedLease();
      if (ended.isPresent()) {
        leases.revoke(ended.get());
        checkAt(revisionOf(revisions.getFirst()));
        return 1;
      }
      batch = List.of(rewrite.txn());
    }
    revisions.stream()
        .limit(batch.size())
        .flatMap(List::stream)
        .filter(pair -> pair.lease() != 0)
        .forEach(pair -> leases.require(pair.lease()));
    int applied = batch.size() > 1 ? send(batch, revisions) : 0;
    for (int attempt = 0; applied == 0; attempt++) {
      if (attempt == ATTEMPTS_MAX) {
        throw failed("revision " + revisionOf(revisions.get(0)) + " could not be copied");
      }
      applied = send(batch.subList(0, 1), revisions);
    }
    batchRevisions =
        Math.min(
            BATCH_REVISIONS_MAX,
            applied < batch.size() ? 2 * applied : Math.max(batchRevisions, 2 * applied));
    return applied;
  }

  /**
   * The transactions for as many of {@code revisions} as cannot be applied out of order, up to the
   * first one that needs a {@link Rewrite}.
   */
  static List<Txn> batch(List<List<MvccKeyValue>> revisions) {
    List<Txn> batch = new ArrayList<>();
    Set<Bytes> written = new HashSet<>();
    Optional<Compare> isNext = Optional.empty();
    for (List<MvccKeyValue> pairs : revisions) {
      if (pairs.size() > DEFAULT_OPS_MAX
          || requestBytes(pairs) > GUARDED_BYTES_MAX
          || Rewrite.writesAKeyTwice(pairs)) {
        return batch;
      }
      MvccKeyValue own =
          pairs.stream().filter(kv -> !kv.isTombstone()).findFirst().orElse(pairs.get(0));
      List<Compare> compares = new ArrayList<>();
      isNext.ifPresent(compares::add);
      // An attempt without a response may still be applied.
      compares.add(Compare.number(own.key(), Field.MOD_REVISION, Is.LESS, own.modRevision()));
      if (own.isTombstone()) {
        compares.add(Compare.exists(own.key()));
      }
      batch.add(new Txn(compares, pairs.stream().map(ClusterCopy::op).toList(), List.of()));
      if (own.isTombstone() && written.contains(own.key())) {
        // The key may also be missing because this batch has not created it yet.
        return batch;
      }
      isNext = Optional.of(Compare.unchanged(own.key(), own.isTombstone() ? 0 : own.modRevision()));
      pairs.forEach(pair -> written.add(pair.key()));
    }
    return batch;
  }

  /** Returns how many of {@code batch} are applied afterwards. */
  private int send(List<Txn> batch, List<List<MvccKeyValue>> revisions) throws Refusal {
    boolean isAlone = batch.size() == 1;
    Client client = isAlone ? to : member();
    List<CompletionStage<TxnResult>> calls = batch.stream().map(client::txn).toList();
    int applied = 0;
    boolean isInDoubt = false;
    for (int i = 0; i < calls.size(); i++) {
      try {
        TxnResult outcome = result(calls.get(i));
        if (outcome.succeeded()) {
          checkBecame(revisionOf(revisions.get(i)), outcome.revision());
          checkDeleted(revisions.get(i), outcome);
          applied += applied == i ? 1 : 0;
        }
      } catch (ClientException.Refused e) {
        if (isAlone) {
          throw new Refusal(refusal(revisions.get(0), e));
        }
      } catch (ClientException.Ambiguous | ClientException.Unavailable e) {
        if (isAlone && e instanceof ClientException.Unavailable) {
          throw e;
        }
        isInDoubt = true;
      }
    }
    if (isInDoubt && !isAlone) {
      close();
    }
    if (isInDoubt || applied == 0) {
      for (long now = revision(to);
          applied < batch.size() && revisionOf(revisions.get(applied)) <= now;
          applied++) {
        checkHas(revisions.get(applied));
      }
    }
    return applied;
  }

  private Client member() {
    if (member == null) {
      String endpoint = toSide.endpoints().get(memberIndex++ % toSide.endpoints().size());
      member =
          toSide
              .builder()
              .apply(List.of(endpoint))
              .sendingInOrder()
              .callTimeout(BATCH_TIMEOUT)
              .open();
    }
    return member;
  }

  private void checkBecame(long revision, long reached) {
    if (reached != revision) {
      throw failed(
          "revision %d of the source became %d: %s; start over"
              .formatted(revision, reached, expiry(revision).orElse(OTHER_WRITER)));
    }
  }

  private static void checkDeleted(List<MvccKeyValue> pairs, TxnResult outcome) {
    if (deleted(outcome) > pairs.stream().filter(MvccKeyValue::isTombstone).count()) {
      throw failed(
          "revision %d has deleted more keys in the copy than in the source; start over"
              .formatted(revisionOf(pairs)));
    }
  }

  private static long deleted(OpResult outcome) {
    return switch (outcome) {
      case DeleteResult deletion -> deletion.deleted();
      case TxnResult txn -> txn.results().stream().mapToLong(ClusterCopy::deleted).sum();
      case PutResult _, RangeResult _ -> 0;
    };
  }

  /** Checks that the copy has the writes of one revision, which it has reached. */
  void checkHas(List<MvccKeyValue> pairs) {
    long revision = revisionOf(pairs);
    Map<Bytes, List<MvccKeyValue>> expected = new TreeMap<>();
    pairs.forEach(pair -> expected.put(pair.key(), pair.isTombstone() ? List.of() : List.of(pair)));
    Map<Bytes, List<MvccKeyValue>> found =
        Calls.each(
            expected.keySet(),
            key ->
                to.range(Range.of(key).at(revision))
                    .thenApply(one -> one.kvs().stream().map(ChangeSpool::pair).toList()));
    if (!found.equals(expected)) {
      throw failed(
          "the copy has another revision %d than the source: %s; start over"
              .formatted(revision, expiry(revision).orElse(OTHER_WRITER)));
    }
  }

  static long revisionOf(List<MvccKeyValue> pairs) {
    return pairs.get(0).modRevision();
  }

  /** Closes the connection for batches; the next one goes to another member. */
  @Override
  public void close() {
    if (member != null) {
      member.close();
      member = null;
    }
  }

  /** Names the lease whose expiry is {@code revision} of the copy, but not of the source. */
  Optional<String> expiry(long revision) {
    List<Change> changes = changes(to, revision);
    List<Long> ended =
        changes.stream()
            .map(change ->
                change.previous().filter(kv -> change.isDelete()).map(KeyValue::lease).orElse(0L))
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

  /** Names both limits, since a large revision may exceed both. */
  private static String refusal(List<MvccKeyValue> changes, ClientException.Refused e) {
    String line =
        "revision %d has %d changes, and was refused: %s"
            .formatted(revisionOf(changes), changes.size(), e.getMessage());
    boolean exceedsLimit =
        e.error().equals(Optional.of(EtcdError.TOO_MANY_OPS))
            || e.error().equals(Optional.of(EtcdError.REQUEST_TOO_LARGE))
            || line.contains("message larger than max");
    if (!exceedsLimit) {
      return line;
    }
    long bytes = requestBytes(changes);
    return "%s; restart the copy with at least --max-txn-ops=%d --max-request-bytes=%d"
        .formatted(
            line, Math.max(changes.size(), DEFAULT_OPS_MAX), Math.max(bytes, DEFAULT_BYTES_MAX));
  }

  /** An upper bound of the size of a transaction without comparisons. */
  static long requestBytes(List<MvccKeyValue> pairs) {
    long bytes = REQUEST_OVERHEAD_BYTES;
    for (MvccKeyValue pair : pairs) {
      bytes += OP_OVERHEAD_BYTES + pair.key().size() + pair.value().size();
    }
    return bytes;
  }

  static Op op(MvccKeyValue pair) {
    return pair.isTombstone()
        ? Delete.of(Interval.of(pair.key()))
        : Put.of(pair.key(), pair.value().bytes()).withLease(pair.lease());
  }

  static CommandException failed(String why) {
    return new CommandException(Exit.ERROR, why);
  }
}
