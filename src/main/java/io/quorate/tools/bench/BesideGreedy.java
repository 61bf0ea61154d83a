package io.quorate.tools.bench;

import io.quorate.tools.bench.GreedyClient.Habit;
import java.io.IOException;

/** Requests beside those of a {@link GreedyClient}, which are not measured. */
record BesideGreedy(Load load, Habit habit) implements Load {
  @Override
  public Measurement run(Connections connections, int clients, int requests, Observer observer)
      throws IOException {
    try (GreedyClient greedy = GreedyClient.start(connections.of(0).settings(), habit)) {
      Load.await(greedy.began(), observer);
      return load.run(connections, clients, requests, observer);
    }
  }
}
