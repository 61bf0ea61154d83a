package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.CodecException;
import io.quorate.client.codec.TypedValue;
import io.quorate.client.flow.Attempts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take a job with one lease. It joins the line of consumers, and waits for the one
 * before it. The first in line waits for a job, and exchanges its place for the claim in one
 * transaction. One step runs at a time, and each may be repeated.
 */
final class Taker<T> {
  /** How many jobs a read lists beyond those that are known to be claimed. */
  private static final int LOOKAHEAD = 128;

  private static final System.Logger LOG = System.getLogger("io.quorate.client");

  private final Session session;
  private final Client client;
  private final JobKeys keys;
  private final Codec<T> codec;
  private final RecipeFuture<Job<T>> result = new RecipeFuture<>(() -> {});
  private volatile CompletableFuture<?> wait = new CompletableFuture<>();
  private volatile @Nullable Job<T> handedOver;
  private int failures;
  private int claimsSeen;

  Taker(Session session, JobKeys keys, Codec<T> codec) {
    this.session = session;
    this.client = session.client();
    this.keys = keys;
    this.codec = codec;
  }

  @SuppressWarnings("ReferenceEquality")
  RecipeFuture<Job<T>> start() {
    session
        .share()
        .whenComplete((share, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          var _ =
              result.whenComplete((job, _) -> {
                wait.cancel(false);
                if (job == null || job != handedOver) {
                  share.release();
                }
              });
          share
              .lost()
              .thenAccept(how -> result.completeExceptionally(new RecipeException.Lost(how)));
          join(share);
        });
    return result;
  }

  /** Makes {@code call} until a member responds, unless the attempt has ended. */
  private <R> void step(Supplier<CompletionStage<R>> call, Consumer<R> next) {
    if (result.isDone()) {
      return;
    }
    call.get()
        .thenAccept(next)
        .exceptionally(wrapped -> {
          Throwable failure = ClientException.unwrap(wrapped);
          if (Attempts.isUnanswered(failure)) {
            Attempts.backOff(++failures, () -> step(call, next));
          } else {
            result.completeExceptionally(failure);
          }
          return null;
        });
  }

  private void join(LeaseShare share) {
    Bytes place = keys.taker(share);
    Put put = Put.of(place, Bytes.EMPTY).withLease(share.lease().id());
    // The put is the newest key, unless an attempt whose response was lost has created it.
    Txn join = Txn.when(Compare.absent(place)).then(reads(0)).then(put).otherwise(Range.of(place));
    step(
        () -> share.write(place, join),
        response -> {
          if (response.succeeded()) {
            onRead(share, response.revision(), response);
          } else {
            read(share, response.range(0).first().orElseThrow().createRevision());
          }
        });
  }

  /**
   * The last consumer that joined up to revision {@code joinedMax}, the claims, and the first jobs.
   */
  private List<Range> reads(long joinedMax) {
    Range.Parts parts = Range.Parts.KEYS;
    return List.of(
        Range.of(keys.takers())
            .within(new Range.Bounds(0, 0, 0, joinedMax))
            .sorted(Range.SortBy.CREATE_REVISION, true)
            .limit(1),
        Range.of(keys.claims()).only(parts),
        Range.of(keys.jobs()).only(parts).limit(claimsSeen + LOOKAHEAD));
  }

  private void read(LeaseShare share, long joined) {
    step(
        () -> client.txn(Txn.when(Compare.exists(keys.taker(share))).then(reads(joined - 1))),
        response -> {
          if (!response.succeeded()) {
            throw Contender.keyLost("the consumer's place in line was deleted");
          }
          onRead(share, joined, response);
        });
  }

  private void onRead(LeaseShare share, long joined, TxnResult response) {
    long next = response.revision() + 1;
    Optional<KeyValue> before = response.range(0).first();
    if (before.isPresent()) {
      await(Watch.of(before.get().key()).at(next), Change::isDelete, () -> read(share, joined));
      return;
    }
    Set<Bytes> claimed =
        response.range(1).kvs().stream()
            .map(kv -> keys.jobOf(kv.key()))
            .collect(Collectors.toSet());
    claimsSeen = claimed.size();
    Optional<Bytes> free =
        response.range(2).kvs().stream()
            .map(KeyValue::key)
            .filter(job -> !claimed.contains(job))
            .findFirst();
    if (free.isPresent()) {
      claim(share, joined, free.get());
    } else if (response.range(2).more()) {
      read(share, joined);
    } else {
      Arrival arrival = new Arrival();
      await(
          Watch.of(keys.items()).at(next),
          arrival,
          () ->
              Optional.ofNullable(arrival.job)
                  .ifPresentOrElse(job -> claim(share, joined, job), () -> read(share, joined)));
    }
  }

  /** Finds the first job that is offered or released. */
  private final class Arrival implements Predicate<Change> {
    private volatile @Nullable Bytes job;
    private @Nullable Bytes acknowledged;

    @Override
    public boolean test(Change change) {
      boolean isJob = keys.jobs().contains(change.key());
      if (job != null) {
        return true;
      } else if (isJob && change.isDelete()) {
        // An acknowledgement deletes the job right before its claim.
        acknowledged = change.key();
      } else if (isJob) {
        job = change.key();
      } else if (change.isDelete()
          && keys.claims().contains(change.key())
          && !keys.jobOf(change.key()).equals(acknowledged)) {
        job = keys.jobOf(change.key());
      }
      return job != null;
    }
  }

  private void await(Watch watch, Predicate<Change> isAwaited, Runnable next) {
    step(
        () -> {
          CompletableFuture<Void> changed = ChangeWatch.await(client, watch, isAwaited);
          wait = changed;
          if (result.isDone()) {
            changed.cancel(false);
          }
          return changed;
        },
        _ -> next.run());
  }

  private void claim(LeaseShare share, long joined, Bytes job) {
    Bytes place = keys.taker(share);
    Bytes claim = keys.claim(job, share);
    List<Range> reads = List.of(Range.of(job), Range.of(claim));
    Txn exchange =
        Txn.when(Compare.exists(place), Compare.exists(job), JobKeys.isEmpty(keys.claimsOf(job)))
            .then(Put.of(claim, Bytes.EMPTY).withLease(share.lease().id()), Delete.of(place))
            .then(reads)
            .otherwise(reads);
    step(
        () -> share.write(claim, exchange),
        response -> {
          int first = response.results().size() - reads.size();
          Optional<KeyValue> stored = response.range(first).first();
          Optional<KeyValue> own = response.range(first + 1).first();
          if (stored.isEmpty() || own.isEmpty()) {
            read(share, joined);
            return;
          }
          share.onDeleted(place);
          handOver(share, stored.get(), own.get());
        });
  }

  private void handOver(LeaseShare share, KeyValue job, KeyValue claim) {
    String id = keys.idOf(job.key());
    try {
      Job<T> taken =
          new Job<>(client, id, job.key(), new TypedValue<>(job, codec).value(), claim, share);
      handedOver = taken;
      result.complete(taken);
    } catch (CodecException e) {
      // Otherwise it would be delivered forever, before all others. The next attempt takes another
      // job.
      Bytes kept = keys.malformed(id);
      LOG.log(System.Logger.Level.WARNING, "a malformed job is moved to " + kept, e);
      new Job<>(client, id, job.key(), job, claim, share)
          .ack(Txn.when().then(Put.of(kept, job.value())))
          .whenComplete((_, why) ->
              result.completeExceptionally(
                  why != null ? why : Contender.keyLost("the job was malformed")));
    }
  }
}
