package io.quorate.server;

import static io.quorate.server.HeapSizer.Load.HEAVY;
import static io.quorate.server.HeapSizer.Load.IDLE;
import static io.quorate.server.HeapSizer.Load.LIGHT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.quorate.server.HeapSizer.Mode;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeapSizerTest {
  private final List<Mode> modes = new ArrayList<>();
  private final HeapSizer heap = new HeapSizer(modes::add);
  private long allocated;
  private long pausedMillis;

  private void check(int times, long bytesEach) {
    for (int i = 0; i < times; i++) {
      allocated += bytesEach;
      heap.check(allocated, pausedMillis);
    }
  }

  @Test
  void leavesABusyHeapAloneThroughShortBreaks() {
    for (int i = 0; i < HeapSizer.REPEAT_CHECKS_MAX; i++) {
      check(1, LIGHT.bytesMax + 1);
      check(HeapSizer.LOWER_CHECKS - 1, 0);
    }
    assertThat(modes).isEmpty();
  }

  @Test
  void shrinksAnIdleHeapOnceAnHour() {
    Mode shrinking = new Mode(IDLE, true);
    Mode resting = new Mode(IDLE, false);
    check(HeapSizer.LOWER_CHECKS, IDLE.bytesMax);
    assertThat(modes).containsExactly(shrinking);
    check(1, 0);
    assertThat(modes).containsExactly(shrinking, resting);
    check(HeapSizer.REPEAT_CHECKS_MAX, 0);
    assertThat(modes).containsExactly(shrinking, resting, shrinking, resting);
  }

  @Test
  void repeatsShrinkingLessAndLessOftenUnderALightLoad() {
    List<Integer> shrunkAt = new ArrayList<>();
    for (int i = 1; i <= 100; i++) {
      check(1, LIGHT.bytesMax);
      if (modes.remove(new Mode(LIGHT, true))) {
        shrunkAt.add(i);
      }
    }
    assertThat(shrunkAt).containsExactly(4, 10, 22, 46, 94);
  }

  @Test
  void shrinksToTheHighestOfTheRecentLoads() {
    check(1, LIGHT.bytesMax);
    check(HeapSizer.LOWER_CHECKS - 1, 0);
    assertThat(modes).containsExactly(new Mode(LIGHT, true));
    check(HeapSizer.LOWER_CHECKS, 0);
    assertThat(modes).endsWith(new Mode(LIGHT, false), new Mode(IDLE, true));
  }

  @Test
  void stopsShrinkingAtTheFirstCheckUnderMoreLoad() {
    check(HeapSizer.LOWER_CHECKS, 0);
    check(1, IDLE.bytesMax + 1);
    check(1, LIGHT.bytesMax + 1);
    assertThat(modes)
        .containsExactly(new Mode(IDLE, true), new Mode(LIGHT, false), new Mode(HEAVY, false));
  }

  @Test
  void takesLongPausesForAHeavyLoadUnlessItCausesThem() {
    check(HeapSizer.LOWER_CHECKS, LIGHT.bytesMax);
    for (int i = 0; i < 2; i++) {
      pausedMillis += HeapSizer.LIGHT_PAUSE_MILLIS_MAX + 1;
      check(1, LIGHT.bytesMax);
    }
    assertThat(modes)
        .containsExactly(new Mode(LIGHT, true), new Mode(LIGHT, false), new Mode(HEAVY, false));
  }

  @Test
  void restoresTheFlagsOfTheCommandLineUnderLoad() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    List<String> configured = flags(jvm);
    Consumer<Mode> collector = HeapSizer.flagsOf(jvm);
    try {
      collector.accept(new Mode(IDLE, true));
      assertThat(flags(jvm)).containsExactly("15", "25", "500");
      collector.accept(new Mode(LIGHT, false));
      // The default minimum of the JVM, 40, is lower than that of the mode.
      assertThat(flags(jvm)).containsExactly(configured.get(0), "55", configured.get(2));
    } finally {
      collector.accept(new Mode(HEAVY, false));
    }
    assertThat(flags(jvm)).isEqualTo(configured);
  }

  private static List<String> flags(HotSpotDiagnosticMXBean jvm) {
    return Stream.of("MinHeapFreeRatio", "MaxHeapFreeRatio", "G1PeriodicGCInterval")
        .map(name -> jvm.getVMOption(name).getValue())
        .toList();
  }
}
