package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.flow.Attempts;
import io.quorate.client.wire.ClientFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A key that this program has written with a share of a lease, until the lease is lost or the key
 * is gone. The claim watches its key, because a deletion leaves the lease alive.
 */
final class Claim {
  private final Client client;
  private final Bytes key;
  private final long fence;
  private final LeaseShare share;
  private final Predicate<KeyValue> isOwn;
  private final ClientFuture<LeaseState.Lost> lost = new ClientFuture<>();
  private final AtomicInteger failures = new AtomicInteger();
  private volatile @Nullable Throwable refusal;

  private Claim(Client client, Bytes key, long fence, LeaseShare share, Predicate<KeyValue> isOwn) {
    this.client = client;
    this.key = key;
    this.fence = fence;
    this.share = share;
    this.isOwn = isOwn;
  }

  /**
   * Claims a key that existed at {@code revision}.
   *
   * @param fence the create revision of the key
   * @param share the share through which the key was written
   * @param isOwn whether the claim goes on after the key was written again
   */
  static Claim watch(
      Client client,
      Bytes key,
      long fence,
      LeaseShare share,
      long revision,
      Predicate<KeyValue> isOwn) {
    Claim claim = new Claim(client, key, fence, share, isOwn);
    share.lost().thenAccept(claim.lost::complete);
    claim.follow(Watch.of(key).at(revision + 1));
    return claim;
  }

  Bytes key() {
    return key;
  }

  /** The create revision of the key, which is a fencing token. */
  long fence() {
    return fence;
  }

  Lease lease() {
    return share.lease();
  }

  /** True in a transaction as long as the key exists. */
  Compare guard() {
    return Compare.number(key, Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, fence);
  }

  boolean isHeld() {
    return !lost.isDone() && share.isHeld();
  }

  /** Completes when the claim ends. Never fails. */
  CompletionStage<LeaseState.Lost> lost() {
    return lost.copy();
  }

  /** Why a claim that is not held has ended. */
  LeaseState.Lost loss() {
    // The clock may end the lease before the client has reported it.
    return lost.getNow(
        new LeaseState.Lost(Reason.UNRENEWED, "no member renewed the lease in time"));
  }

  /** As {@link #loss}, as the failure of an operation that needs the claim. */
  Throwable failure() {
    Throwable refused = refusal;
    return refused == null ? new RecipeException.Lost(loss()) : refused;
  }

  /** Deletes the key. If no member can be reached, the lease expires without keep-alives. */
  CompletionStage<Void> release() {
    return share.release();
  }

  /** Ends the claim because its key is gone. */
  void onGone() {
    if (lost.complete(
        new LeaseState.Lost(Reason.GONE, "key " + key + " was deleted or replaced"))) {
      release();
    }
  }

  private void follow(Watch from) {
    if (!lost.isDone()) {
      Watcher watcher = client.watch(from, this::onSignal, this::onFailure);
      var _ = lost.thenRun(watcher::close);
    }
  }

  private boolean isSame(KeyValue kv) {
    return kv.createRevision() == fence && isOwn.test(kv);
  }

  private void onSignal(WatchSignal signal) {
    failures.set(0);
    boolean isThere =
        signal instanceof WatchSignal.Listing listing
            ? listing.kvs().stream().anyMatch(this::isSame)
            // The create revision of a deletion is 0.
            : signal.changes().stream().map(Change::kv).allMatch(this::isSame);
    if (!isThere) {
      onGone();
    }
  }

  private void onFailure(Throwable why) {
    if (why instanceof ClientException.Closed) {
      lost.complete(new LeaseState.Lost(Reason.CLOSED, "the client was closed"));
    } else if (Retries.isCurable(why)) {
      // The deletion may be among the compacted changes, so the next watch begins with a list.
      Attempts.backOff(failures.incrementAndGet(), () -> follow(Watch.of(key).withList()));
    } else if (!lost.isDone()) {
      // A holder that cannot see its key must not rely on it. The expiry gives it time to stop.
      refusal = why;
      String text = "cannot watch key " + key + ": " + why.getMessage();
      lost.complete(new LeaseState.Lost(Reason.UNRENEWED, text));
      share.abandon();
    }
  }
}
