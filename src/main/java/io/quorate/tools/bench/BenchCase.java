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
 * @param meaning what one answer is, for people
 */
record BenchCase(
    String name, int connections, int clients, int requests, Load load, String meaning) {
  /** The first writes of new members, which {@link Turns} starts for each turn. */
  static final BenchCase COLD_START =
      new BenchCase(
          "young", 1, 1, 1_000, Loads.sequentialPuts(), "the first 1,000 of put-1 after a start");

  /** All cases, in the order of the table. */
  static final List<BenchCase> ALL =
      List.of(
          COLD_START,
          new BenchCase(
              "put-1",
              1,
              1,
              4_000,
              Loads.sequentialPuts(),
              "one client writes 256 bytes under a key of 32 bytes"),
          new BenchCase(
              "put-100", 10, 100, 60_000, Loads.randomPuts(), "100 clients write the same"),
          new BenchCase(
              "put-1000", 100, 1_000, 100_000, Loads.randomPuts(), "1,000 clients write the same"),
          new BenchCase(
              "get-l-1", 1, 1, 8_000, Loads.gets(false), "one client reads a key, linearizable"),
          new BenchCase(
              "get-l-100",
              10,
              100,
              100_000,
              Loads.gets(false),
              "100 clients read a key, linearizable"),
          new BenchCase(
              "get-s-1000",
              100,
              1_000,
              150_000,
              Loads.gets(true),
              "1,000 clients read a key, serializable"),
          new BenchCase(
              "list-1000",
              10,
              20,
              3_000,
              Loads.lists(true),
              "20 clients read 1,000 keys, serializable"),
          new BenchCase(
              "list-1000-l",
              10,
              20,
              3_000,
              Loads.lists(false),
              "20 clients read 1,000 keys, linearizable"),
          new BenchCase(
              "txn-10",
              10,
              100,
              20_000,
              Loads.txns(10),
              "100 clients write 10 keys in a transaction"),
          new BenchCase(
              "watch",
              10,
              100,
              1_000,
              new FanOut(),
              "an event reaches one of 10,000 watches; CPU is per write"),
          new BenchCase("lease", 10, 100, 60_000, Loads.renewals(), "100 clients renew leases"),
          new BenchCase(
              "connect",
              10,
              10,
              1_000,
              Loads.connects(),
              "10 clients connect, read a key and close the connection"),
          beside("mixed-20", Loads.putsAndGets(), "20 clients write or read a key"),
          beside(
              "beside-lists",
              new ContendedLoad(Loads.putsAndGets(), GreedyClient.lists()),
              "the same while another client lists all keys"),
          beside(
              "beside-streams",
              new ContendedLoad(Loads.putsAndGets(), GreedyClient.streams()),
              "the same while another client opens 10,000 watches"),
          beside(
              "beside-values",
              new ContendedLoad(Loads.putsAndGets(), GreedyClient.values()),
              "the same while another client writes values of 1.5 MB"));

  private static BenchCase beside(String name, Load load, String meaning) {
    return new BenchCase(name, 2, 20, 5_000, load, meaning);
  }

  /** The minimum number of requests in a turn, at any scale. */
  private static final int REQUESTS_MIN = 20;

  /** Returns a copy with a multiple of the requests, but at least {@value #REQUESTS_MIN}. */
  BenchCase scaled(double scale) {
    int scaled = (int) Math.max(REQUESTS_MIN, Math.round(requests * scale));
    return new BenchCase(name, connections, clients, scaled, load, meaning);
  }
}
