package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.flow.Attempts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists while this program runs, like Curator's {@code PersistentNode}. It comes back
 * by itself after a lost lease or a deletion. It outlasts an outage of any length and a restore of
 * the store, and ends only as {@link #ended()} describes.
 *
 * <p>A new registration takes its key over, so a restarted program need not wait for its old lease.
 * A registration whose key was taken over by another lease waits until the key is free, so two of
 * them never fight for it. Any other write of the key is undone.
 */
public final class Registration implements AutoCloseable {
  /** A value, and its number among those that the program has set. */
  private record Value(long number, Bytes bytes) {}

  private final Client client;
  private final Bytes key;
  private final AtomicReference<Value> wanted;
  private final ClaimLoop loop;

  /** The writer of the latest round. */
  private @Nullable Writer writer;

  private boolean hasRegistered;

  private Registration(Session session, Bytes key, Bytes value) {
    this.client = session.client();
    this.key = key;
    this.wanted = new AtomicReference<>(new Value(1, Objects.requireNonNull(value, "value")));
    this.loop = new ClaimLoop(session, "the registration of " + key, new ClaimOwner());
  }

  /**
   * Registers a key. Returns at once, even if no member can be reached.
   *
   * @param key the key, not empty
   * @param ttl how long the key outlives this program; rounded up to seconds
   */
  public static Registration start(Client client, Bytes key, Bytes value, Duration ttl) {
    return start(Session.perClaim(client, ttl), key, value);
  }

  /** As {@link #start(Session, Bytes, Bytes)}, with key and value in UTF-8. */
  public static Registration start(Session session, String key, String value) {
    return start(session, Bytes.utf8(key), Bytes.utf8(value));
  }

  /**
   * Registers a key with the lease of {@code session}, until either is closed. A session can have
   * only one registration of a key at a time.
   */
  public static Registration start(Session session, Bytes key, Bytes value) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key must not be empty");
    }
    Registration registration = new Registration(session, key, value);
    registration.loop.start();
    return registration;
  }

  /** As {@link #start(Client, Bytes, Bytes, Duration)}, with key and value in UTF-8. */
  public static Registration start(Client client, String key, String value, Duration ttl) {
    return start(client, Bytes.utf8(key), Bytes.utf8(value), ttl);
  }

  /** Whether the key exists with the lease of this registration, as far as it knows. */
  public boolean isRegistered() {
    return loop.held().isPresent();
  }

  /**
   * Completes when the key is registered with the present value or a later one. Cancelling the
   * stage ends only the wait.
   *
   * @return fails with {@link RecipeException.Closed} or the failure of {@link #ended()} if the
   *     registration ends first, and with {@link RecipeException.Crowded} if 1,024 stages wait
   *     already
   */
  public CompletionStage<Void> awaitRegistered() {
    long number = wanted().number();
    return RecipeFuture.of(
        loop.await(() -> loop.held().filter(claim -> writer != null && writer.stored >= number)),
        claim -> null);
  }

  /**
   * Sets the value, now and for each return of the key. If values follow faster than they can be
   * written, only the latest is. A value that members refuse ends the registration.
   *
   * @return as {@link #awaitRegistered()}
   */
  public CompletionStage<Void> update(Bytes value) {
    Objects.requireNonNull(value, "value");
    wanted.updateAndGet(last -> new Value(last.number() + 1, value));
    loop.execute(() -> {
      if (writer != null) {
        writer.refresh();
      }
    });
    return awaitRegistered();
  }

  /** As {@link #update(Bytes)}, with a value in UTF-8. */
  public CompletionStage<Void> update(String value) {
    return update(Bytes.utf8(value));
  }

  /** As {@link LeaderLatch#ended()}. */
  public CompletionStage<Void> ended() {
    return loop.ended();
  }

  /**
   * Deletes the key for good, unless another lease has taken it over.
   *
   * @return completes when the key is deleted; if it fails, the key expires after the time to live
   */
  public CompletionStage<Void> closeAsync() {
    return loop.closeAsync();
  }

  /** As {@link LeaderLatch#close()}. */
  @Override
  public void close() {
    loop.close();
  }

  private Value wanted() {
    return Objects.requireNonNull(wanted.get());
  }

  private final class ClaimOwner implements ClaimLoop.Owner {
    @Override
    public CompletionStage<Claim> claim(LeaseShare share) {
      Writer next = new Writer(share);
      writer = next;
      return next.start();
    }

    @Override
    public void onGained(Claim claim) {
      hasRegistered = true;
    }

    @Override
    public void onLost(LeaseState.Lost how) {}
  }

  /**
   * Writes the key with one lease, one request at a time. An update compares the revision of the
   * key, so that a request whose outcome was unknown cannot overwrite a later one.
   */
  private final class Writer {
    private final LeaseShare share;
    private final long lease;
    private final CompletableFuture<Claim> claimed = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> change;

    /** The number of the last value that was written. */
    private long stored;

    /** The revision of that write. */
    private long storedRevision;

    /** The latest known revision of the key; greater after a write that was not confirmed. */
    private long revision;

    private boolean isWriting;
    private int failures;

    Writer(LeaseShare share) {
      this.share = share;
      this.lease = share.lease().id();
    }

    CompletionStage<Claim> start() {
      share.lost().thenAccept(how -> loop.execute(() -> onLeaseLost(how)));
      create();
      return claimed;
    }

    private void onLeaseLost(LeaseState.Lost how) {
      claimed.completeExceptionally(new RecipeException.Lost(how));
      if (change != null) {
        change.cancel(false);
      }
    }

    /** A failure ends the round, and the next one begins by releasing the share. */
    private void create() {
      Txn when = hasRegistered ? Txn.when(hasLease(0)) : Txn.when();
      Value value = wanted();
      write(when, value)
          .whenComplete(
              (response, failure) -> loop.execute(() -> onCreated(value, response, failure)));
    }

    private void onCreated(Value value, TxnResult response, @Nullable Throwable failure) {
      if (failure != null) {
        claimed.completeExceptionally(failure);
      } else if (claimed.isDone()) {
        return;
      } else if (response.succeeded()) {
        onStored(value, response.revision());
        long fence = response.range(1).kvs().get(0).createRevision();
        claimed.complete(Claim.watch(client, key, fence, share, revision, this::isOwn));
        refresh();
      } else if (response.range(0).first().filter(kv -> kv.lease() == lease).isPresent()) {
        claimed.completeExceptionally(Contender.keyLost("a late write has replaced key " + key));
      } else {
        awaitFreeKey(response.revision());
      }
    }

    private void awaitFreeKey(long since) {
      change =
          ChangeWatch.await(
              client,
              Watch.of(key).at(since + 1),
              each -> each.kv().lease() == 0 || each.kv().lease() == lease);
      var _ =
          change.whenComplete((done, failure) -> {
            if (failure != null) {
              claimed.completeExceptionally(failure);
            } else {
              loop.execute(this::create);
            }
          });
    }

    /** Sees each later state of the key, on the thread of the watch. */
    private boolean isOwn(KeyValue kv) {
      if (kv.lease() != lease) {
        return false;
      }
      loop.execute(() -> {
        revision = Math.max(revision, kv.modRevision());
        refresh();
      });
      return true;
    }

    /** Writes the wanted value unless the key has it. */
    void refresh() {
      Value value = wanted();
      boolean isStored = stored == value.number() && storedRevision == revision;
      if (isStored || isWriting || stored == 0 || !share.isHeld()) {
        return;
      }
      isWriting = true;
      write(Txn.when(hasLease(lease), Compare.unchanged(key, revision)), value)
          .whenComplete(
              (response, failure) -> loop.execute(() -> onUpdated(value, response, failure)));
    }

    private void onUpdated(Value value, TxnResult response, @Nullable Throwable failure) {
      if (failure != null) {
        if (Retries.isCurable(failure)) {
          Attempts.backOff(++failures, () -> loop.execute(this::writeNext));
        } else {
          loop.fail(failure);
        }
        return;
      }
      failures = 0;
      if (response.succeeded()) {
        onStored(value, response.revision());
        loop.wake();
      } else {
        Optional<KeyValue> own = response.range(0).first().filter(kv -> kv.lease() == lease);
        if (own.isEmpty()) {
          claimed.join().onGone();
          return;
        }
        revision = Math.max(revision, own.get().modRevision());
      }
      writeNext();
    }

    private void writeNext() {
      isWriting = false;
      refresh();
    }

    private void onStored(Value value, long at) {
      stored = value.number();
      storedRevision = at;
      revision = Math.max(revision, at);
    }

    private CompletionStage<TxnResult> write(Txn when, Value value) {
      Range read = Range.of(key);
      return share.write(
          key,
          when.then(Put.of(key, value.bytes()).withLease(lease), read.only(Range.Parts.KEYS))
              .otherwise(read));
    }

    /** A missing key has the lease 0. */
    private Compare hasLease(long id) {
      return Compare.number(key, Compare.Field.LEASE, Compare.Is.EQUAL, id);
    }
  }
}
