package io.quorate.server.ops.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.proto.own.Load;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.TopResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadWindowTest {
  /** The clock overflows during each test. */
  private static final long START = Long.MAX_VALUE - 1;

  private final LoadWindow window = new LoadWindow(START);

  private static long at(long seconds) {
    return START + TimeUnit.SECONDS.toNanos(seconds);
  }

  private void add(String prefix, Tally load, long seconds) {
    window.add(Bytes.utf8(prefix), "user", "host", "method", load, at(seconds));
  }

  private void call(String prefix, long seconds) {
    add(prefix, new Tally(1, 0, 10, 0), seconds);
  }

  private static List<String> names(LoadTable table) {
    return table.getRowsList().stream().map(row -> row.getName().toStringUtf8()).toList();
  }

  @Test
  void heavyHittersSurviveAFloodOfNamesAndNothingIsLostFromTheSum() {
    // These fill the table, and have more calls than a newcomer gets between two evictions.
    for (int i = 0; i < 10 * HeavyHitters.NAMES_MAX; i++) {
      call("early" + i % HeavyHitters.NAMES_MAX, 0);
    }
    add("watched", new Tally(0, 0, 0, 1 << 30), 0);
    for (int i = 0; i < 100_000; i++) {
      call(i % 100 == 0 ? "heavy" : "flood" + i, 0);
    }

    LoadTable table = window.report(Integer.MAX_VALUE, at(0)).getPrefixes();
    assertThat(names(table))
        .hasSizeLessThanOrEqualTo(HeavyHitters.NAMES_MAX)
        .startsWith("watched", "heavy");
    assertThat(table.getRows(1).getCalls()).isBetween(900L, 1000L);
    long inRows = table.getRowsList().stream().mapToLong(Load::getCalls).sum();
    assertThat(inRows + table.getOther().getCalls())
        .isEqualTo(100_000 + 10 * HeavyHitters.NAMES_MAX);
  }

  @Test
  void coversTheLastMinute() {
    call("old", 9);
    call("new", 10);
    call("new", 59);
    call("", 59);
    TopResponse.Builder full = window.report(1, at(59));
    assertThat(full.getWindowMillis()).isEqualTo(59_000);
    assertThat(names(full.getPrefixes())).containsExactly("new");
    assertThat(full.getPrefixes().getOther().getCalls()).isEqualTo(1);
    assertThat(full.getUsers().getRows(0).getCalls()).isEqualTo(4);

    TopResponse.Builder moved = window.report(9, at(61));
    assertThat(moved.getWindowMillis()).isEqualTo(51_000);
    assertThat(names(moved.getPrefixes())).containsExactly("new");
    assertThat(window.report(9, at(200)).getMethods().getRowsList()).isEmpty();
  }

  @Test
  void isUnreadFiveMinutesAfterTheLastReport() {
    window.report(1, at(100));
    assertThat(window.isUnread(at(400))).isFalse();
    assertThat(window.isUnread(at(401))).isTrue();
  }
}
