package io.quorate.tools.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.values.LineDiff.Line;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineDiffTest {
  @Test
  void findsAShortestDifference() {
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      List<String> a = random.ints(random.nextInt(12), 0, 3).mapToObj(String::valueOf).toList();
      List<String> b = random.ints(random.nextInt(12), 0, 3).mapToObj(String::valueOf).toList();
      assertThat(checked(a, b).stream().filter(line -> line.op() == ' ').count())
          .as("%s to %s", a, b)
          .isEqualTo(longestCommon(a, b));
    }
  }

  @Test
  void replacesTheMiddleIfThereAreTooManyEdits() {
    int size = 4 * LineDiff.EDITS_MAX + 1;
    List<String> a = IntStream.range(0, size).mapToObj(String::valueOf).toList();
    List<String> b = IntStream.range(0, size).mapToObj(i -> i % 2 == 0 ? "" + i : "x").toList();
    assertThat(checked(a, b).stream().filter(line -> line.op() == ' ')).hasSize(2);
  }

  private static List<Line> checked(List<String> a, List<String> b) {
    List<Line> lines = LineDiff.of(a, b);
    assertThat(lines.stream().filter(l -> l.op() != '+').map(Line::text).toList()).isEqualTo(a);
    assertThat(lines.stream().filter(l -> l.op() != '-').map(Line::text).toList()).isEqualTo(b);
    return lines;
  }

  private static int longestCommon(List<String> a, List<String> b) {
    int[][] most = new int[a.size() + 1][b.size() + 1];
    for (int i = 0; i < a.size(); i++) {
      for (int j = 0; j < b.size(); j++) {
        most[i + 1][j + 1] =
            a.get(i).equals(b.get(j)) ? most[i][j] + 1 : Math.max(most[i][j + 1], most[i + 1][j]);
      }
    }
    return most[a.size()][b.size()];
  }
}
