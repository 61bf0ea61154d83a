package io.quorate.client.wire.eligibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.wire.eligibility.ReplacementDetector.ForeignMember;
import io.quorate.client.wire.eligibility.ReplacementDetector.OwnState;
import io.quorate.client.wire.eligibility.ReplacementDetector.Replacement;
import io.quorate.client.wire.eligibility.ReplacementDetector.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplacementDetectorTest {
  private static final ForeignMember ONE = new ForeignMember(7, 1, false);
  private static final ForeignMember TWO = new ForeignMember(7, 2, false);

  private final ReplacementDetector detector = new ReplacementDetector();

  @Test
  void joinsAClusterAtEveryEndpointAtOnce() {
    assertThat(detector.decide(new View(List.of(ONE), 1, OwnState.ABSENT)))
        .hasValue(new Replacement(7, true));
  }

  @Test
  void joinsAMajorityEvenIfAFormerMemberRemains() {
    assertThat(detector.decide(new View(List.of(ONE, TWO), 3, OwnState.READY)))
        .hasValue(new Replacement(7, true));
  }

  @Test
  void oneMemberAtTwoEndpointsIsStillOne() {
    assertThat(detector.decide(new View(List.of(ONE, ONE), 3, OwnState.READY))).isEmpty();
  }

  @Test
  void ignoresTheOnlyConfiguredEndpointWhileDiscoveredMembersAreReady() {
    assertThat(detector.decide(new View(List.of(ONE), 1, OwnState.READY))).isEmpty();
    assertThat(detector.decide(new View(List.of(ONE), 1, OwnState.SILENT)))
        .hasValue(new Replacement(7, false));
  }

  @Test
  void presumesASingleRestoredMember() {
    assertThat(detector.decide(new View(List.of(ONE), 3, OwnState.SILENT)))
        .hasValue(new Replacement(7, false));
  }

  @Test
  void anOutageDoesNotPromoteACoexistingCluster() {
    assertThat(detector.decide(new View(List.of(ONE), 3, OwnState.READY))).isEmpty();
    assertThat(detector.decide(new View(List.of(ONE), 3, OwnState.SILENT))).isEmpty();
  }

  @Test
  void anOutageDoesNotPromoteAClusterThatRejectedTheToken() {
    assertThat(
            detector.decide(new View(List.of(new ForeignMember(7, 1, true)), 3, OwnState.SILENT)))
        .isEmpty();
  }

  @Test
  void aLostLeaderDoesNotPromoteACoexistingClusterAtTheOnlyConfiguredEndpoint() {
    assertThat(detector.decide(new View(List.of(ONE), 1, OwnState.READY))).isEmpty();
    assertThat(detector.decide(new View(List.of(ONE), 1, OwnState.CONNECTED))).isEmpty();
  }

  @Test
  void prefersTheMajorityToAStrayMember() {
    assertThat(
            detector.decide(
                new View(List.of(new ForeignMember(9, 1, false), ONE, TWO), 3, OwnState.ABSENT)))
        .hasValue(new Replacement(7, true));
  }
}
