package io.quorate.tools.bench;

import io.quorate.tools.bench.GreedyClient.Action;
import java.io.IOException;

/** Requests beside those of a {@link GreedyClient}, which are not measured. */
record ContendedLoad(Load load, Action action) implements Load {
  @Override
  public Measurement run(Connections connections, int clients, int requests, Observer observer)
      throws IOException {
    try (GreedyClient greedy = GreedyClient.start(connections.of(0).settings(), action)) {
      Load.await(greedy.began(), observer);
      return load.run(connections, clients, requests, observer);
    }
  }
}
