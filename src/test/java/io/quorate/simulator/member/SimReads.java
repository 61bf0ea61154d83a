package io.quorate.simulator.member;

import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.ReadState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The linearizable reads of a member, which wait for ReadIndex and then for the applied index. */
final class SimReads {
  private record Confirmed(Runnable serve, long index) {}

  private final Map<Long, Runnable> asked = new TreeMap<>();
  private final List<Confirmed> confirmed = new ArrayList<>();

  void ask(RaftCore core, long context, Runnable serve) {
    asked.put(context, serve);
    core.readIndex(context);
  }

  /** Role, leader or term have changed: earlier requests may never be answered. */
  void askAgain(RaftCore core) {
    asked.keySet().forEach(core::readIndex);
  }

  void confirm(ReadState state, long applied) {
    Runnable serve = asked.remove(state.context());
    if (serve != null) {
      confirmed.add(new Confirmed(serve, state.index()));
      serve(applied);
    }
  }

  /** Serves the reads up to the applied index {@code applied}. */
  void serve(long applied) {
    List<Confirmed> ready = new ArrayList<>();
    confirmed.removeIf(read -> read.index() <= applied && ready.add(read));
    ready.forEach(read -> read.serve().run());
  }

  /** Drops all reads at the end of the process. */
  void clear() {
    asked.clear();
    confirmed.clear();
  }
}
