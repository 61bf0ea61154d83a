package io.quorate.client.recipe.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.recipe.core.CounterState.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class CounterStateTest {
  private static final long SELF = -1;

  private static CounterState afterOthers(CounterState from, int writers) {
    CounterState state = from;
    for (int i = 0; i < writers; i++) {
      state = state.written(i, 0, state.base() + 1);
    }
    return state;
  }

  @Test
  void neverMisjudgesAWriteAndKnowsItWhileTheListHasRoom() {
    for (int before : List.of(0, 1, 100)) {
      CounterState base = afterOthers(CounterState.ABSENT, before);
      for (int since = 1; since < 100; since++) {
        boolean isKnown = since < CounterState.WRITERS_MAX;
        assertThat(afterOthers(base.written(SELF, 0, base.base() + 1), since).outcomeOf(SELF, base))
            .isEqualTo(isKnown ? Outcome.COUNTED : Outcome.UNKNOWN);
        assertThat(afterOthers(base, since).outcomeOf(SELF, base))
            .isIn(Outcome.NOT_COUNTED, isKnown ? Outcome.NOT_COUNTED : Outcome.UNKNOWN);
      }
    }
  }

  @Test
  void cannotTellAfterTheListWasDeleted() {
    assertThat(CounterState.ABSENT.outcomeOf(SELF, afterOthers(CounterState.ABSENT, 1)))
        .isEqualTo(Outcome.UNKNOWN);
  }
}
