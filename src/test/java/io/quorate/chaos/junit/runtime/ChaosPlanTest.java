package io.quorate.chaos.junit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.chaos.nemesis.Kind;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ChaosPlanTest {
  private static final MemberProgram QUORATE =
      new MemberProgram(List.of("quorate"), MemberProgram.Kind.QUORATE, "0");
  private static final MemberProgram ETCD =
      new MemberProgram(List.of("etcd"), MemberProgram.Kind.ETCD, "0");

  private final List<String> messages = new ArrayList<>();

  private ChaosPlan plan(MemberProgram program, int members, Set<Kind> kinds) throws IOException {
    return ChaosPlan.of(program, members, kinds, 1, messages::add);
  }

  @Test
  void skipsImpossibleFaultsWithAMessage() throws IOException {
    ChaosPlan plan = plan(QUORATE, 1, EnumSet.of(Kind.KILL_LEADER, Kind.TWO_WAY));
    assertThat(plan.kinds()).containsExactly(Kind.KILL_LEADER);
    assertThat(messages).containsExactly("without two-way: needs three members");
  }

  @Test
  void failsIfNoFaultIsPossible() {
    assertThatThrownBy(() -> plan(ETCD, 3, EnumSet.of(Kind.FLIP_LOG, Kind.FLIP_STORE)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("none of the faults can be injected here: without flip-log: etcd");
  }

  @Test
  void createsDiskImagesOnlyForDiskFaults() throws IOException {
    assertThat(plan(QUORATE, 3, EnumSet.of(Kind.KILL)).setup().diskMebibytes()).isZero();
    ChaosPlan ofDisks = new ChaosPlan(QUORATE, 3, List.of(Kind.KILL, Kind.FULL_DISK), 1);
    assertThat(ofDisks.setup().diskMebibytes()).isPositive();
  }

  @Test
  void clocksAreAdjustableOnlyForClockFaults() {
    assertThat(new ChaosPlan(QUORATE, 3, List.of(Kind.KILL), 1).setup().setsClocks()).isFalse();
    assertThat(new ChaosPlan(QUORATE, 3, List.of(Kind.CLOCK), 1).setup().setsClocks()).isTrue();
  }

  @Test
  void onlyQuorateGetsTheFlagToReplaceLostMembers() {
    assertThat(new ChaosPlan(QUORATE, 3, List.of(Kind.KILL), 1).setup().flags()).hasSize(1);
    assertThat(new ChaosPlan(ETCD, 3, List.of(Kind.KILL), 1).setup().flags()).isEmpty();
  }
}
