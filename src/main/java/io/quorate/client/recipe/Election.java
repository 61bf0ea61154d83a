package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.recipe.core.Claim;
import io.quorate.client.recipe.core.Lock;
import io.quorate.client.recipe.core.Share;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;

/**
 * An election of one leader among all programs that use the same name. The leader publishes a
 * value, and remains the leader until it resigns or crashes. Compatible with {@code Election} of
 * etcd's {@code client/v3/concurrency} and with {@code etcdctl elect}: the key of a candidate is
 * the name, a slash and its lease id in hexadecimal, and the oldest key leads.
 *
 * <p>As with a {@link Mutex}, a former leader may still believe that it leads. Protect actions that
 * only one leader may take with {@link Leadership#guard()} or {@link Leadership#fence()}. A {@link
 * LeaderLatch} is a candidate that campaigns again after each loss.
 */
public final class Election {
  private final Owner owner;
  private final Lock lock;

  /**
   * A leader.
   *
   * @param key the key of the candidate
   * @param value the value that it published
   * @param revision the revision at which it published the value
   * @param fence the create revision of the key, a fencing token: a later leader has a greater one
   */
  public record Leader(Bytes key, Bytes value, long revision, long fence) {
    static final Leader NONE = new Leader(Bytes.EMPTY, Bytes.EMPTY, 0, 0);

    static Leader of(KeyValue kv) {
      return new Leader(kv.key(), kv.value(), kv.modRevision(), kv.createRevision());
    }

    /** Whether this stands for no leader; see {@link Election#observe()}. */
    public boolean isVacant() {
      return key.isEmpty();
    }

    /** The value as UTF-8 text. */
    public String valueText() {
      return value.utf8();
    }
  }

  private Election(Owner owner, String name) {
    this.owner = owner;
    this.lock = new Lock(name, Lock.Kind.ELECTION, 1);
  }

  /**
   * The election with this name. Sends no request.
   *
   * @param name the name, not empty, in UTF-8
   * @param ttl how long a dead leader or candidate keeps its place; rounded up to seconds
   */
  public static Election of(Client client, String name, Duration ttl) {
    return new Election(Owner.perClaim(client, ttl), name);
  }

  /** The election with this name, whose candidates use the lease of {@code session}. */
  public static Election of(Session session, String name) {
    return new Election(session.owner(), name);
  }

  /**
   * Becomes a candidate, and waits until it leads. Cancel the stage to withdraw. Where results can
   * be discarded, as in Reactor, use an {@link Acquisition}.
   *
   * @param value the value to publish as leader
   * @return fails as {@link Mutex#acquire()} does
   */
  public CompletionStage<Leadership> campaign(Bytes value) {
    Objects.requireNonNull(value, "value");
    return owner.acquire(lock, value, claim -> new Leadership(owner.client(), claim));
  }

  /** As {@link #campaign(Bytes)}, with a value in UTF-8. */
  public CompletionStage<Leadership> campaign(String value) {
    return campaign(Bytes.utf8(value));
  }

  /**
   * As {@link #campaign(Bytes)}, but fails with {@link RecipeException.TimedOut} after {@code
   * within}. It outlasts an outage as {@link DistributedLock#acquire(Duration)} does.
   */
  public CompletionStage<Leadership> campaign(Bytes value, Duration within) {
    Objects.requireNonNull(value, "value");
    return owner.acquire(lock, value, within, claim -> new Leadership(owner.client(), claim));
  }

  /** As {@link #campaign(String)}, but waits as {@link BlockingClient#await} does. */
  public Leadership campaignBlocking(String value) {
    return BlockingClient.await(campaign(value));
  }

  /** Reads the current leader; empty if there is none. */
  public CompletionStage<Optional<Leader>> leader() {
    Range first = Range.of(lock.keys()).sorted(Range.SortBy.CREATE_REVISION, false).limit(1);
    return RecipeFuture.of(owner.client().range(first), found -> found.first().map(Leader::of));
  }

  /**
   * Publishes the current leader, and then each new leader and each new value, once and in order,
   * even if members or connections fail. If changes are compacted, it continues with the leader at
   * that time. If a leader has no successor, a {@linkplain Leader#isVacant vacancy} follows it. It
   * ends only when a member refuses the watch or the client is closed, with a {@link
   * io.quorate.client.ClientException}. Each subscriber has its own watch, which is read on demand.
   */
  public Publisher<Leader> observe() {
    return subscriber ->
        new LeaderSubscription(subscriber)
            .start(owner.client(), Watch.of(lock.keys()).withList().quiet(Watch.QUIET_FOREVER));
  }

  /** The leadership of a candidate, valid until it is lost. */
  public static final class Leadership implements AutoCloseable {
    private final Client client;
    private final Claim claim;

    Leadership(Client client, Claim claim) {
      this.client = client;
      this.claim = claim;
    }

    /** The key of the leader. */
    public Bytes key() {
      return claim.key();
    }

    /**
     * The create revision of the key, a fencing token: greater than that of all earlier leaders.
     */
    public long fence() {
      return claim.fence();
    }

    /** True in a transaction as long as this candidate leads. */
    public Compare guard() {
      return claim.guard();
    }

    /** As {@link Mutex.Held#isHeld()}. */
    public boolean isHeld() {
      return claim.share().isHeld();
    }

    /** As {@link Mutex.Held#lost()}. */
    public CompletionStage<LeaseState.Lost> lost() {
      return Endings.lost(claim.share());
    }

    /**
     * Publishes another value as leader.
     *
     * @return the revision of the new value. Fails with {@link RecipeException.Lost} if this
     *     candidate is no longer the leader, and with {@link
     *     io.quorate.client.ClientException.Ambiguous} if the outcome is unknown; it is not retried
     */
    public CompletionStage<Long> proclaim(Bytes value) {
      Put said = Put.of(claim.key(), value).withLease(claim.share().lease().id());
      return RecipeFuture.of(
          client.txn(Txn.when(claim.guard()).then(said)),
          response -> {
            if (!response.succeeded()) {
              throw Share.gone("key " + claim.key() + " no longer exists");
            }
            return response.revision();
          });
    }

    /** As {@link #proclaim(Bytes)}, with a value in UTF-8. */
    public CompletionStage<Long> proclaim(String value) {
      return proclaim(Bytes.utf8(value));
    }

    /** Resigns; as {@link Mutex.Held#release()}. */
    public CompletionStage<Void> resign() {
      return Endings.release(claim.share());
    }

    /** Resigns, and waits for that as {@link Session#close()} does. */
    @Override
    public void close() {
      Endings.await(resign());
    }
  }
}
