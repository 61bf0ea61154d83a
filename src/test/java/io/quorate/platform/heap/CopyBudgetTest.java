package io.quorate.platform.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Heap;
import io.quorate.testkit.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class CopyBudgetTest {
  private static final int VALUE_BYTES = 1 << 20;

  /** Room for the three copies of two values. */
  private final CopyBudget budget = new CopyBudget(6 * Heap.sizeOf(VALUE_BYTES));

  private CompletableFuture<Boolean> elsewhere(Predicate<CopyBudget.Room> read) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (CopyBudget.Room room = budget.open()) {
            return read.test(room);
          }
        },
        Thread.ofVirtual()::start);
  }

  private boolean fitsElsewhere(int valueBytes) {
    return Stages.get(elsewhere(room -> room.tryFit(valueBytes)));
  }

  @Test
  void aReadHoldsRoomForItsLargestValueOnly() {
    try (CopyBudget.Room room = budget.open()) {
      room.fit(VALUE_BYTES / 2);
      room.fit(VALUE_BYTES);
      room.fit(VALUE_BYTES / 2);

      assertThat(fitsElsewhere(VALUE_BYTES)).isTrue();
      assertThat(fitsElsewhere(2 * VALUE_BYTES)).isFalse();
    }
    assertThat(fitsElsewhere(2 * VALUE_BYTES)).isTrue();
  }

  @Test
  void aValueBeyondTheBudgetWaitsForAllOfItAndIsNotOvertaken() {
    try (CopyBudget.Room room = budget.open()) {
      room.fit(VALUE_BYTES);
      CompletableFuture<Boolean> huge =
          elsewhere(other -> {
            other.fit(Integer.MAX_VALUE);
            return true;
          });
      await().until(() -> budget.waiting() == 1);

      assertThat(fitsElsewhere(VALUE_BYTES)).isFalse();
      assertThat(fitsElsewhere(CopyBudget.UNCOUNTED_BYTES_MAX)).isTrue();
      room.release();
      assertThat(Stages.get(huge)).isTrue();
    }
  }

  @Test
  void aReadWithinAnotherDoesNotWaitForIt() {
    try (CopyBudget.Room outer = budget.open()) {
      outer.fit(Integer.MAX_VALUE);
      try (CopyBudget.Room inner = budget.open()) {
        assertThat(inner.tryFit(VALUE_BYTES)).isTrue();
      }
      assertThat(fitsElsewhere(VALUE_BYTES)).isFalse();
    }
  }
}
