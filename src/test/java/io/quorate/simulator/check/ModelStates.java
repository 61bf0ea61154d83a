package io.quorate.simulator.check;

import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.ReferenceStore;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The states of the model after each index of the log, since members read at any of them. Each is a
 * whole copy, so most old ones are dropped, and computed again from an earlier one.
 */
final class ModelStates {
  private static final int RECENT_MAX = 256;
  private static final int KEPT_ONE_IN = 64;

  private final TreeMap<Long, ReferenceStore> states =
      new TreeMap<>(Map.of(0L, new ReferenceStore()));
  private final TreeMap<Long, Call> calls = new TreeMap<>();
  private final ArrayDeque<Long> recent = new ArrayDeque<>();

  ReferenceStore newest() {
    return states.lastEntry().getValue();
  }

  /** Executes {@code call} as the entry at {@code index}; returns the permitted answers. */
  List<CallResult> execute(long index, Call call) {
    states.put(index, new ReferenceStore(newest()));
    calls.put(index, call);
    recent.add(index);
    if (recent.size() > RECENT_MAX) {
      long old = recent.remove();
      if (calls.size() % KEPT_ONE_IN != 0) {
        states.remove(old);
      }
    }
    return newest().execute(call);
  }

  /** The state after the entry at {@code index}. */
  ReferenceStore at(long index) {
    Map.Entry<Long, ReferenceStore> kept = states.floorEntry(index);
    Collection<Call> later = calls.subMap(kept.getKey(), false, index, true).values();
    if (later.isEmpty()) {
      return kept.getValue();
    }
    ReferenceStore state = new ReferenceStore(kept.getValue());
    later.forEach(state::execute);
    return state;
  }
}
