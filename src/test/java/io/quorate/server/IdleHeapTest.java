package io.quorate.server;

import static io.quorate.server.IdleHeap.Mode.BUSY;
import static io.quorate.server.IdleHeap.Mode.IDLE;
import static io.quorate.server.IdleHeap.Mode.SHRINKING;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdleHeapTest {
  private final List<IdleHeap.Mode> modes = new ArrayList<>();
  private final IdleHeap heap = new IdleHeap(modes::add);
  private long allocated;

  private void check(int times, long bytesEach) {
    for (int i = 0; i < times; i++) {
      allocated += bytesEach;
      heap.check(allocated);
    }
  }

  @Test
  void leavesABusyHeapAloneThroughShortBreaks() {
    for (int i = 0; i < 10; i++) {
      check(1, IdleHeap.IDLE_BYTES_MAX + 1);
      check(IdleHeap.SHRINK_FROM_CHECK - 1, 0);
    }
    assertThat(modes).isEmpty();
  }

  @Test
  void shrinksAnIdleHeapOnceAnHour() {
    check(IdleHeap.SHRINK_UNTIL_CHECK - 1, IdleHeap.IDLE_BYTES_MAX);
    assertThat(modes).containsExactly(SHRINKING);
    check(1, 0);
    assertThat(modes).containsExactly(SHRINKING, IDLE);
    check(IdleHeap.REPEAT_CHECKS, 0);
    assertThat(modes).containsExactly(SHRINKING, IDLE, SHRINKING, IDLE);
  }

  @Test
  void stopsShrinkingAtTheFirstCheckUnderLoad() {
    check(IdleHeap.SHRINK_FROM_CHECK, 0);
    check(1, IdleHeap.IDLE_BYTES_MAX + 1);
    assertThat(modes).containsExactly(SHRINKING, BUSY);
  }

  @Test
  void restoresTheFlagsOfTheCommandLineUnderLoad() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    List<String> configured = flags(jvm);
    Consumer<IdleHeap.Mode> collector = IdleHeap.flagsOf(jvm);
    try {
      collector.accept(SHRINKING);
      assertThat(flags(jvm)).containsExactly("15", "25", "2000");
      collector.accept(IDLE);
      assertThat(flags(jvm)).containsExactly("15", "25", configured.get(2));
    } finally {
      collector.accept(BUSY);
    }
    assertThat(flags(jvm)).isEqualTo(configured);
  }

  private static List<String> flags(HotSpotDiagnosticMXBean jvm) {
    return Stream.of("MinHeapFreeRatio", "MaxHeapFreeRatio", "G1PeriodicGCInterval")
        .map(name -> jvm.getVMOption(name).getValue())
        .toList();
  }
}
