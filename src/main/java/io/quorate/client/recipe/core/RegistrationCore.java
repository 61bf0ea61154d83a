package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a key in the store. It watches the key, and writes whenever the key differs from what is
 * wanted, unless another lease has taken it over. A write compares the revision of the key, so that
 * one whose outcome was unknown cannot overwrite a later one.
 */
public final class RegistrationCore {
  /** Those that wait for the key. */
  public final Conditions conditions = new Conditions();

  private final Bytes key;
  private Bytes wanted;

  /** The numbers of the wanted value and of the last stored one, among all that were set. */
  private long wantedNumber = 1;

  private long storedNumber;
  private boolean hasRegistered;
  private @Nullable Round round;

  /** The share whose lease the key has, as far as is known. */
  private volatile @Nullable Share owner;

  /** Sends no request. */
  public RegistrationCore(Bytes key, Bytes value) {
    this.key = key;
    this.wanted = value;
  }

  /** Keeps the key until {@code scope} ends. */
  public void start(Scope scope, Shares shares) {
    scope.retry(
        Patience.UNLESS_FINAL,
        holder ->
            shares.obtain(
                holder,
                Patience.OUTAGE_OR_FULL,
                share -> {
                  round = new Round(share);
                  round.reconcile();
                }));
  }

  /** Whether the key exists with a lease that is held. Thread-safe. */
  public boolean isRegistered() {
    Share share = owner;
    return share != null && share.isHeld();
  }

  /** Sets the value. */
  public void update(Bytes value) {
    wanted = value;
    wantedNumber++;
    if (round != null) {
      round.share.holder().step(round::reconcile);
    }
  }

  /** True once the key is registered with the present value or a later one. */
  public BooleanSupplier hasPresentValue() {
    long number = wantedNumber;
    return () -> isRegistered() && storedNumber >= number;
  }

  /** The work with one lease, one write at a time. */
  private final class Round {
    final Share share;
    private final Scope scope;

    /** The key at {@link #revision}. At first it is assumed to be absent. */
    private @Nullable KeyValue known;

    private long revision;
    private boolean isWriting;
    private boolean isWatching;
    private @Nullable Scope takenOver;

    Round(Share share) {
      this.share = share;
      this.scope = share.holder();
      share.reserve(key);
    }

    private void learn(@Nullable KeyValue kv, long at) {
      if (at >= revision) {
        revision = at;
        known = kv;
      }
    }

    void reconcile() {
      long lease = known == null ? 0 : known.lease();
      boolean isOwn = lease == share.lease().id();
      boolean isStored = known != null && isOwn && known.value().equals(wanted);
      hasRegistered |= isOwn;
      owner = isOwn ? share : null;
      storedNumber = isStored ? wantedNumber : storedNumber;
      boolean isTaken = hasRegistered && !isOwn && lease != 0;
      if (isTaken && takenOver == null) {
        takenOver = scope.waitFor(Share.gone("another lease has taken the key over"));
      } else if (!isTaken && takenOver != null) {
        takenOver.end();
        takenOver = null;
      }
      if (!isStored && !isTaken && !isWriting) {
        write();
      }
      conditions.changed();
    }

    private void write() {
      isWriting = true;
      long number = wantedNumber;
      Txn txn =
          Txn.when(Compare.unchanged(key, known == null ? 0 : known.modRevision()))
              .then(share.put(key, wanted), Range.of(key))
              .otherwise(Range.of(key));
      share.write(
          Patience.OUTAGE_OR_FULL,
          key,
          List.of(),
          txn,
          result -> {
            isWriting = false;
            hasRegistered |= result.succeeded();
            storedNumber = result.succeeded() ? number : storedNumber;
            learn(result.range(result.succeeded() ? 1 : 0).first().orElse(null), result.revision());
            if (!isWatching) {
              isWatching = true;
              scope.watch(Watch.of(key).withList(), this::accept);
            }
            reconcile();
          });
    }

    private void accept(WatchSignal signal) {
      if (signal instanceof WatchSignal.Listing listing) {
        learn(listing.kvs().isEmpty() ? null : listing.kvs().getFirst(), listing.revision());
      }
      for (Change change : signal.changes()) {
        learn(change.isDelete() ? null : change.kv(), change.revision());
      }
      reconcile();
    }
  }
}
