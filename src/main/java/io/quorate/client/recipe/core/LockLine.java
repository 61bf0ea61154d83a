package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.driver.Scope;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The line of a lock or an election. A contender that was admitted stays so. */
final class LockLine extends LineCore<Contender> {
  private final Interval writerKeys;
  private final Line writers = new Line();
  private final NavigableMap<Long, Contender> waiting = new TreeMap<>();
  private @Nullable Bytes reportedBlocker;

  private LockLine(Scope scope, Lock lock) {
    super(scope, lock.keys(), lock.keys(), Duration.ZERO);
    this.writerKeys = lock.writers();
  }

  static LockLine of(Scope user, Lock lock) {
    return user.shared(LockLine.class, lock.name(), scope -> new LockLine(scope, lock));
  }

  @Override
  List<Range> otherReads() {
    return List.of();
  }

  @Override
  void onList(Scope round, List<RangeResult> others) {
    writers.clear();
    for (KeyValue kv : line) {
      if (writerKeys.contains(kv.key())) {
        writers.put(kv);
      }
    }
  }

  @Override
  void onChange(Change change) {
    if (writerKeys.contains(change.key())) {
      writers.apply(change);
    }
  }

  @Override
  void onSeen(Contender contender) {
    if (!contender.decide()) {
      waiting.put(contender.fence, contender);
    }
  }

  @Override
  void leave(Contender contender) {
    waiting.remove(contender.fence, contender);
    super.leave(contender);
  }

  /** Nobody overtakes, so the first contender that must wait ends the search. */
  @Override
  void serve() {
    while (!waiting.isEmpty()) {
      Contender first = waiting.firstEntry().getValue();
      if (!first.decide()) {
        return;
      }
      waiting.remove(first.fence, first);
    }
  }

  /** The last rival but one, so that the next holder already follows the line at the handover. */
  @Override
  Optional<Bytes> sentinelOf(Contender contender) {
    Lock.Kind kind = contender.lock().kind();
    if (!waiting.containsKey(contender.fence)) {
      return Optional.of(contender.key);
    } else if (kind == Lock.Kind.SEMAPHORE) {
      return Optional.empty();
    }
    Iterator<KeyValue> rivals = rivalsBefore(kind, contender.claim()).descendingIterator();
    rivals.next();
    return rivals.hasNext() ? Optional.of(rivals.next().key()) : Optional.empty();
  }

  private NavigableSet<KeyValue> rivalsBefore(Lock.Kind kind, Claim place) {
    return (kind == Lock.Kind.READER ? writers : line).before(place);
  }

  /** A key that keeps {@code place} waiting; one without a lease explains that best. */
  Optional<KeyValue> blocker(Lock lock, Claim place) {
    NavigableSet<KeyValue> before = rivalsBefore(lock.kind(), place);
    boolean isAdmitted =
        before.isEmpty() || (lock.kind() == Lock.Kind.SEMAPHORE && hasPermit(lock, before));
    return isAdmitted
        ? Optional.empty()
        : Optional.of(before.first().lease() == 0 ? before.first() : before.last());
  }

  private static boolean hasPermit(Lock lock, Iterable<KeyValue> before) {
    Bytes value = lock.value();
    int count = 0;
    for (KeyValue kv : before) {
      if (++count == lock.permits() || !kv.value().equals(value)) {
        return false;
      }
    }
    return true;
  }

  /** A key without a lease is no contender. */
  void report(KeyValue blocker) {
    if (blocker.lease() == 0 && !blocker.key().equals(reportedBlocker)) {
      reportedBlocker = blocker.key();
      String what = Lock.describe(blocker);
      scope.log(Level.WARNING, "is blocked by " + what + "; store no data under its name", null);
    }
  }
}
