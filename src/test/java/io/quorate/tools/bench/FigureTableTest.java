package io.quorate.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.bench.Results.Row;
import io.quorate.tools.bench.Results.Total;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FigureTableTest {
  private static final Figures SLOW = new Figures(1_732.4, 0.51, 1.3, 458);
  private static final Figures FAST = new Figures(3_464.8, 0.255, 12.6, 229);

  static Results.Turns turns(Figures... figures) {
    return new Results.Turns(Arrays.asList(figures));
  }

  static Results comparison(Results.Turns etcd, Results.Turns quorate) {
    return new Results(
        List.of(),
        List.of("etcd", "Quorate"),
        List.of(new Row("put-1", List.of(etcd, quorate))),
        List.of(new Total("memory, MiB", List.of(200.0, 300.0))),
        List.of());
  }

  @Test
  void ratiosOfRatesAndLatenciesAreAboveOneIfQuorateIsBetter() {
    Results results = comparison(turns(SLOW), turns(FAST));
    assertThat(FigureTable.ofCases(results).toMarkdown())
        .isEqualTo(
            """
            | case | rate, etcd | Quorate | ratio | p50, etcd | Quorate | ratio | p99, etcd \
            | Quorate | ratio | CPU, etcd | Quorate | ratio |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            | put-1 | 1,732 | 3,465 | 2.00 | 0.51 | 0.26 | 2.00 | 1.30 | 12.6 | 0.10 | 458 | 229 \
            | 0.50 |
            """);
    assertThat(FigureTable.ofTotals(results).rows())
        .containsExactly(List.of("memory, MiB", "200", "300", "1.50"));
  }

  @Test
  void oneServerHasNoRatios() {
    Results alone =
        new Results(
            List.of(),
            List.of("Quorate"),
            List.of(new Row("put-1", List.of(turns(FAST)))),
            List.of(new Total("memory", List.of(Double.NaN))),
            List.of());
    assertThat(FigureTable.ofCases(alone).columns())
        .containsExactly("case", "rate", "p50", "p99", "CPU");
    assertThat(FigureTable.ofTotals(alone).rows()).containsExactly(List.of("memory", "–"));
  }

  @Test
  void summaryHasTheRates() {
    Row row = comparison(turns(SLOW), turns(FAST)).rows().get(0);
    assertThat(FigureTable.summary(row, List.of("etcd", "Quorate")))
        .isEqualTo("put-1: etcd 1,732/s, Quorate 3,465/s, 2.00");
  }
}
