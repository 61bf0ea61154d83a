package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.recipe.Stm.Isolation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a transaction: its read set and its write set.
 *
 * <p>The first read determines the revision of all others, which wait for it. An attempt right
 * after a conflict starts with the keys that the failed commit has read again, so it does not need
 * to read them.
 */
final class StmAttempt implements Stm.View {
  private final Client client;
  private final Isolation isolation;
  private final Map<Bytes, Optional<KeyValue>> prefetched;
  private final Map<Bytes, CompletableFuture<Optional<KeyValue>>> reads = new TreeMap<>();
  private final Map<Bytes, Op> writes = new TreeMap<>();
  private @Nullable CompletableFuture<Long> revision;
  private boolean isCompacted;
  private boolean isSealed;

  /**
   * The keys that the commit reads again. Reads that complete after it was sent are not among them.
   */
  private List<Bytes> reread = List.of();

  StmAttempt(Client client, Isolation isolation) {
    this.client = client;
    this.isolation = isolation;
    this.prefetched = new HashMap<>();
  }

  /** Starts with prefetched keys at {@code revision}; without any it is like a first attempt. */
  StmAttempt(
      Client client,
      Isolation isolation,
      long revision,
      Map<Bytes, Optional<KeyValue>> prefetched) {
    this.client = client;
    this.isolation = isolation;
    this.prefetched = prefetched;
    this.revision = prefetched.isEmpty() ? null : CompletableFuture.completedFuture(revision);
  }

  @Override
  public CompletionStage<Optional<Bytes>> get(Bytes key) {
    CompletableFuture<Optional<KeyValue>> read;
    synchronized (this) {
      checkOpen();
      Op written = writes.get(key);
      if (written != null) {
        return CompletableFuture.completedFuture(
            written instanceof Put put ? Optional.of(put.value()) : Optional.empty());
      }
      read = reads.get(key);
      if (read == null) {
        read = read(key);
        reads.put(key, read);
      }
    }
    return read.thenApply(found -> found.map(KeyValue::value));
  }

  private CompletableFuture<Optional<KeyValue>> read(Bytes key) {
    Optional<KeyValue> known = prefetched.get(key);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<Long> first = revision;
    if (first != null) {
      return first
          .thenCompose(at -> client.range(Range.of(key).at(at)))
          .whenComplete((found, failure) -> noteCompaction(failure))
          .thenApply(found -> found.first());
    }
    var response = client.range(Range.of(key)).toCompletableFuture();
    revision = response.thenApply(found -> found.revision());
    return response.thenApply(found -> found.first());
  }

  private synchronized void noteCompaction(@Nullable Throwable failure) {
    isCompacted |=
        failure != null && ClientException.unwrap(failure) instanceof ClientException.Compacted;
  }

  @Override
  public synchronized void put(Bytes key, Bytes value) {
    checkOpen();
    writes.put(key, Put.of(key, value));
  }

  @Override
  public synchronized void delete(Bytes key) {
    checkOpen();
    writes.put(key, Delete.of(key));
  }

  private void checkOpen() {
    if (isSealed) {
      throw new IllegalStateException(
          "the transaction has ended: use the view before the stage of the function completes");
    }
  }

  /** Ends the use of the view: the function has completed. */
  synchronized void seal() {
    isSealed = true;
  }

  /** Whether a read failed because its revision was compacted, which a new attempt may avoid. */
  synchronized boolean isCompacted() {
    return isCompacted;
  }

  synchronized boolean hasWrites() {
    return !writes.isEmpty();
  }

  /** The revision of all reads; 0 if there were none. */
  synchronized long revision() {
    CompletableFuture<Long> first = revision;
    return first == null || !isSuccessful(first) ? 0 : first.join();
  }

  private static boolean isSuccessful(CompletableFuture<?> response) {
    return response.isDone() && !response.isCompletedExceptionally();
  }

  /** The keys that were read. A read that has not completed cannot have influenced the function. */
  private Map<Bytes, Optional<KeyValue>> readSet() {
    Map<Bytes, Optional<KeyValue>> keys = new TreeMap<>();
    reads.forEach((key, read) -> {
      if (isSuccessful(read)) {
        keys.put(key, read.join());
      }
    });
    return keys;
  }

  /**
   * The commit: writes the write set if the checks of the isolation level succeed, and reads the
   * read set again otherwise.
   */
  synchronized Txn toTxn() {
    Map<Bytes, Optional<KeyValue>> keys = readSet();
    reread = List.copyOf(keys.keySet());
    List<Compare> compares = new ArrayList<>();
    List<Op> again = new ArrayList<>();
    keys.forEach((key, kv) -> {
      compares.add(Compare.unchanged(key, kv.map(KeyValue::modRevision).orElse(0L)));
      again.add(Range.of(key));
    });
    long at = revision();
    if (isolation == Isolation.SERIALIZABLE_SNAPSHOT && at > 0) {
      for (Bytes key : writes.keySet()) {
        if (!keys.containsKey(key)) {
          compares.add(Compare.number(key, Compare.Field.MOD_REVISION, Compare.Is.LESS, at + 1));
        }
      }
    }
    return new Txn(compares, List.copyOf(writes.values()), again);
  }

  /** Maps the response of a failed commit to the keys for the next attempt. */
  synchronized Map<Bytes, Optional<KeyValue>> prefetch(TxnResult response) {
    Map<Bytes, Optional<KeyValue>> next = new HashMap<>();
    int index = 0;
    for (Bytes key : reread) {
      next.put(key, response.range(index++).first());
    }
    return next;
  }
}
