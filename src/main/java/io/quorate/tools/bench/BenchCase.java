package io.quorate.tools.bench;

import java.util.List;

/**
 * A case of the table.
 *
 * @param name its name
 * @param connections the number of connections
 * @param clients the number of clients, which share the connections
 * @param requests the number of requests in a turn
 * @param load what the clients send
 */
record BenchCase(String name, int connections, int clients, int requests, Load load) {
  /** The first writes of new members, which {@link Turns} starts for each turn. */
  static final BenchCase COLD_START = new BenchCase("young", 1, 1, 1_000, Loads.sequentialPuts());

  /** All cases, in the order of the table. */
  static final List<BenchCase> ALL =
      List.of(
          COLD_START,
          new BenchCase("put-1", 1, 1, 4_000, Loads.sequentialPuts()),
          new BenchCase("put-100", 10, 100, 60_000, Loads.randomPuts()),
          new BenchCase("put-1000", 100, 1_000, 100_000, Loads.randomPuts()),
          new BenchCase("get-l-1", 1, 1, 8_000, Loads.gets(false)),
          new BenchCase("get-l-100", 10, 100, 100_000, Loads.gets(false)),
          new BenchCase("get-s-1000", 100, 1_000, 150_000, Loads.gets(true)),
          new BenchCase("list-1000", 10, 20, 3_000, Loads.lists(true)),
          new BenchCase("list-1000-l", 10, 20, 3_000, Loads.lists(false)),
          new BenchCase("txn-10", 10, 100, 20_000, Loads.txns(10)),
          new BenchCase("watch", 10, 100, 1_000, new FanOut()),
          new BenchCase("lease", 10, 100, 60_000, Loads.renewals()),
          new BenchCase("connect", 10, 10, 1_000, Loads.connects()));

  /** The minimum number of requests in a turn, at any scale. */
  private static final int REQUESTS_MIN = 20;

  /** Returns a copy with a multiple of the requests, but at least {@value #REQUESTS_MIN}. */
  BenchCase scaled(double scale) {
    int scaled = (int) Math.max(REQUESTS_MIN, Math.round(requests * scale));
    return new BenchCase(name, connections, clients, scaled, load);
  }
}
