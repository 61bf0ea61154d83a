package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Whole members with leader priorities. */
class PreferredLeaderTest extends SimulatedCluster {
  private void bootstrapWithLeader(long leader) {
    bootstrap(3);
    nodes.values().forEach(this::readIndex);
    await(() -> nodes.get(leader).state().isLeader());
  }

  @Test
  void leadershipGoesToAMemberThatRestartsWithAHigherPriority() {
    priorities.put(2L, 1L);
    bootstrapWithLeader(2);
    stop(3);
    priorities.put(3L, 2L);
    readIndex(start(3));
    await(() -> nodes.get(3L).state().isLeader());
    put(nodes.get(1L), "a", "1");
    assertThat(keys(nodes.get(3L))).containsExactly("a=1");
  }

  /** Without priorities, it would choose the lowest id. */
  @Test
  void aLeaderThatStopsHandsOverToTheHighestPriority() {
    priorities.put(2L, 2L);
    priorities.put(3L, 1L);
    bootstrapWithLeader(2);
    await(() -> nodes.get(2L).cluster().successor() == 3);
    assertThat(join(nodes.get(2L).cluster().transferLeadership())).isEqualTo(3);
  }
}
