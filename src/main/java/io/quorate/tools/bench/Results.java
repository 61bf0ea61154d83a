package io.quorate.tools.bench;

import java.util.List;

/**
 * The results of a run.
 *
 * @param facts how they were measured: name and value
 * @param servers the names of the servers: Quorate, or before it the one it is compared with
 * @param rows the cases
 * @param totals what was measured once for each server, or once for each start
 * @param failures a sentence for each case that a server has not completed
 */
record Results(
    List<Fact> facts,
    List<String> servers,
    List<Row> rows,
    List<Total> totals,
    List<String> failures) {
  /** Rates of one server that differ by more than this factor are no basis for a verdict. */
  static final double RATE_SPREAD_MAX = 3;

  /** A condition of the measurement. */
  record Fact(String name, String value) {}

  /**
   * The turns of a server in a case.
   *
   * @param turns the figures of each turn; none if one has failed
   */
  record Turns(List<Figures> turns) {
    Figures median() {
      return Figures.median(turns);
    }

    boolean hasFailed() {
      return turns.isEmpty();
    }

    boolean isUnstable() {
      double[] rates = turns.stream().mapToDouble(Figures::rate).sorted().toArray();
      return !hasFailed() && rates[rates.length - 1] > RATE_SPREAD_MAX * rates[0];
    }
  }

  /** A case, with the turns of each server. */
  record Row(String name, List<Turns> servers) {}

  /** A figure of which less is better, for each server; NaN if unknown. */
  record Total(String name, List<Double> values) {}

  /** Copies the lists. */
  Results {
    facts = List.copyOf(facts);
    servers = List.copyOf(servers);
    rows = List.copyOf(rows);
    totals = List.copyOf(totals);
    failures = List.copyOf(failures);
  }

  /** Returns a copy with these facts. */
  Results with(List<Fact> conditions) {
    return new Results(conditions, servers, rows, totals, failures);
  }

  boolean isComparison() {
    return servers.size() > 1;
  }

  /**
   * Returns the cases in which Quorate has less than this share of the other server's rate, unless
   * the other one {@link Turns#isUnstable}.
   */
  List<String> slowerThan(double share) {
    return rows.stream()
        .filter(row -> isComparison() && !row.servers().get(0).isUnstable())
        .filter(row ->
            row.servers().get(1).median().rate() < share * row.servers().get(0).median().rate())
        .map(Row::name)
        .toList();
  }
}
