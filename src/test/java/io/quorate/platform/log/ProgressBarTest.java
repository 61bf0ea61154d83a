package io.quorate.platform.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressBarTest {
  private final StringWriter text = new StringWriter();
  private long now = TimeUnit.SECONDS.toNanos(5);

  private ProgressBar bar(boolean shown) {
    return new ProgressBar(new ProgressLine(text::write, shown), "restoring", () -> now);
  }

  @Test
  void showsProgressAndRateAtMostTenTimesASecond() {
    ProgressBar bar = bar(true);
    bar.show(1 << 20, 4 << 20);
    bar.tick();
    assertThat(text.toString()).isEmpty();
    now += TimeUnit.MILLISECONDS.toNanos(500);
    bar.show(2 << 20, 4 << 20);
    bar.tick();
    bar.show(3 << 20, 4 << 20);
    bar.tick();
    assertThat(text.toString())
        .isEqualTo(
            "\r\u001b[Krestoring [###############---------------]  50 %, 2.0 MiB, 4.0 MiB/s");
    bar.end();
    assertThat(text.toString()).endsWith("MiB/s\r\u001b[K");
  }

  @Test
  void neverExceedsOneHundredPercent() {
    ProgressBar bar = bar(true);
    now += TimeUnit.SECONDS.toNanos(1);
    bar.show(3 << 20, 2 << 20);
    bar.tick();
    assertThat(text.toString()).contains("[##############################] 100 %, 3.0 MiB");
  }

  @Test
  void showsBytesIfTheTotalIsUnknown() {
    ProgressBar bar = bar(true);
    now += TimeUnit.SECONDS.toNanos(2);
    bar.show(3 << 20, 0);
    bar.tick();
    assertThat(text.toString()).isEqualTo("\r\u001b[Krestoring 3.0 MiB, 1.5 MiB/s");
  }

  @Test
  void printsALineEveryTenSecondsWithoutATerminalEvenIfNoBytesAreReported() {
    ProgressBar bar = bar(false);
    for (int second = 1; second <= 25; second++) {
      now += TimeUnit.SECONDS.toNanos(1);
      if (second < 12) {
        bar.show(second << 20, 0);
      } else if (second == 12) {
        bar.progress().report("verifying", 0, 0);
      }
      bar.tick();
    }
    assertThat(text.toString().lines())
        .containsExactly("restoring 10.0 MiB, 1.0 MiB/s", "verifying, 9 s so far");
  }

  @Test
  void measuresTheRateOfANewTaskFromThePreviousTick() {
    ProgressBar bar = bar(false);
    now += TimeUnit.SECONDS.toNanos(9);
    bar.tick();
    now += TimeUnit.SECONDS.toNanos(1);
    bar.progress().reportBytes("verifying", 3 << 20, 0);
    bar.tick();
    assertThat(text.toString().lines()).containsExactly("verifying 3.0 MiB, 3.0 MiB/s");
  }

  @Test
  void printsNothingForShortWorkWithoutATerminal() {
    ProgressBar bar = bar(false);
    now += TimeUnit.SECONDS.toNanos(2);
    bar.show(3 << 20, 4 << 20);
    bar.tick();
    bar.end();
    assertThat(text.toString()).isEmpty();
  }
}
