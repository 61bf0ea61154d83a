package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time during which a client held a lock, a permit or a leadership.
 *
 * @param released null if the client never stopped relying on it
 * @param shared null for an exclusive lock
 * @param evictions the attempt to remove its key, and the confirmation, as far as there are any
 */
record LockHold(
    Fact.LockUpdate acquired,
    Fact.@Nullable LockUpdate released,
    Fact.@Nullable LockShared shared,
    List<Fact.Eviction> evictions) {

  /** A client that holds a lock with a fencing token. */
  private record Holder(String client, String lock, long fence) {}

  /** Returns the holds of each lock, in the order of their acquisition. */
  static List<List<LockHold>> byLock(History history) {
    HashMap<Holder, Fact.LockShared> shares = new HashMap<>();
    for (Fact.LockShared each : history.of(Fact.LockShared.class)) {
      shares.put(new Holder(each.client(), each.lock(), each.fence()), each);
    }
    HashMap<Holder, List<Fact.Eviction>> evictions = new HashMap<>();
    for (Fact.Eviction each : history.of(Fact.Eviction.class)) {
      Holder holder = new Holder(each.client(), each.lock(), each.fence());
      evictions.computeIfAbsent(holder, key -> new ArrayList<>()).add(each);
    }
    Map<String, List<LockHold>> holds = new LinkedHashMap<>();
    HashMap<Holder, List<Integer>> open = new HashMap<>();
    for (Fact.LockUpdate each : history.of(Fact.LockUpdate.class)) {
      Holder holder = new Holder(each.client(), each.lock(), each.fence());
      List<LockHold> ofLock = holds.computeIfAbsent(each.lock(), lock -> new ArrayList<>());
      List<Integer> places = open.computeIfAbsent(holder, key -> new ArrayList<>());
      if (each.isHeld()) {
        places.add(ofLock.size());
        ofLock.add(
            new LockHold(
                each, null, shares.get(holder), evictions.getOrDefault(holder, List.of())));
      } else if (!places.isEmpty()) {
        int place = places.removeLast();
        LockHold hold = ofLock.get(place);
        ofLock.set(place, new LockHold(hold.acquired, each, hold.shared, hold.evictions));
      }
    }
    holds.values().forEach(each -> each.sort(Comparator.comparingLong(LockHold::since)));
    return List.copyOf(holds.values());
  }

  long since() {
    return acquired.at();
  }

  /** The end of its right to exclude others, who may learn of an eviction before it does. */
  long until() {
    long end = released == null ? Long.MAX_VALUE : released.at();
    return evictions.isEmpty() ? end : Math.min(end, evictions.get(0).at());
  }

  long fence() {
    return acquired.fence();
  }

  /** The most holders at a time that this one accepts, including itself. */
  int holdersMax() {
    return shared == null ? 1 : shared.holdersMax();
  }

  /** The facts that show it. */
  Stream<Fact> facts() {
    return Stream.concat(
        Stream.<Fact>of(acquired, released, shared).filter(Objects::nonNull), evictions.stream());
  }
}
