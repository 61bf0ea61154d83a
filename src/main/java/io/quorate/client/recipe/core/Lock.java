package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import java.util.List;

/**
 * A lock or an election: its keys, and for whom a contender waits. Source: {@code Mutex} and {@code
 * Election} of etcd's {@code client/v3/concurrency}. A key is the name, a slash and the lease id in
 * lower-case hexadecimal. In a shared session a number follows, so that each contender has a key of
 * its own.
 *
 * @param permits the most holders of a semaphore; 1 for any other kind
 */
public record Lock(String name, Kind kind, int permits) {
  /** Begins the last part of a reader's key. It sorts after the hexadecimal keys of writers. */
  private static final String READER = "read-";

  /** For whom a contender waits. */
  public enum Kind {
    /** For all earlier contenders. */
    MUTEX,
    /** Likewise. */
    ELECTION,
    /** For earlier contenders that are not readers. */
    READER,
    /** Until fewer than its permits are before it, and all of them have stored the same number. */
    SEMAPHORE
  }

  /** Checks the name. */
  public Lock {
    checkName(name);
  }

  /** Returns the name of a recipe, unless it is empty. */
  public static String checkName(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name must not be empty");
    }
    return name;
  }

  /** Names it in the log. */
  public String describe() {
    return (kind == Kind.ELECTION ? "election " : "lock ") + Bytes.utf8(name);
  }

  /** Names a key that a contender waits for. */
  public static String describe(KeyValue blocker) {
    return "key "
        + blocker.key()
        + (blocker.lease() == 0 ? ", which has no lease and will not expire" : "");
  }

  /** The keys of all contenders. */
  public Interval keys() {
    return Interval.prefix(name + "/");
  }

  /** The value of a contender that publishes none. */
  public Bytes value() {
    return kind == Kind.SEMAPHORE ? Bytes.utf8(Integer.toString(permits)) : Bytes.EMPTY;
  }

  /** The keys that exclude a reader. */
  Interval writers() {
    return Interval.between(Bytes.utf8(name + "/"), Bytes.utf8(name + "/" + READER));
  }

  Bytes key(Share share) {
    return Bytes.utf8(name + "/" + (kind == Kind.READER ? READER : "") + share.id());
  }

  /** True if a contender need not wait. A comparison cannot count the keys of a semaphore. */
  List<Compare> isFree() {
    return kind == Kind.SEMAPHORE
        ? List.of()
        : List.of(JobKeys.isEmpty(kind == Kind.READER ? writers() : keys()));
  }
}
