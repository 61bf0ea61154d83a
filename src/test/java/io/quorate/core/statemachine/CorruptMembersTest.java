package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CorruptMembersTest {
  private static final Set<Long> THREE = Set.of(1L, 2L, 3L);

  @Test
  void nobodyIsCorruptWhileAllAgree() {
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 7L, 3L, 7L), THREE).ids()).isEqualTo(Set.of());
    assertThat(CorruptMembers.of(Map.of(1L, 7L), THREE).ids()).isEqualTo(Set.of());
    assertThat(CorruptMembers.of(Map.of(), THREE).ids()).isEqualTo(Set.of());
  }

  @Test
  void whoDiffersFromAMajorityIsCorrupt() {
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 7L, 3L, 8L), THREE).ids())
        .isEqualTo(Set.of(3L));
    assertThat(CorruptMembers.of(Map.of(1L, 8L, 2L, 7L, 3L, 7L), THREE).ids())
        .isEqualTo(Set.of(1L));
  }

  @Test
  void aLearnerMayBeCorruptButHasNoVote() {
    Map<Long, Long> answers = Map.of(1L, 7L, 2L, 7L, 9L, 8L);
    assertThat(CorruptMembers.of(answers, THREE).ids()).isEqualTo(Set.of(9L));
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 8L, 8L, 9L, 8L), THREE).ids()).isEqualTo(Set.of());
  }

  @Test
  void aMajorityIsOneOfAllVotersNotOfThoseThatAnswered() {
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 8L), THREE).ids()).isEqualTo(Set.of());
    Set<Long> five = Set.of(1L, 2L, 3L, 4L, 5L);
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 7L, 3L, 8L), five).ids()).isEqualTo(Set.of());
  }

  @Test
  void itIsUndecidedWhenNoDigestCanHaveAMajorityAnyMore() {
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 8L, 3L, 9L), THREE).undecided()).isTrue();
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 8L), Set.of(1L, 2L)).undecided()).isTrue();
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 8L), THREE).undecided()).isFalse();
  }

  @Test
  void agreementNeedsAMajorityOfAllVoters() {
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 7L), THREE).agreed()).isTrue();
    // The third voter, which is silent, decides.
    assertThat(CorruptMembers.of(Map.of(1L, 7L, 2L, 8L), THREE).agreed()).isFalse();
    assertThat(CorruptMembers.of(Map.of(1L, 7L), THREE).agreed()).isFalse();
  }
}
