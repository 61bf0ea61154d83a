package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.wire.Succession.Own;
import io.quorate.client.wire.Succession.Stranger;
import io.quorate.client.wire.Succession.Successor;
import io.quorate.client.wire.Succession.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuccessionTest {
  private static final Stranger ONE = new Stranger(7, 1, false);
  private static final Stranger TWO = new Stranger(7, 2, false);

  private final Succession succession = new Succession();

  @Test
  void joinsAClusterAtEveryEndpointAtOnce() {
    assertThat(succession.decide(new View(List.of(ONE), 1, Own.ABSENT)))
        .hasValue(new Successor(7, true));
  }

  @Test
  void joinsAMajorityEvenIfAFormerMemberRemains() {
    assertThat(succession.decide(new View(List.of(ONE, TWO), 3, Own.READY)))
        .hasValue(new Successor(7, true));
  }

  @Test
  void oneMemberAtTwoEndpointsIsStillOne() {
    assertThat(succession.decide(new View(List.of(ONE, ONE), 3, Own.READY))).isEmpty();
  }

  @Test
  void ignoresTheOnlyConfiguredEndpointWhileDiscoveredMembersAreReady() {
    assertThat(succession.decide(new View(List.of(ONE), 1, Own.READY))).isEmpty();
    assertThat(succession.decide(new View(List.of(ONE), 1, Own.SILENT)))
        .hasValue(new Successor(7, false));
  }

  @Test
  void presumesASingleRestoredMember() {
    assertThat(succession.decide(new View(List.of(ONE), 3, Own.SILENT)))
        .hasValue(new Successor(7, false));
  }

  @Test
  void anOutageDoesNotPromoteANeighbour() {
    assertThat(succession.decide(new View(List.of(ONE), 3, Own.READY))).isEmpty();
    assertThat(succession.decide(new View(List.of(ONE), 3, Own.SILENT))).isEmpty();
  }

  @Test
  void anOutageDoesNotPromoteANeighbourThatRejectedTheToken() {
    assertThat(succession.decide(new View(List.of(new Stranger(7, 1, true)), 3, Own.SILENT)))
        .isEmpty();
  }

  @Test
  void aLostLeaderDoesNotPromoteANeighbourAtTheOnlyConfiguredEndpoint() {
    assertThat(succession.decide(new View(List.of(ONE), 1, Own.READY))).isEmpty();
    assertThat(succession.decide(new View(List.of(ONE), 1, Own.CONNECTED))).isEmpty();
  }

  @Test
  void prefersTheMajorityToAStrayMember() {
    assertThat(
            succession.decide(
                new View(List.of(new Stranger(9, 1, false), ONE, TWO), 3, Own.ABSENT)))
        .hasValue(new Successor(7, true));
  }
}
