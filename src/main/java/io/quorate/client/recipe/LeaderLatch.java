package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.recipe.core.LatchCore;
import io.quorate.client.recipe.core.Lock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A candidacy in an {@link Election} that comes back by itself, like Curator's {@code LeaderLatch}.
 * After a lost lease, a deletion of its key or {@link Leadership#resign()}, it joins the end of the
 * queue again. It outlasts an outage of any length and a restore of the store, and ends only as
 * {@link #ended()} describes.
 *
 * <p>A former leader may still believe that it leads. Protect actions that only one leader may take
 * with {@link Leadership#guard()} or {@link Leadership#fence()}.
 */
public final class LeaderLatch extends Recipe implements AutoCloseable {
  /**
   * Learns of each gain and loss of the leadership. The calls alternate, begin with a gain, and
   * never overlap. They run on an I/O thread of the client, or on a thread that uses the latch, and
   * must not block. Whatever they throw is logged.
   */
  public interface Listener {
    /** This candidate leads, and {@code leadership} was held just before the call. */
    void gained(Leadership leadership);

    /**
     * This candidate no longer leads. When the latch is closed, this call comes before its key is
     * deleted.
     */
    void lost(LeaseState.Lost how);
  }

  private static final Listener NOBODY =
      new Listener() {
        @Override
        public void gained(Leadership leadership) {}

        @Override
        public void lost(LeaseState.Lost how) {}
      };

  private final Client client;
  private final LatchCore core;

  private LeaderLatch(Owner owner, Lock election, Listener listener) {
    super(owner.client(), owner.open(election.describe()));
    this.client = owner.client();
    this.core =
        new LatchCore(claim -> listener.gained(new Leadership(client, claim)), listener::lost);
  }

  private static LeaderLatch start(Owner owner, String name, Bytes value, Listener listener) {
    Objects.requireNonNull(value, "value");
    Lock election = new Lock(name, Lock.Kind.ELECTION, 1);
    LeaderLatch latch =
        new LeaderLatch(owner, election, Objects.requireNonNull(listener, "listener"));
    latch.step(scope -> latch.core.start(scope, owner.shares(), election, value));
    return latch;
  }

  /**
   * Becomes a candidate. Returns at once, even if no member can be reached.
   *
   * @param name the name of the election, not empty, in UTF-8
   * @param value the value to publish at the beginning of each leadership
   * @param ttl how long a dead leader or candidate keeps its place; rounded up to seconds
   */
  public static LeaderLatch start(
      Client client, String name, Bytes value, Duration ttl, Listener listener) {
    return start(Owner.perClaim(client, ttl), name, value, listener);
  }

  /** As {@link #start(Session, String, String, Listener)}, without a listener. */
  public static LeaderLatch start(Session session, String name, String value) {
    return start(session, name, value, NOBODY);
  }

  /** Becomes a candidate with the lease of {@code session}, until either is closed. */
  public static LeaderLatch start(Session session, String name, String value, Listener listener) {
    return start(session, name, Bytes.utf8(value), listener);
  }

  /** As {@link #start(Session, String, String, Listener)}, with any value. */
  public static LeaderLatch start(Session session, String name, Bytes value, Listener listener) {
    return start(session.owner(), name, value, listener);
  }

  /** As {@link #start(Client, String, Bytes, Duration, Listener)}, with a value in UTF-8. */
  public static LeaderLatch start(
      Client client, String name, String value, Duration ttl, Listener listener) {
    return start(client, name, Bytes.utf8(value), ttl, listener);
  }

  /** As {@link #start(Client, String, String, Duration, Listener)}, without a listener. */
  public static LeaderLatch start(Client client, String name, String value, Duration ttl) {
    return start(client, name, value, ttl, NOBODY);
  }

  /** Whether this candidate leads, as {@link Leadership#isHeld()}. Never blocks. */
  public boolean isLeader() {
    return core.held().isPresent();
  }

  /** The leadership, if this candidate leads. Never blocks. */
  public Optional<Leadership> leadership() {
    return core.held().map(claim -> new Leadership(client, claim));
  }

  /**
   * Completes when this candidate leads. Cancelling the stage ends the wait, not the candidacy.
   *
   * @return fails with {@link RecipeException.Closed} or the failure of {@link #ended()} if the
   *     latch ends first, and with {@link RecipeException.Crowded} if 1,024 stages wait already
   */
  public CompletionStage<Leadership> awaitLeadership() {
    return this.<Leadership>operation(
        call -> core.conditions.await(call.scope(), () -> leadership().ifPresent(call::succeed)));
  }
}
