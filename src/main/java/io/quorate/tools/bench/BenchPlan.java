package io.quorate.tools.bench;

import java.util.List;

/**
 * What a run measures.
 *
 * @param servers Quorate, or before it the server that it is compared with
 * @param members the number of members of each server
 * @param isTls whether clients and members use TLS
 * @param rounds how many rounds count
 * @param cases the cases, in order
 */
record BenchPlan(
    List<Server> servers, int members, boolean isTls, int rounds, List<BenchCase> cases) {
  /**
   * A server.
   *
   * @param name its short name
   * @param command the program of a member with its first arguments
   */
  record Server(String name, List<String> command) {}

  /** Copies the lists. */
  BenchPlan {
    servers = List.copyOf(servers);
    cases = List.copyOf(cases);
  }
}
