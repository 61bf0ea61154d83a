package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import io.quorate.client.recipe.RecipeException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A claimed job, until its attempt is acknowledged, failed, released or lost. Each report is one
 * transaction that the claim guards, so a job is always in exactly one place.
 */
public final class JobCore {
  private static final int REASON_CHARS_MAX = 500;

  /** No member limits requests to less than this. */
  private static final int PADDED_BYTES_MIN = 32 * 1024;

  /** The most keys in a request that moves a job; none is twice as long as that of the job. */
  private static final int KEYS_OF_A_MOVE = 12;

  public final Claim claim;
  public final String id;

  /** Counted from 1. */
  public final int attempt;

  final Scope scope;
  final KeyValue stored;
  private final QueueSettings settings;
  private final JobKeys keys;

  /** Whether the attempt before has ended without a report, as in a crash. */
  private final boolean followsSilence;

  private final Set<Scope> acks = new LinkedHashSet<>();
  private QueueSettings.@Nullable Outcome outcome;
  private final List<Runnable> onSettled = new ArrayList<>();
  private boolean isSettled;
  private boolean isCounted;
  private boolean isMoving;
  private boolean isClosed;
  private boolean hasOwnAck;
  private @Nullable Throwable ackFailure;
  private @Nullable Throwable expiry;

  JobCore(
      QueueSettings settings, Claim claim, String id, KeyValue stored, List<KeyValue> attempts) {
    this.settings = settings;
    this.keys = settings.keys();
    this.claim = claim;
    this.id = id;
    this.stored = stored;
    this.scope = claim.share().holder();
    this.attempt = 1 + Math.clamp(versionOf(attempts, keys.failed(id)), 0, Integer.MAX_VALUE - 1);
    this.followsSilence = versionOf(attempts, keys.begun(id)) > 1;
    // A release must not overtake an acknowledgement.
    scope.cleanUpWith(done -> afterAcks(() -> done.accept(null)));
  }

  private static long versionOf(List<KeyValue> kvs, Bytes key) {
    return kvs.stream().filter(kv -> kv.key().equals(key)).mapToLong(KeyValue::version).sum();
  }

  String describeId() {
    return Bytes.utf8(id).toString();
  }

  /**
   * Sets a job aside whose attempts keep ending in silence, since it may be what kills its
   * consumers. The first silence is no reason for a delay.
   */
  void screen(Runnable onSetAside, Runnable onDeliverable) {
    int failures = attempt - 1;
    if (followsSilence && (failures > 1 || failures >= settings.attemptsMax())) {
      String reason = "the consumer has lost its claim before it reported an outcome";
      scope.log(Level.WARNING, "sets job " + describeId() + " aside: " + reason, null);
      report(afterFailure(failures, reason), onSetAside, onDeliverable);
    } else {
      onDeliverable.run();
    }
  }

  /** Otherwise it would be delivered forever, before all others. */
  void buryMalformed(String reason, Runnable then) {
    report(
        burial(keys.malformed(), attempt, reason), then, () -> park(settings.firstDelay(), then));
  }

  void deliver() {
    Duration timeout = settings.claimTimeout();
    if (timeout != null) {
      scope.after(timeout, this::expire);
    }
    scope.onFinished(_ -> {
      QueueSettings.Outcome unreported =
          Trouble.isRequested(scope.cause()) && !isCounted
              ? QueueSettings.Outcome.RELEASED
              : QueueSettings.Outcome.LOST;
      settings.memory().attempts.merge(outcome == null ? unreported : outcome, 1L, Long::sum);
      settle();
    });
  }

  /** Runs {@code next} once the claim is gone, or only keeps the job waiting. */
  public void whenSettled(Runnable next) {
    if (isSettled) {
      next.run();
    } else {
      onSettled.add(next);
    }
  }

  private void settle() {
    isSettled = true;
    onSettled.forEach(Runnable::run);
    onSettled.clear();
  }

  /** The copy of the line shows that the claim is gone, which may be the work of a report. */
  void onClaimGone() {
    afterAcks(() -> {
      if (scope.isOpen() && !isMoving) {
        scope.log(Level.WARNING, "has lost the claim of job " + describeId(), null);
        claim.share().forget(claim.key());
        scope.fail(loss());
      }
    });
  }

  /** Whether the claim was lost, and not by an acknowledgement that the handler waits for. */
  boolean isLostUnasked() {
    return scope.cause() instanceof RecipeException.Lost && acks.isEmpty();
  }

  /** The handler has closed the job, so its return is no acknowledgement. */
  public void markClosed() {
    isClosed = true;
  }

  /** Whatever follows, this attempt counts. */
  void countAttempt() {
    isCounted = true;
    claim.share().releaseAlone(claim.key());
  }

  /** The time limit has passed. */
  void expire() {
    if (scope.isOpen() && outcome == null && expiry == null) {
      expiry =
          new RecipeException.TimedOut(
              "the claim of job " + describeId(), Objects.requireNonNull(settings.claimTimeout()));
      scope.log(Level.WARNING, "takes a job back: " + expiry.getMessage(), null);
      fail(expiry.toString());
    }
  }

  /** Delays the job or gives it up, unless its attempt has ended. */
  public void fail(String reason) {
    afterAcks(() -> {
      if (scope.isOpen() && outcome == null) {
        outcome = QueueSettings.Outcome.FAILED;
        countAttempt();
        List<Op> ops = new ArrayList<>(afterFailure(attempt, reason));
        if (attempt < settings.attemptsMax()) {
          ops.add(Put.of(keys.failed(id), Bytes.EMPTY));
        }
        report(ops, () -> {}, () -> park(settings.delayAfter(attempt), () -> {}));
      }
    });
  }

  private List<Op> afterFailure(int attempts, String reason) {
    if (attempts >= settings.attemptsMax()) {
      String text = "gives job " + describeId() + " up as a dead letter, after attempt " + attempts;
      scope.log(Level.WARNING, text, null);
      return burial(keys.dead(), attempts, reason);
    }
    // The new key must differ from the old one, whatever the clock says.
    long due =
        keys.delayed().contains(stored.key()) ? JobKeys.numberOf(keys.delayed(), stored.key()) : 0;
    Bytes later =
        keys.delayed(Math.max(scope.unixMicros(), due + 1), settings.delayAfter(attempts), id);
    return List.of(Put.of(later, stored.value()), Delete.of(keys.begun(id)));
  }

  private List<Op> burial(Interval grave, int attempts, String reason) {
    String text = attempts + " " + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    return List.of(
        Put.of(JobKeys.in(grave, id), stored.value()),
        Put.of(JobKeys.in(keys.reasons(), id), Bytes.utf8(text)),
        Delete.of(keys.attemptsOf(id)));
  }

  /**
   * Moves the job with {@code ops}, unless an operator has deleted it. That ends the claim, and so
   * makes a repetition harmless.
   */
  private void report(List<Op> ops, Runnable onMoved, Runnable onRefused) {
    isMoving = true;
    Delete unclaim = Delete.of(claim.key());
    Txn move =
        Txn.when(claim.guard(), Compare.exists(stored.key()))
            .then(ops)
            .then(Delete.of(stored.key()), unclaim)
            .otherwise(Txn.when(claim.guard()).then(unclaim, Delete.of(keys.attemptsOf(id))));
    Scope moving =
        scope.child(why -> {
          if (Trouble.isRequested(why)) {
            scope.fail(why);
          } else {
            scope.log(Level.WARNING, "cannot move job " + describeId(), why);
            isMoving = false;
            scope.step(onRefused);
          }
        });
    moving.txn(
        Patience.OUTAGE_OR_FULL,
        move,
        _ -> {
          onClaimDeleted();
          onMoved.run();
        });
  }

  /** A job that cannot be moved waits under its claim, so that it does not block the others. */
  private void park(Duration delay, Runnable then) {
    settle();
    scope.after(
        delay,
        () -> {
          scope.end();
          then.run();
        });
  }

  private void onClaimDeleted() {
    claim.share().forget(claim.key());
    scope.endAs(expiry);
  }

  /**
   * Runs {@code own} if the claim lasts, and removes the job if its comparisons are true.
   *
   * @param call outlasts the claim, since the caller must learn the outcome
   * @param own null for none; then it is no failure if the job is done already
   */
  public void ack(Scope call, @Nullable Txn own, Consumer<TxnResult> then) {
    hasOwnAck = true;
    new Ack(call, own, then).start();
  }

  /**
   * Acknowledges the job after its handler has returned. If that has called {@link #ack}, a plain
   * acknowledgement would override its comparisons and writes, so only its outcome counts.
   */
  void ackByDefault() {
    if (!hasOwnAck && !isClosed && outcome == null && scope.isOpen()) {
      Scope call = scope.detached();
      ack(call, null, _ -> call.end());
    }
    afterAcks(() -> {
      Throwable why = ackFailure == null ? scope.cause() : ackFailure;
      if (outcome == null && (scope.isOpen() || !Trouble.isRequested(why))) {
        String reason =
            why != null
                ? why.toString()
                : hasOwnAck
                    ? "the comparisons of its acknowledgement are false"
                    : "its handler has closed it";
        scope.log(
            Level.WARNING, "has no acknowledgement of job " + describeId() + ": " + reason, null);
        fail(reason);
      }
    });
  }

  private void afterAcks(Runnable next) {
    if (acks.isEmpty()) {
      next.run();
    } else {
      acks.iterator().next().onEnd(_ -> afterAcks(next));
    }
  }

  private RuntimeException loss() {
    return Share.gone("the claim of job " + id + " has ended");
  }

  /**
   * Adds {@code own} and the job to {@code outer}. The request for a large job is padded, so that a
   * member refuses a job that could not be moved after a failure.
   */
  public static Txn offering(Txn outer, Txn own, Put job) {
    Txn offer = outer.then(own.then(job));
    if (job.value().size() < PADDED_BYTES_MIN) {
      return offer;
    }
    int bytes = KEYS_OF_A_MOVE * 2 * job.key().size() + 4 * REASON_CHARS_MAX;
    return offer.then(
        Txn.when().otherwise(Range.of(job.key().concat(Bytes.wrap(new byte[bytes])))));
  }

  /** The result of {@code txn}, from that of a transaction which had it first, with more in it. */
  public static TxnResult resultOf(Txn txn, TxnResult response) {
    TxnResult own = (TxnResult) response.results().getFirst();
    int size = (own.succeeded() ? txn.then() : txn.otherwise()).size();
    return new TxnResult(response.revision(), own.succeeded(), own.results().subList(0, size));
  }

  private final class Ack {
    private final Scope call;
    private final Scope sending;
    private final boolean isPlain;
    private final Txn own;
    private final Consumer<TxnResult> then;
    private @Nullable Throwable doubt;

    Ack(Scope call, @Nullable Txn own, Consumer<TxnResult> then) {
      this.call = call;
      this.sending = call.detached();
      this.isPlain = own == null;
      this.own = own == null ? Txn.when() : own;
      this.then = then;
    }

    void start() {
      acks.add(sending);
      sending.onEnd(why -> {
        acks.remove(sending);
        if (why != null) {
          ackFailure = doubt == null ? why : doubt;
          call.fail(ackFailure);
        }
      });
      if (isPlain && outcome == QueueSettings.Outcome.ACKNOWLEDGED) {
        succeed(new TxnResult(0, true, List.of()));
      } else if (!scope.isOpen() || outcome != null) {
        sending.fail(scope.cause() instanceof ClientException.Closed closed ? closed : loss());
      } else {
        // The operations for false comparisons leave the claim, so a repetition would run them
        // twice.
        boolean isRepeatable = own.otherwise().stream().allMatch(Op::isRead);
        Patience patience = isPlain ? Patience.OUTAGE_OR_FULL : Patience.OUTAGE;
        sending.retry(
            why -> isRepeatable && claim.share().isHeld() && patience.test(why), this::send);
      }
    }

    private void send(Scope attempt) {
      attempt.onEnd(why -> doubt = why instanceof ClientException.Ambiguous ? why : doubt);
      Interval attempts = keys.attemptsOf(id);
      Txn guarded =
          Txn.when(claim.guard())
              .then(own.then(Delete.of(stored.key()), Delete.of(claim.key()), Delete.of(attempts)))
              .otherwise(
                  Stream.of(
                          Interval.of(stored.key()),
                          attempts,
                          Interval.of(JobKeys.in(keys.reasons(), id)))
                      .map(trace -> Range.of(trace).only(Range.Parts.COUNT))
                      .toList());
      attempt.txn(guarded, result -> attempt.succeed(() -> onResult(result)));
    }

    private void onResult(TxnResult result) {
      if (result.succeeded()) {
        TxnResult ofOwn = resultOf(own, result);
        if (ofOwn.succeeded()) {
          onAcknowledged();
        }
        succeed(ofOwn);
        return;
      }
      boolean isDone =
          result.results().stream().allMatch(each -> ((RangeResult) each).count() == 0);
      if (isDone && doubt != null) {
        onAcknowledged();
      } else {
        doubt = null;
        claim.share().forget(claim.key());
        scope.fail(loss());
      }
      if (isDone && isPlain) {
        succeed(result);
      } else {
        sending.fail(loss());
      }
    }

    private void onAcknowledged() {
      outcome = QueueSettings.Outcome.ACKNOWLEDGED;
      expiry = null;
      onClaimDeleted();
    }

    private void succeed(TxnResult result) {
      call.step(() -> then.accept(result));
      sending.end();
    }
  }
}
