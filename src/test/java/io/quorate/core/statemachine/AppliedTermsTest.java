package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Membership;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AppliedTermsTest {
  private final AppliedTerms second = AppliedTerms.NONE.withTerm(2, 2).withCommand(3, 21);
  private final AppliedTerms third = second.withTerm(10, 3).withCommand(11, 31).withCommand(12, 32);
  private final AppliedTerms leader = third.withTerm(50, 5);

  private boolean contradicts(AppliedTerms other, long applied) {
    return leader.contradicts(100, other.last(), applied);
  }

  @Test
  void agreesWithEveryPrefix() {
    assertThat(contradicts(second, 9)).isFalse();
    assertThat(contradicts(second.withTerm(10, 3), 10)).isFalse();
    assertThat(contradicts(third, 49)).isFalse();
    assertThat(contradicts(leader, 100)).isFalse();
  }

  @Test
  void recognizesOtherHistories() {
    assertThat(contradicts(second, 10)).as("a longer term").isTrue();
    assertThat(contradicts(third.withTerm(20, 4), 20)).as("another term").isTrue();
    assertThat(contradicts(second.withTerm(8, 3), 20)).as("another start").isTrue();
    assertThat(contradicts(second.withTerm(10, 3).withCommand(11, 99), 20))
        .as("another command")
        .isTrue();
  }

  @Test
  void decidesNothingOutsideOfWhatItKnows() {
    assertThat(contradicts(AppliedTerms.NONE, 20)).isFalse();
    assertThat(contradicts(leader.withTerm(101, 6), 101)).isFalse();
    assertThat(leader.last().contradicts(100, second, 20)).isFalse();
  }

  @Test
  void forgetsTheOldestTerms() {
    AppliedTerms terms = AppliedTerms.NONE;
    for (int term = 1; term <= AppliedTerms.TERMS_MAX + 1; term++) {
      terms = terms.withTerm(term, term);
    }
    assertThat(terms.starts()).hasSize(AppliedTerms.TERMS_MAX);
    assertThat(terms.starts().getFirst().term()).isEqualTo(2);
  }

  @Test
  void ignoresARowThatAnEarlierReleaseHasLeftBehind() {
    assertThat(AppliedTerms.ofRow(leader.encode(), appliedIn(5))).isEqualTo(leader);
    assertThat(AppliedTerms.ofRow(leader.encode(), appliedIn(6))).isEqualTo(AppliedTerms.NONE);
  }

  private static StoreMeta appliedIn(long term) {
    return new StoreMeta(100, term, 1, -1, 0, Membership.of(Set.of(1L)));
  }
}
