package io.quorate.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
  void failedServerHasNoVerdict() {
    Results results =
        FigureTableTest.comparison(FigureTableTest.turns(), FigureTableTest.turns(rate(80)));
    assertThat(results.slowerThan(1)).isEmpty();
  }
}
