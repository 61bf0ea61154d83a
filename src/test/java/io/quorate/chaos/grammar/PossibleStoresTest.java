package io.quorate.chaos.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.GrpcCalls;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PossibleStoresTest {
  private final PossibleStores possible = new PossibleStores(ResultComparison.EXACT);

  private static Call put(String value) {
    return new Call(Call.Method.PUT, GrpcCalls.putRequest("k", value));
  }

  /** Passes on the answer of a store that has executed the puts of {@code values}. */
  private Optional<String> readAfter(String... values) {
    ReferenceStore actual = new ReferenceStore();
    for (String value : values) {
      actual.execute(put(value));
    }
    return possible.answered(Call.READ_ALL, actual.execute(Call.READ_ALL).get(0));
  }

  @Test
  void reportsAWriteThatNobodySent() {
    possible.unanswered(put("a"));
    assertThat(readAfter("b").orElseThrow()).contains("RANGE", "value: \"b\"");
  }

  @Test
  void unansweredWritesMayTakeEffectLateAndInAnyOrder() {
    possible.unanswered(put("a"));
    possible.unanswered(put("b"));
    assertThat(readAfter()).isEmpty();
    assertThat(readAfter("b", "a")).isEmpty();
    assertThat(possible.stores()).hasSize(1);
  }

  @Test
  void writeThatWasSeenIsNeitherLostNorRepeated() {
    possible.unanswered(put("a"));
    assertThat(readAfter("a")).isEmpty();
    assertThat(readAfter()).isPresent();
    assertThat(readAfter("a", "a")).isPresent();
  }

  @Test
  void forgetsTheOldestUnansweredWriteButNotItsEffect() {
    for (int i = 0; i <= PossibleStores.UNANSWERED_MAX; i++) {
      possible.unanswered(put("v" + i));
    }
    assertThat(readAfter("v0")).isEmpty();
    possible.unanswered(put("last"));
    assertThat(readAfter("v0")).isEmpty();
    assertThat(readAfter("v0", "v1")).isPresent();
  }
}
