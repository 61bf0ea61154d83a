package io.quorate.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.apply.ClusterMember;
import io.quorate.node.members.ClusterMembers;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Member 1 of cluster 7 has a damaged log, and knows only the URL of member 2. */
class SoundMajorityTest {
  private static final long INCARNATION = 5;
  private static final ClusterMembers RUNS = cluster(7, true);

  private static ClusterMembers cluster(long id, boolean started) {
    List<String> clients = started ? List.of("clients") : List.of();
    return new ClusterMembers(
        id,
        INCARNATION,
        LongStream.rangeClosed(1, 4)
            .mapToObj(n -> new ClusterMember(n, "m" + n, List.of("m" + n), clients, n == 4))
            .toList(),
        List.of());
  }

  private static boolean exists(Map<String, ClusterMembers> running) {
    return SoundMajority.exists(
        1,
        new ClusterMembers(7, INCARNATION, RUNS.members().subList(1, 2), List.of()),
        urls -> urls.stream().filter(running::containsKey).map(running::get).toList());
  }

  @Test
  void needsAMajorityOfTheVoters() {
    assertThat(exists(Map.of("m2", RUNS, "m3", RUNS))).isTrue();
    assertThat(exists(Map.of("m2", RUNS, "m4", RUNS))).isFalse();
    assertThat(exists(Map.of())).isFalse();
  }

  @Test
  void countsNeitherAnEmptyMemberNorAnotherCluster() {
    assertThat(exists(Map.of("m2", RUNS, "m3", cluster(7, false)))).isFalse();
    assertThat(exists(Map.of("m2", RUNS, "m3", cluster(8, true)))).isFalse();
    ClusterMembers again = new ClusterMembers(7, INCARNATION + 1, RUNS.members(), List.of());
    assertThat(exists(Map.of("m2", again, "m3", again))).isFalse();
  }
}
