package io.quorate.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LessorPromotionTest {
  private final List<String> calls = new ArrayList<>();
  private final LessorPromotion promotion =
      new LessorPromotion(
          new LessorPromotion.Listener() {
            @Override
            public void promoted(long term) {
              calls.add("promoted in " + term);
            }

            @Override
            public void demoted() {
              calls.add("demoted");
            }
          });

  /** An entry before that one may have given a lease more time. */
  @Test
  void promotesALeaderOnceItHasAppliedTheFirstEntryOfItsTerm() {
    promotion.update(true, 3, 10, 9);
    assertThat(calls).isEmpty();
    promotion.update(true, 3, 10, 10);
    promotion.update(true, 3, 10, 11);
    assertThat(calls).containsExactly("promoted in 3");
  }

  @Test
  void waitsAgainInALaterTerm() {
    promotion.update(true, 3, 10, 10);
    promotion.update(true, 5, 20, 19);
    assertThat(calls).containsExactly("promoted in 3", "demoted");
    promotion.update(true, 5, 20, 20);
    assertThat(calls).endsWith("promoted in 5");
  }

  @Test
  void demotesWhenTheTermOrTheRoleChanges() {
    promotion.update(true, 4, 9, 8);
    assertThat(calls).isEmpty();
    promotion.update(true, 4, 9, 9);
    promotion.update(true, 6, 12, 9);
    promotion.update(true, 6, 12, 12);
    promotion.update(false, 6, 12, 13);
    assertThat(calls).containsExactly("promoted in 4", "demoted", "promoted in 6", "demoted");
  }
}
