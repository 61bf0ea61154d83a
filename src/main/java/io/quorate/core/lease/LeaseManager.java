package io.quorate.core.lease;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews and revokes the leases of a {@link Lessor}. It answers a renewal, and proposes to revoke a
 * lease, only after a quorum has confirmed that this member still leads.
 *
 * <p>Without that, a leader that was paused and deposed could promise a client 10 s for a lease
 * that is about to expire at its successor, or revoke one that its successor has renewed. So if a
 * client asks for a renewal at time {@code s}, and gets {@code ttl} at any later time, it has the
 * lease until {@code s + ttl}: leadership was confirmed after {@code s}, so the next leader is
 * elected after {@code s}, and gives the lease its full TTL from then on.
 *
 * <p>As leader, it proposes only for the term in which its lessor was promoted. In a later term its
 * expiry times are stale, since another leader may have renewed a lease in between.
 *
 * <p>Times are as in {@link Lessor}. Not thread-safe.
 */
public final class LeaseManager {
  /** How many renewals may wait for a revocation or for a checkpoint. */
  private static final int WAITING_MAX = 100_000;

  /**
   * What the manager needs of the rest of its member. No method blocks. While this member leads,
   * its proposals enter the log in the order of the calls. Each callback is called exactly once,
   * unless the process ends before: on the manager's thread, and after the method has returned.
   */
  public interface Port {
    /**
     * Whether this member leads and is the only member. Then no other one can have replaced it, and
     * {@link #confirmLeadership} is not needed.
     */
    boolean leadsAlone();

    /**
     * Whether the log may have a revocation of lease {@code id} that the manager was not told of.
     */
    boolean mayBeRevoked(long id);

    /**
     * Asks a quorum whether this member still leads.
     *
     * @param then gets true if this member was the leader at some time after the call
     */
    void confirmLeadership(Consumer<Boolean> then);

    /**
     * Waits until everything that is committed now is applied here, and the manager was told of it.
     *
     * @param then gets null, or the error if this is not known
     */
    void awaitApplied(Consumer<@Nullable EtcdException> then);

    /**
     * Proposes, on any member, a checkpoint that gives lease {@code id} its full TTL.
     *
     * @param then gets null when the checkpoint is committed, so that every later leader applies
     *     it, or the error if this is not known
     */
    void proposeClearCheckpoint(long id, Consumer<@Nullable EtcdException> then);

    /** Proposes checkpoints if this member leads {@code term}; the proposal may get lost. */
    void proposeCheckpoints(List<LeaseCheckpoint> remaining, long term);

    /** Proposes to revoke a lease if this member leads {@code term}; the proposal may get lost. */
    void proposeRevoke(long id, long term);

    /** This member, as leader, has renewed a lease. */
    default void renewed() {}

    /**
     * Forwards a renewal to the leader, which is another member or not known yet; retries until the
     * time-out of the request.
     */
    void renewAtLeader(long id, RenewReply reply);
  }

  /** A renewal, and whether to forward it if another member leads. */
  private record Renew(long id, boolean forward, RenewReply reply) {}

  private final Lessor lessor;
  private final Port port;
  private final LongSupplier nanos;
  // Renewals of expired leases, which are answered when the lease is revoked.
  private final Map<Long, List<Renew>> expiring = new LinkedHashMap<>();
  // Renewals that wait for a checkpoint that gives their lease its full TTL.
  private final Map<Long, List<Renew>> clearing = new LinkedHashMap<>();
  private int waiting;
  private boolean confirming;
  private long term;

  /**
   * A manager without leases, until {@link #granted} is called.
   *
   * @param nanos a monotonic clock that started near zero, in nanoseconds
   */
  public LeaseManager(LeaseLimits limits, Port port, LongSupplier nanos) {
    this.lessor = new Lessor(limits);
    this.port = port;
    this.nanos = nanos;
  }

  /** The lessor, for queries. */
  public Lessor lessor() {
    return lessor;
  }

  /**
   * A lease was granted, or read from the store; {@code remainingSeconds} is 0 for its full TTL.
   */
  public void granted(long id, long ttlSeconds, long remainingSeconds) {
    lessor.granted(id, ttlSeconds, remainingSeconds, nanos.getAsLong());
  }

  /** A lease was revoked. */
  public void revoked(long id) {
    lessor.revoked(id);
    for (Renew renew : take(expiring, id)) {
      renew.reply().renewed(0);
    }
  }

  /** A checkpoint of a lease was applied. */
  public void checkpointed(LeaseCheckpoint checkpoint) {
    lessor.checkpointed(checkpoint);
  }

  /**
   * Removes all leases: the store was replaced, and {@link #granted} is called for each of its
   * leases.
   */
  public void clear() {
    lessor.clear();
  }

  /**
   * This member leads, as {@link LessorPromotion} defines it.
   *
   * @param extendNanos extends every lease, since none could be renewed while there was no leader:
   *     an election time-out
   */
  public void promote(long newTerm, long extendNanos) {
    term = newTerm;
    lessor.promote(nanos.getAsLong(), extendNanos);
  }

  /**
   * This member no longer leads; renewals that wait for a revocation are forwarded to the new
   * leader.
   */
  public void demote() {
    lessor.demote();
    List<Renew> all = new ArrayList<>();
    expiring.values().forEach(all::addAll);
    expiring.clear();
    waiting -= all.size();
    all.forEach(this::forwardToLeader);
  }

  /**
   * A client renews a lease.
   *
   * @param forward whether to forward the renewal if another member leads; otherwise it fails with
   *     {@link EtcdError#NOT_LEADER}, so that two members never forward it to each other
   */
  public void renew(long id, boolean forward, RenewReply reply) {
    renew(new Renew(id, forward, reply), false, false);
  }

  /** Proposes the revocations and checkpoints that are due. To be called about every 100 ms. */
  public void tick() {
    if (!lessor.isPrimary()) {
      return;
    }
    long now = nanos.getAsLong();
    if (!confirming && lessor.isExpiryDue(now)) {
      confirming = true;
      port.confirmLeadership(leads -> expire(leads, now));
    }
    List<LeaseCheckpoint> due = lessor.checkpoints(now);
    if (!due.isEmpty()) {
      port.proposeCheckpoints(due, term);
    }
  }

  /** Revokes the leases that had expired at {@code askedNanos}, if this member led after that. */
  private void expire(boolean leads, long askedNanos) {
    confirming = false;
    if (leads) {
      for (long id : lessor.expire(askedNanos)) {
        port.proposeRevoke(id, term);
      }
    }
  }

  /**
   * Renews a lease; {@code confirmed} when leadership is confirmed, {@code upToDate} when all
   * entries that were committed before are applied.
   */
  private void renew(Renew renew, boolean confirmed, boolean upToDate) {
    if (!lessor.isPrimary()) {
      forwardToLeader(renew);
    } else if (!confirmed && !port.leadsAlone()) {
      port.confirmLeadership(leads -> {
        if (leads) {
          renew(renew, true, upToDate);
        } else {
          forwardToLeader(renew);
        }
      });
    } else if (!upToDate && port.mayBeRevoked(renew.id())) {
      // Another member may have acknowledged that already.
      port.awaitApplied(failure -> onApplied(renew, confirmed, failure));
    } else {
      long ttl = lessor.renew(renew.id(), nanos.getAsLong());
      if (ttl == Lessor.EXPIRING) {
        await(expiring, renew);
      } else if (ttl == Lessor.CLEAR_CHECKPOINT_FIRST) {
        clearCheckpoint(renew);
      } else if (ttl == Lessor.NOT_FOUND && !upToDate) {
        // Its grant may be committed, but not applied yet.
        port.awaitApplied(failure -> onApplied(renew, confirmed, failure));
      } else {
        if (ttl != Lessor.NOT_FOUND) {
          port.renewed();
        }
        renew.reply().renewed(ttl);
      }
    }
  }

  private void onApplied(Renew renew, boolean confirmed, @Nullable EtcdException failure) {
    if (failure == null) {
      renew(renew, confirmed, true);
    } else if (failure.text().equals(EtcdError.NOT_LEADER.text())) {
      forwardToLeader(renew);
    } else {
      renew.reply().failed(failure);
    }
  }

  private void forwardToLeader(Renew renew) {
    if (renew.forward()) {
      port.renewAtLeader(renew.id(), renew.reply());
    } else {
      renew.reply().failed(EtcdError.NOT_LEADER.exception());
    }
  }

  private void clearCheckpoint(Renew renew) {
    boolean first = !clearing.containsKey(renew.id());
    if (await(clearing, renew) && first) {
      long rounds = lessor.checkpointRounds();
      long proposedIn = term;
      port.proposeClearCheckpoint(
          renew.id(), failure -> onCheckpointCleared(renew.id(), proposedIn, rounds, failure));
    }
  }

  private void onCheckpointCleared(
      long id, long proposedIn, long rounds, @Nullable EtcdException failure) {
    // Otherwise a checkpoint of another leader may have followed.
    if (failure == null && lessor.isPrimary() && term == proposedIn) {
      lessor.checkpointCleared(id, rounds);
    }
    for (Renew renew : take(clearing, id)) {
      if (failure == null) {
        renew(renew, false, false);
      } else {
        renew.reply().failed(failure);
      }
    }
  }

  private boolean await(Map<Long, List<Renew>> queues, Renew renew) {
    if (waiting >= WAITING_MAX) {
      renew.reply().failed(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
      return false;
    }
    waiting++;
    queues.computeIfAbsent(renew.id(), id -> new ArrayList<>(1)).add(renew);
    return true;
  }

  private List<Renew> take(Map<Long, List<Renew>> queues, long id) {
    List<Renew> taken = queues.remove(id);
    if (taken == null) {
      return List.of();
    }
    waiting -= taken.size();
    return taken;
  }
}
