package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.Incarnation;
import io.quorate.base.Membership;
import io.quorate.core.statemachine.MemberChange.Kind;
import io.quorate.core.statemachine.MemberChange.Step;
import io.quorate.testkit.BitFlips;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member changes follow etcd's rules; a refused one changes nothing. */
class MemberTableTest {
  private static final Membership AFTER = Membership.of(Set.of(1L, 2L, 3L));

  @TempDir Path dir;

  @AutoClose private StateMachineHarness machine;

  @BeforeEach
  void open() {
    machine = new StateMachineHarness(dir);
    assertThat(change(add(1, false)).error()).isNull();
  }

  private static Step add(long id, boolean learner) {
    return new Step(
        Kind.ADD, new ClusterMember(id, "", List.of("http://p:" + id), List.of(), learner));
  }

  private static Step urls(long id, String... urls) {
    return new Step(Kind.UPDATE, new ClusterMember(id, "", List.of(urls), List.of(), false));
  }

  private StateMachine.Applied change(Step... steps) {
    return machine.change(new MemberChange(9, List.of(steps)), AFTER);
  }

  private void assertRefused(EtcdError error, Step... steps) {
    List<ClusterMember> before = machine.state().members();
    Membership membership = machine.state().membership();
    StateMachine.Applied applied = change(steps);
    assertThat(applied.response()).isNull();
    assertThat(applied.proposalId()).isEqualTo(9);
    assertThat(applied.error()).isNotNull();
    assertThat(applied.error().text()).isEqualTo(error.text());
    assertThat(machine.state().members()).isEqualTo(before);
    assertThat(machine.state().membership()).isEqualTo(membership);
  }

  @Test
  void returnsAllMembersAndAppliesTheMembership() {
    StateMachine.Applied applied = change(add(2, true));
    assertThat(applied.response()).isInstanceOf(CommandResponse.Members.class);
    assertThat(((CommandResponse.Members) applied.response()).members())
        .containsExactly(add(1, false).member(), add(2, true).member());
    assertThat(machine.state().membership()).isEqualTo(AFTER);
    assertThat(machine.state().meta().membership()).isEqualTo(AFTER);
  }

  @Test
  void promotesALearnerOnce() {
    change(add(2, true));
    assertThat(change(MemberChange.step(Kind.PROMOTE, 2)).error()).isNull();
    assertThat(machine.state().members().get(1)).isEqualTo(add(2, false).member());
    assertRefused(EtcdError.MEMBER_NOT_LEARNER, MemberChange.step(Kind.PROMOTE, 2));
    assertRefused(EtcdError.MEMBER_NOT_FOUND, MemberChange.step(Kind.PROMOTE, 3));
  }

  @Test
  void keepsNameAndClientUrlsWhenPeerUrlsChange() {
    machine.apply(
        new StateMachineCommand.Publish(
            new ClusterMember(1, "n", List.of(), List.of("http://c"), false)));
    assertThat(change(urls(1, "http://q:1", "http://q:2")).error()).isNull();
    assertThat(machine.state().members())
        .containsExactly(
            new ClusterMember(
                1, "n", List.of("http://q:1", "http://q:2"), List.of("http://c"), false));
    assertRefused(EtcdError.MEMBER_NOT_FOUND, urls(2, "http://q:3"));
  }

  private static ClusterMember started(long id) {
    return new ClusterMember(id, "n", List.of(), List.of("http://c"), false);
  }

  @Test
  void theFirstMemberThatStartsGivesTheClusterItsIncarnation() {
    change(add(2, false));
    assertThat(machine.state().incarnation()).isEqualTo(Incarnation.UNKNOWN);
    machine.apply(new StateMachineCommand.FirstPublish(started(1), 7));
    machine.apply(new StateMachineCommand.FirstPublish(started(2), 8));
    machine.checkpoint();
    machine.restore();
    assertThat(machine.state().incarnation()).isEqualTo(7);
    assertThat(machine.state().members()).noneMatch(member -> member.clientUrls().isEmpty());
  }

  @Test
  void aClusterOfAnEarlierReleaseNeverGetsANumber() {
    machine.apply(new StateMachineCommand.Publish(started(1)));
    machine.apply(new StateMachineCommand.FirstPublish(started(1), 7));
    assertThat(machine.state().incarnation()).isEqualTo(Incarnation.UNNUMBERED);
  }

  @Test
  void refusesIdsAndUrlsThatAreTaken() {
    change(add(2, false));
    assertRefused(EtcdError.MEMBER_EXIST, add(2, false));
    ClusterMember sameUrl =
        new ClusterMember(3, "", List.of("http://x", "http://p:1"), List.of(), false);
    assertRefused(EtcdError.PEER_URL_EXIST, new Step(Kind.ADD, sameUrl));
    assertRefused(EtcdError.PEER_URL_EXIST, urls(2, "http://p:1"));
    assertThat(change(urls(2, "http://p:2")).error()).as("its own").isNull();
  }

  @Test
  void aRemovedIdNeverComesBack() {
    change(add(2, false));
    assertThat(change(MemberChange.step(Kind.REMOVE, 2)).error()).isNull();
    assertThat(machine.state().removedMembers()).containsExactly(2L);
    machine.checkpoint();
    machine.restore();
    assertThat(machine.state().removedMembers()).containsExactly(2L);
    assertThat(machine.state().members()).containsExactly(add(1, false).member());
    for (Step step :
        List.of(
            add(2, false),
            urls(2, "http://p:2"),
            MemberChange.step(Kind.PROMOTE, 2),
            MemberChange.step(Kind.REMOVE, 2))) {
      assertRefused(EtcdError.MEMBER_NOT_FOUND, step);
    }
    machine.apply(
        new StateMachineCommand.Publish(new ClusterMember(2, "late", List.of(), List.of(), false)));
    assertThat(machine.state().members()).containsExactly(add(1, false).member());
  }

  @Test
  void aForcedStartTakesTheRemovalOfItsMemberBack() {
    change(add(2, false));
    change(MemberChange.step(Kind.REMOVE, 2));
    ClusterMember self = add(2, false).member();
    assertThat(machine.change(MemberChange.keepOnly(self), AFTER).error()).isNull();
    machine.checkpoint();
    machine.restore();
    assertThat(machine.state().members()).containsExactly(self);
    assertThat(machine.state().removedMembers()).containsExactly(1L);
  }

  @Test
  void oneLearnerAtATime() {
    change(add(2, true));
    assertRefused(EtcdError.TOO_MANY_LEARNERS, add(3, true));
    assertThat(change(add(3, false)).error()).isNull();
    change(MemberChange.step(Kind.PROMOTE, 2));
    assertThat(change(add(4, true)).error()).isNull();
  }

  @Test
  void changeSaysHowManyLearnersThereMayBe() {
    List<Step> second = List.of(add(3, true));
    change(add(2, true));
    assertThat(machine.change(new MemberChange(9, second, 2), AFTER).error()).isNull();
    assertThat(machine.change(new MemberChange(9, List.of(add(4, true)), 2), AFTER).error())
        .isNotNull();
    MemberChange change = new MemberChange(1, second, 300);
    assertThat(MemberChange.decode(change.encode())).isEqualTo(change);
  }

  @Test
  void severalStepsHappenTogetherOrNotAtAll() {
    change(add(2, false));
    assertRefused(EtcdError.MEMBER_EXIST, MemberChange.step(Kind.REMOVE, 2), add(1, false));
    ClusterMember replacement = new ClusterMember(5, "", List.of("http://p:2"), List.of(), true);
    assertThat(change(MemberChange.step(Kind.REMOVE, 2), new Step(Kind.ADD, replacement)).error())
        .as("it takes over the URL of the one that it replaces")
        .isNull();
    assertThat(machine.state().members()).containsExactly(add(1, false).member(), replacement);
  }

  @Test
  void theOnlyMemberThatIsKeptIsAVoter() {
    change(add(2, true), add(3, false));
    assertThat(machine.change(MemberChange.keepOnly(add(2, true).member()), AFTER).error())
        .isNull();
    assertThat(machine.state().members()).containsExactly(add(2, false).member());
    assertThat(machine.state().removedMembers()).containsExactly(1L, 3L);
  }

  @Test
  void roundTripsAMemberChange() {
    MemberChange change =
        new MemberChange(-5, List.of(add(-2, true), MemberChange.step(Kind.REMOVE, 7)));
    assertThat(MemberChange.decode(change.encode())).isEqualTo(change);
    Bytes bytes = change.encode();
    for (int end = 0; end < bytes.size(); end++) {
      Bytes cut = bytes.slice(0, end);
      assertThatIllegalArgumentException().isThrownBy(() -> MemberChange.decode(cut));
    }
  }

  @Test
  void tenYearsOfRemovedMembersAreNotCopiedForEachBatch() {
    for (int day = 1; day <= 3_653; day++) {
      assertThat(change(add(1 + day, false)).error()).isNull();
      assertThat(change(MemberChange.step(Kind.REMOVE, 1 + day)).error()).isNull();
    }
    List<Long> removed = machine.state().removedMembers();
    machine.put("a", "v", 0);
    assertThat(machine.state().removedMembers()).hasSize(3_653).isSameAs(removed);
  }

  @Test
  void overlooksNoBitOfAMemberChange() {
    MemberChange change = new MemberChange(5, List.of(add(2, true)), 3, new Requester.Client(null));
    BitFlips.assertNoticed(change.encode(), MemberChange::decode);
    BitFlips.assertNoticed(add(2, true).member().encode(), bytes -> ClusterMember.decode(2, bytes));
  }
}
