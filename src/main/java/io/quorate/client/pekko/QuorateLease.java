package io.quorate.client.pekko;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.typesafe.config.Config;
import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.ConnectionState;
import io.quorate.client.Delete;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.driver.Operation;
import io.quorate.client.flow.Timers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.Function1;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.runtime.BoxedUnit;

/**
 * A lease of Pekko Coordination, which {@code LeaseProvider} loads from the configuration path
 * {@code quorate.lease}. It is one key whose value is the owner's name. Each acquisition attaches
 * the key to a new {@link Lease} of the store, with {@code heartbeat-timeout} as time to live.
 *
 * <p>Operations run in the order of their calls, and each ends within {@code
 * lease-operation-timeout} of its call, until which it retries unanswered requests. A request that
 * arrives at the store after that does no harm: every write compares the revision of the key, and
 * the store's lease of a failed acquisition is revoked.
 *
 * <p>A lease that is still held when its system has terminated is lost, and then released. Only
 * that of the split brain resolver is left to expire: its holder may have downed itself, and the
 * other side of the partition must not acquire it then.
 *
 * <p>Thread-safe; nothing blocks. It implements the Scala API, whose futures never run the code of
 * callers on the client's threads. Pekko adapts it for Java.
 */
public final class QuorateLease extends org.apache.pekko.coordination.lease.scaladsl.Lease {
  /** How often one acquisition writes the key, if responses are lost or the key keeps changing. */
  private static final int WRITES_MAX = 5;

  /** The maximum number of operations that run or wait. */
  static final int OPERATIONS_MAX = 64;

  private static final String RESOLVER_LEASE =
      "pekko.cluster.split-brain-resolver.lease-majority.lease-name";

  private final SharedClient shared;
  private final Client client;
  private final ObjLongConsumer<CompletableFuture<?>> timer;
  private final Executor callbacks;
  private final Bytes key;
  private final Bytes owner;
  private final LoggingAdapter log;

  private volatile @Nullable Holding holding;

  // Guarded by this.
  private CompletableFuture<?> lastOperation = completedFuture(null);
  private int operations;
  private boolean wasHeld;

  /** The latest lease of the store, until it is known to be revoked. */
  private @Nullable Lease granted;

  private @Nullable Function1<Option<Throwable>, BoxedUnit> onLost;

  private record Holding(Lease lease, CompletableFuture<Throwable> monitor) {}

  /** Called by Pekko's {@code LeaseProvider}. */
  public QuorateLease(LeaseSettings settings, ExtendedActorSystem system) {
    this(
        settings,
        system,
        SharedClient.of(system),
        (future, nanos) ->
            Timers.limit(
                future,
                Duration.ofNanos(nanos),
                () -> future.completeExceptionally(new TimeoutException())));
  }

  /** {@code timer} fails a future with a {@link TimeoutException} after so many nanoseconds. */
  QuorateLease(
      LeaseSettings settings,
      ExtendedActorSystem system,
      Client client,
      ObjLongConsumer<CompletableFuture<?>> timer) {
    super(settings);
    this.shared = SharedClient.extension(system);
    this.client = client;
    this.timer = timer;
    // The dispatcher of singleton managers and shards, which a busy application cannot starve.
    this.callbacks = system.dispatchers().lookup("pekko.actor.internal-dispatcher");
    this.key = Bytes.utf8(settings.leaseConfig().getString("prefix") + settings.leaseName());
    this.owner = Bytes.utf8(settings.ownerName());
    this.log = Logging.getLogger(system, QuorateLease.class);
    if (!settings.leaseName().equals(resolverLeaseName(system))) {
      shared.beforeClose(this::terminate);
    }
  }

  private static String resolverLeaseName(ExtendedActorSystem system) {
    Config config = system.settings().config();
    String name = config.hasPath(RESOLVER_LEASE) ? config.getString(RESOLVER_LEASE).trim() : "";
    return name.isEmpty() ? system.name() + "-pekko-sbr" : name;
  }

  private synchronized void terminate() {
    Holding held = holding;
    if (held != null) {
      lose(held, new IllegalStateException("its actor system has terminated"), Runnable::run);
    }
    if (granted != null || operations > 0) {
      release();
    }
  }

  /** Whether the key cannot have expired, and no change of it has been reported. */
  @Override
  public boolean checkLease() {
    Holding held = holding;
    return held != null && held.lease().isHeld();
  }

  /** Acquires the lease. If it is held already, its callback stays. */
  @Override
  public Future<Object> acquire() {
    return enqueue("acquire", operation -> acquire(operation, null));
  }

  /**
   * Acquires the lease. The callback replaces that of an earlier call, runs at most once, and must
   * not block. It does not run for a release.
   */
  @Override
  public Future<Object> acquire(Function1<Option<Throwable>, BoxedUnit> leaseLostCallback) {
    return enqueue("acquire", operation -> acquire(operation, leaseLostCallback));
  }

  /**
   * Releases the lease; true if this owner does not hold it afterwards. Its renewals stop even if
   * the release fails.
   */
  @Override
  public Future<Object> release() {
    return enqueue("release", this::giveUp);
  }

  /** A call of acquire or release. Its result is done once it has completed or timed out. */
  private final class Request {
    private final String verb;
    private final Promise<Object> promise = Promise.apply();
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private boolean hasBegun;

    Request(String verb) {
      this.verb = verb;
    }

    void run(Function<Request, CompletionStage<Boolean>> steps) {
      CompletableFuture<Boolean> attempts =
          Operation.throughOutages(client, "lease " + key, () -> attempt(steps));
      var _ = attempts.whenComplete(this::settle);
      var _ = result.whenComplete((_, _) -> attempts.cancel(false));
    }

    private void settle(@Nullable Boolean done, @Nullable Throwable failure) {
      if (failure == null) {
        result.complete(done);
      } else {
        result.completeExceptionally(failure);
      }
    }

    /** After a timeout the next operation runs, which a retry must not disturb. */
    private CompletionStage<Boolean> attempt(Function<Request, CompletionStage<Boolean>> steps) {
      synchronized (QuorateLease.this) {
        if (hasBegun && result.isDone()) {
          return result;
        }
        hasBegun = true;
        return completedFuture(this).thenCompose(steps);
      }
    }

    /** Tells the caller, once the key of a failed acquisition is on its way out. */
    void finish(@Nullable Boolean done, @Nullable Throwable failure) {
      synchronized (QuorateLease.this) {
        operations--;
        if (done != null) {
          promise.trySuccess(done);
          return;
        }
        if (holding == null) {
          shared.closeAfter(withTimeout(revoke().toCompletableFuture()));
        }
      }
      promise.tryFailure(
          failure instanceof TimeoutException
              ? new LeaseTimeoutException(refusal("timed out after " + timeout() + outage()))
              : exception(refusal(failure == null ? "" : failure.getMessage()), failure));
    }

    private String outage() {
      ConnectionState state = client.connectionState();
      return state.status() == ConnectionState.Status.READY ? "" : "; " + state.detail();
    }

    String refusal(@Nullable String reason) {
      return "cannot " + verb + " lease " + settings().leaseName() + ": " + reason;
    }
  }

  private synchronized Future<Object> enqueue(
      String verb, Function<Request, CompletionStage<Boolean>> steps) {
    Request operation = new Request(verb);
    if (operations == OPERATIONS_MAX) {
      operation.promise.failure(
          new LeaseException(operation.refusal(OPERATIONS_MAX + " operations are in progress")));
      return operation.promise.future();
    }
    operations++;
    CompletableFuture<?> finished = withTimeout(operation.result).whenComplete(operation::finish);
    shared.closeAfter(finished);
    CompletableFuture<?> started =
        lastOperation.whenComplete((result, failure) -> operation.run(steps));
    lastOperation = CompletableFuture.allOf(started, finished);
    return operation.promise.future();
  }

  private Duration timeout() {
    return settings().timeoutSettings().getOperationTimeout();
  }

  private <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future) {
    timer.accept(future, timeout().toNanos());
    return future;
  }

  private synchronized CompletionStage<Boolean> acquire(
      Request operation, @Nullable Function1<Option<Throwable>, BoxedUnit> callback) {
    Holding held = holding;
    if (held != null && held.lease().isHeld()) {
      if (operation.result.complete(true) && callback != null) {
        onLost = callback;
      }
      return operation.result;
    }
    if (held != null) {
      lose(held, new IllegalStateException("it was not renewed in time"), callbacks);
    }
    return revoke()
        .thenCompose(revoked -> client.get(key))
        .thenCompose(found -> isTaken(found) ? completedFuture(false) : take(operation, found))
        .thenApply(isAcquired -> isAcquired && hold(operation, callback));
  }

  private boolean isTaken(Optional<KeyValue> found) {
    return found.isPresent() && !isOwn(found);
  }

  private boolean isOwn(Optional<KeyValue> found) {
    return found.filter(kv -> kv.value().equals(owner)).isPresent();
  }

  /** Writes a key that is free, or was left by an earlier process of the same owner. */
  private CompletionStage<Boolean> take(Request operation, Optional<KeyValue> found) {
    return client
        .lease(settings().timeoutSettings().getHeartbeatTimeout())
        .thenCompose(lease ->
            adopt(operation, lease)
                ? write(operation, lease, found, 1)
                : lease.revoke().thenApply(revoked -> false));
  }

  private synchronized boolean adopt(Request operation, Lease lease) {
    if (operation.result.isDone()) {
      return false;
    }
    granted = lease;
    return true;
  }

  private CompletionStage<Boolean> write(
      Request operation, Lease lease, Optional<KeyValue> found, int writes) {
    if (isTaken(found)) {
      return lease.revoke().thenApply(revoked -> false);
    }
    if (found.isPresent() && found.get().lease() == lease.id()) {
      return completedFuture(true);
    }
    if (writes > WRITES_MAX || operation.result.isDone()) {
      return failedFuture(new IllegalStateException("no write of its key was confirmed"));
    }
    return replace(found, put(lease))
        .exceptionallyCompose(failure ->
            ClientException.unwrap(failure) instanceof ClientException.Ambiguous
                ? client.get(key)
                : failedFuture(failure))
        .thenCompose(now -> write(operation, lease, now, writes + 1));
  }

  private Put put(Lease lease) {
    return Put.of(key, owner).withLease(lease.id());
  }

  /** Executes {@code write} if the key is still as it was {@code found}; returns what it is now. */
  private CompletionStage<Optional<KeyValue>> replace(Optional<KeyValue> found, Op write) {
    Range read = Range.of(key);
    Compare unchanged = Compare.unchanged(key, found.map(KeyValue::modRevision).orElse(0L));
    return client
        .txn(Txn.when(unchanged).then(write, read).otherwise(read))
        .thenApply((TxnResult done) -> done.range(done.results().size() - 1).first());
  }

  /** Completes an acquisition that has written the key, unless it has timed out. */
  private synchronized boolean hold(
      Request operation, @Nullable Function1<Option<Throwable>, BoxedUnit> callback) {
    Lease lease = granted;
    if (operation.result.isDone() || lease == null || !lease.isHeld()) {
      throw new IllegalStateException("it was lost while it was acquired");
    }
    Holding held = new Holding(lease, KeyMonitor.watch(client, put(lease)));
    holding = held;
    onLost = callback;
    boolean wasHeldBefore = wasHeld;
    wasHeld = true;
    if (!operation.result.complete(true)) {
      // It has timed out just now, and waits for this lock to revoke the lease.
      wasHeld = wasHeldBefore;
      drop();
      return false;
    }
    var _ = held.monitor().thenAccept(reason -> lose(held, reason, callbacks));
    lease
        .lost()
        .thenAccept(lost -> lose(held, new IllegalStateException(lost.message()), callbacks));
    return true;
  }

  /** The key is left to expire, which gives the owner the most time to stop its work. */
  private synchronized void lose(Holding held, Throwable reason, Executor executor) {
    if (!held.equals(holding)) {
      return;
    }
    Function1<Option<Throwable>, BoxedUnit> callback = onLost;
    drop();
    if (callback != null) {
      String message = "lease " + settings().leaseName() + " is lost: " + reason.getMessage();
      var _ =
          CompletableFuture.runAsync(
                  () -> callback.apply(Option.apply(exception(message, reason))), executor)
              .exceptionally(failure -> {
                log.error(failure, "the callback of lease {} has failed", key.utf8());
                return null;
              });
    }
  }

  private synchronized void drop() {
    Holding held = holding;
    holding = null;
    onLost = null;
    if (held != null) {
      held.monitor().cancel(false);
      held.lease().abandon();
    }
  }

  private synchronized CompletionStage<Boolean> giveUp(Request operation) {
    drop();
    // After this process has held the lease, another key of the same owner is a successor's.
    return wasHeld
        ? revoke().thenApply(revoked -> true)
        : revoke()
            .thenCompose(revoked -> client.get(key))
            .thenCompose(found -> delete(operation, found));
  }

  /** After a timeout, the key that was found may be that of the next acquisition. */
  private CompletionStage<Boolean> delete(Request operation, Optional<KeyValue> found) {
    return isOwn(found) && !operation.result.isDone()
        ? replace(found, Delete.of(key)).thenApply(now -> !isOwn(now))
        : completedFuture(true);
  }

  /** Revokes the latest lease of the store. That deletes its key, and refuses late writes of it. */
  private synchronized CompletionStage<Void> revoke() {
    Lease lease = granted;
    return lease == null ? completedFuture(null) : lease.revoke().thenRun(() -> forget(lease));
  }

  private synchronized void forget(Lease revoked) {
    if (granted == revoked) {
      granted = null;
    }
  }

  private static Throwable exception(String message, @Nullable Throwable cause) {
    return new LeaseException(message).initCause(cause);
  }
}
