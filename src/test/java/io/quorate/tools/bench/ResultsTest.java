package io.quorate.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private static Figures rate(double rate) {
    return new Figures(rate, 1, 1, 1);
  }

  @Test
  void figuresAreMediansOfTheTurns() {
    Figures one = new Figures(10, 3, 50, 7);
    Figures two = new Figures(30, 1, 70, 9);
    Figures three = new Figures(20, 2, 60, 8);
    assertThat(Figures.median(List.of(one, two, three))).isEqualTo(new Figures(20, 2, 60, 8));
    assertThat(Figures.median(List.of(one, two))).isEqualTo(new Figures(20, 2, 60, 8));
  }

  @Test
  void namesCasesBelowTheLeastShare() {
    Results results =
        FigureTableTest.comparison(
            FigureTableTest.turns(rate(100)), FigureTableTest.turns(rate(80)));
    assertThat(results.slowerThan(0.9)).containsExactly("put-1");
    assertThat(results.slowerThan(0.8)).isEmpty();
  }

  @Test
  void judgesNothingIfTheOtherServerWavers() {
    Results.Turns wavering = FigureTableTest.turns(rate(100), rate(100), rate(301));
    Results results =
        FigureTableTest.comparison(wavering, FigureTableTest.turns(rate(1), rate(1), rate(1)));
    assertThat(results.slowerThan(1)).isEmpty();
  }

  @Test
  void failedServerHasNoCurveAndNoVerdict() {
    Results results =
        FigureTableTest.comparison(FigureTableTest.turns(), FigureTableTest.turns(rate(80)));
    assertThat(results.slowerThan(1)).isEmpty();
    assertThat(ResultPage.of(results))
        .contains(">failed<", "80/s", "class=\"curve1\"")
        .doesNotContain("class=\"curve0\"", "NaN", "Infinity");
  }

  @Test
  void latencyAxisHasPowersOfTen() {
    assertThat(IntStream.of(2, 3, 7, 9, 11).mapToObj(CasePlot::decade))
        .containsExactly("100 ns", "1 µs", "10 ms", "1 s", "100 s");
  }

  @Test
  void pageHasAPlotOfEachCaseAndEscapesText() {
    Results results =
        FigureTableTest.comparison(
            FigureTableTest.turns(rate(100)), FigureTableTest.turns(rate(80)));
    assertThat(ResultPage.of(results))
        .contains("rate and latencies of put-1", "a &lt;write&gt;", "class=\"curve0\"")
        .doesNotContain("<write>", "NaN", "Infinity");
  }
}
