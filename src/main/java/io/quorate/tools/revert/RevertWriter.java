package io.quorate.tools.revert;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes the steps of a plan in batches, each of which is one revision. Every key has its own
 * guard, so a concurrent write holds back only that key, and a batch with an unknown outcome can be
 * sent again. It pauses after each batch for as long as that took. For one thread.
 */
public final class RevertWriter {
  private static final int BATCH_KEYS_MAX = 1_000;

  /** Two thirds of the default of {@code --max-request-bytes}. */
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private static final Duration STAGE_PAUSE = Duration.ofSeconds(2);

  /** What a guard and a write take in a request, besides the key and the value. */
  private static final int STEP_OVERHEAD_BYTES = 64;

  /**
   * The revisions of a revert. An exact revert to the first, of the keys that are unchanged since
   * the second, undoes it.
   *
   * @param before a revision before its first write
   * @param after a revision after its last one
   */
  public record Span(long before, long after) {}

  private final Client client;
  private final long previewed;
  private Consumer<Step> outcomes = step -> {};
  private boolean hasWritten;
  private final List<Step> batch = new ArrayList<>();
  private long batchBytes;

  // Lowered to what the cluster accepts.
  private int keysMax = BATCH_KEYS_MAX;

  // Whether an earlier run may have written the next batch.
  private boolean mayBeWritten = true;
  private long before;
  private long after;

  /** A writer for one run, whose plan has read the present at revision {@code previewed}. */
  RevertWriter(Client client, long previewed) {
    this.client = client;
    this.previewed = previewed;
  }

  /**
   * Writes the steps that {@code steps} {@linkplain #add adds}. Blocks; after a {@link
   * ClientException} a part may be written.
   *
   * @param listener gets each step that was to write, with another kind if it has not
   */
  void run(Runnable steps, Consumer<Step> listener) {
    outcomes = listener;
    hasWritten = false;
    steps.run();
    flush();
  }

  /** Gives watchers time to see the steps so far. */
  void pause() {
    flush();
    if (hasWritten) {
      Retries.pause(STAGE_PAUSE);
    }
    hasWritten = false;
  }

  /** The revisions that this and interrupted earlier runs have written; empty if none has. */
  Optional<Span> span() {
    return before == 0 ? Optional.empty() : Optional.of(new Span(before, after));
  }

  void add(Step step) {
    if (step.kind().writes()) {
      // The present value is not sent, but takes memory.
      int value = Math.max(size(step.past()), size(step.present()));
      long bytes = STEP_OVERHEAD_BYTES + 2L * step.key().size() + value;
      if (batch.size() >= keysMax || batchBytes + bytes > BATCH_BYTES_MAX) {
        flush();
      }
      batch.add(step);
      batchBytes += bytes;
    } else if (step.kind() == Step.Kind.LEASE_ENDED) {
      // It may have ended since the preview.
      outcomes.accept(step);
    }
  }

  private static int size(Optional<KeyValue> pair) {
    return pair.map(kv -> kv.value().size()).orElse(0);
  }

  private void flush() {
    List<Step> steps = List.copyOf(batch);
    hasWritten |= !steps.isEmpty();
    batch.clear();
    batchBytes = 0;
    long begin = System.nanoTime();
    if (mayBeWritten && !steps.isEmpty()) {
      int all = steps.size();
      steps = attempt(steps, RevertWriter::check);
      mayBeWritten = steps.size() < all;
      if (before == 0) {
        before = mayBeWritten ? previewed : after;
      }
    }
    // A guard also fails if an earlier attempt has succeeded.
    attempt(attempt(steps, RevertWriter::write), RevertWriter::check)
        .forEach(step -> outcomes.accept(step.as(Step.Kind.CONFLICT)));
    Retries.pause(Duration.ofNanos(System.nanoTime() - begin));
  }

  private static Txn write(Step step) {
    Op write =
        step.past()
            .<Op>map(kv -> Put.of(kv.key(), kv.value()).withLease(kv.lease()))
            .orElse(Delete.of(step.key()));
    long seen = step.present().map(KeyValue::modRevision).orElse(0L);
    return Txn.when(Compare.unchanged(step.key(), seen)).then(write);
  }

  /** Succeeds if the key is as it was. */
  private static Txn check(Step step) {
    return step.past()
        .map(kv ->
            Txn.when(
                new Compare.OfValue(Interval.of(kv.key()), Compare.Is.EQUAL, kv.value()),
                Compare.number(kv.key(), Compare.Field.LEASE, Compare.Is.EQUAL, kv.lease())))
        .orElse(Txn.when(Compare.absent(step.key())));
  }

  /** Reports the steps whose transaction succeeds or is impossible, and returns the others. */
  private List<Step> attempt(List<Step> steps, Function<Step, Txn> txnOf) {
    List<Step> failed = new ArrayList<>();
    if (steps.isEmpty()) {
      return failed;
    }
    TxnResult result;
    try {
      Txn all = nest(steps.stream().map(txnOf).toList());
      result = Retries.call(() -> client.blocking().txn(all));
    } catch (ClientException.Refused refusal) {
      return attemptHalves(steps, txnOf, refusal);
    }
    after = Math.max(after, result.revision());
    List<TxnResult> results = leaves(result).toList();
    for (int i = 0; i < steps.size(); i++) {
      if (results.get(i).succeeded()) {
        outcomes.accept(steps.get(i));
      } else {
        failed.add(steps.get(i));
      }
    }
    return failed;
  }

  private List<Step> attemptHalves(
      List<Step> steps, Function<Step, Txn> txnOf, ClientException.Refused refusal) {
    boolean isLeaseGone = Retries.is(refusal, EtcdError.LEASE_NOT_FOUND);
    // gRPC refuses a message that is much too large before etcd sees it.
    boolean isTooLarge =
        Retries.is(refusal, EtcdError.REQUEST_TOO_LARGE)
            || (refusal.error().isEmpty() && refusal.code() == EtcdError.Code.RESOURCE_EXHAUSTED);
    int half = steps.size() / 2;
    if (half > 0 && Retries.is(refusal, EtcdError.TOO_MANY_OPS)) {
      keysMax = Math.min(keysMax, half);
    } else if (!isLeaseGone && !isTooLarge) {
      throw refusal;
    } else if (half == 0) {
      outcomes.accept(steps.get(0).as(isLeaseGone ? Step.Kind.LEASE_ENDED : Step.Kind.TOO_LARGE));
      return List.of();
    }
    List<Step> failed = new ArrayList<>(attempt(steps.subList(0, half), txnOf));
    failed.addAll(attempt(steps.subList(half, steps.size()), txnOf));
    return failed;
  }

  /**
   * One transaction of all, in groups. {@code --max-txn-ops} limits the sum of the levels, not
   * their product, and controllers should see related keys appear together.
   */
  private static Txn nest(List<Txn> txns) {
    if (txns.size() == 1) {
      return txns.get(0);
    }
    int size = (int) Math.ceil(Math.sqrt(txns.size()));
    List<Op> groups = new ArrayList<>();
    for (int at = 0; at < txns.size(); at += size) {
      List<Op> group = List.copyOf(txns.subList(at, Math.min(txns.size(), at + size)));
      groups.add(new Txn(List.of(), group, List.of()));
    }
    return new Txn(List.of(), groups, List.of());
  }

  private static Stream<TxnResult> leaves(TxnResult result) {
    return result.results().stream().anyMatch(TxnResult.class::isInstance)
        ? result.results().stream().flatMap(inner -> leaves((TxnResult) inner))
        : Stream.of(result);
  }
}
