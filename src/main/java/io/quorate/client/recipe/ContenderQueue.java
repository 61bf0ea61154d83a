package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.Range;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The queue of contenders for a lock or an election: one key for each, below one prefix, ordered by
 * create revision. The first one holds the lock or leads. Source: {@code Mutex} and {@code
 * Election} of etcd's {@code client/v3/concurrency}. A key is the prefix, a slash and the lease id
 * in lower-case hexadecimal, and each contender waits for the deletion of the key right before its
 * own.
 *
 * <p>Each contender has its own lease, so it can withdraw at any moment: revoking the lease deletes
 * the key, and makes the members refuse a write of the key that is still in flight.
 */
final class ContenderQueue {
  private final Client client;
  private final String name;
  private final Duration ttl;

  ContenderQueue(Client client, String name, Duration ttl) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name must not be empty");
    }
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("the TTL of a lease must be positive, not " + ttl);
    }
    this.client = client;
    this.name = name;
    this.ttl = ttl;
  }

  Client client() {
    return client;
  }

  String name() {
    return name;
  }

  Duration ttl() {
    return ttl;
  }

  /** All keys of the queue. */
  Interval keys() {
    return Interval.prefix(name + "/");
  }

  /** The key of the contender with this lease. */
  Bytes key(long lease) {
    return Bytes.utf8(name + "/" + Long.toHexString(lease));
  }

  /** Reads the head of the queue. */
  Range readFirst() {
    return Range.of(keys()).sorted(Range.SortBy.CREATE_REVISION, false).limit(1);
  }

  /** Reads the last key that was created before {@code fence}. */
  Range readPredecessor(long fence) {
    return Range.of(keys())
        .sorted(Range.SortBy.CREATE_REVISION, true)
        .limit(1)
        .only(Range.Parts.KEYS)
        .within(new Range.Bounds(0, 0, 0, fence - 1));
  }

  /** True if the queue is empty. */
  Compare isEmpty() {
    return new Compare.OfNumber(keys(), Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, 0);
  }

  /** Joins the queue with {@code value}, and waits until the contender is first. */
  <T> RecipeFuture<T> join(Bytes value, Function<Claim, T> mapper) {
    return new Contender<T>(this, value, true, claim -> mapper.apply(claim.orElseThrow())).start();
  }

  /** Becomes first if the queue is empty; otherwise leaves no key. */
  <T> RecipeFuture<Optional<T>> tryJoin(Bytes value, Function<Claim, T> mapper) {
    return new Contender<Optional<T>>(this, value, false, claim -> claim.map(mapper)).start();
  }
}
