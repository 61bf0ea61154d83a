package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.node.etcdformat.EtcdState.LogEnd;
import io.quorate.node.takeover.PeerStatus.Pending;
import io.quorate.node.takeover.PeerStatus.Store;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NextStepTest {
  private static final List<Long> IDS = List.of(1L, 2L, 3L);
  private static final List<ClusterMember> MEMBERS =
      IDS.stream()
          .map(id -> new ClusterMember(id, "", List.of("u" + id), List.of(), false))
          .toList();

  private static EtcdState state(long id, LogEnd last) {
    return new EtcdState(7, id, MEMBERS, last.term(), last, 1, 1);
  }

  private static Pending pending(EtcdState state) {
    return new Pending(state, Optional.empty());
  }

  @Test
  void refusesMembersThatDisagree() {
    LogEnd last = new LogEnd(1, 1);
    for (EtcdState other :
        List.of(
            new EtcdState(7, 2, MEMBERS.subList(0, 2), 1, last, 1, 1),
            new EtcdState(7, 2, MEMBERS, 1, last, 1, 9),
            new EtcdState(7, 2, MEMBERS, 1, new LogEnd(1, 5), 5, 0),
            state(2, new LogEnd(4, 9)))) {
      assertThat(
              NextStep.of(
                  pending(state(1, last)), Map.of(2L, pending(other), 3L, pending(state(3, last)))))
          .isInstanceOf(NextStep.Refuse.class);
    }
  }

  @Test
  void continuesAfterTheHighestTermOfAnyMember() {
    LogEnd last = new LogEnd(2, 5);
    EtcdState candidate = new EtcdState(7, 2, MEMBERS, 9, last, 1, 1);
    assertThat(
            NextStep.of(
                pending(state(3, last)),
                Map.of(1L, pending(state(1, last)), 2L, pending(candidate))))
        .isEqualTo(new NextStep.Convert(9));
  }

  @Test
  void followsOnlyAMemberThatRunsWithTheSameStore() {
    LogEnd last = new LogEnd(2, 5);
    Pending self = new Pending(state(1, last), Optional.of(new Store(40, last, 0, 0)));
    PeerStatus down = new PeerStatus.Absent("down");
    assertThat(NextStep.of(self, Map.of(2L, new PeerStatus.Running(40), 3L, down)))
        .isEqualTo(new NextStep.Commit());
    assertThat(NextStep.of(self, Map.of(2L, new PeerStatus.Running(41), 3L, down)))
        .isInstanceOf(NextStep.Wait.class);
  }

  /** Members act on outdated answers, and change between the programs while etcd accepts writes. */
  private static final class Cluster {
    final Map<Long, Pending> disks = new HashMap<>();
    final Map<Long, Map<Long, PeerStatus>> answers = new HashMap<>();
    final Map<Long, Store> committed = new HashMap<>();
    final Set<Long> onEtcd = new HashSet<>(IDS);
    long acknowledged = 1;
    long stores;

    Cluster() {
      IDS.forEach(id -> disks.put(id, pending(state(id, new LogEnd(2, 1)))));
      IDS.forEach(id -> answers.put(id, new HashMap<>()));
    }

    void changeProgram(long id) {
      answers.get(id).clear();
      if (!committed.containsKey(id) && !onEtcd.remove(id)) {
        onEtcd.add(id);
      }
    }

    void write(long one, long other) {
      if (onEtcd.containsAll(List.of(one, other))) {
        LogEnd last = new LogEnd(2, ++acknowledged);
        for (long id : List.of(one, other)) {
          disks.put(id, Pending.decode(disks.get(id).encode()).restartedWith(state(id, last)));
        }
      }
    }

    /** Asks {@code other}, or acts if both others have answered. */
    void step(long id, long other) {
      Map<Long, PeerStatus> known = answers.get(id);
      if (onEtcd.contains(id) || committed.containsKey(id)) {
        return;
      }
      if (known.size() < 2) {
        known.put(other, status(other));
        return;
      }
      Pending self = disks.get(id);
      NextStep next = NextStep.of(self, known);
      known.clear();
      if (next instanceof NextStep.Convert) {
        disks.put(
            id,
            new Pending(self.etcd(), Optional.of(new Store(++stores, self.etcd().last(), 0, 0))));
      } else if (next instanceof NextStep.Copy copy) {
        disks.put(id, new Pending(self.etcd(), Optional.of(copy.store())));
      } else if (next instanceof NextStep.Commit) {
        committed.put(id, self.prepared().orElseThrow());
      }
    }

    PeerStatus status(long id) {
      if (committed.containsKey(id)) {
        return new PeerStatus.Running(committed.get(id).incarnation());
      }
      return onEtcd.contains(id) ? new PeerStatus.Absent("etcd") : disks.get(id);
    }
  }

  @Test
  void allMembersCommitOneStoreWithEveryAcknowledgedWrite() {
    int overtaken = 0;
    for (int seed = 0; seed < 1_000; seed++) {
      Random random = new Random(seed);
      Cluster cluster = new Cluster();
      for (int step = 0; step < 900; step++) {
        long id = 1 + random.nextInt(3);
        long other = 1 + (id + random.nextInt(2)) % 3;
        if (step >= 600) {
          cluster.onEtcd.clear();
        } else if (random.nextInt(cluster.onEtcd.contains(id) ? 4 : 25) == 0) {
          cluster.changeProgram(id);
        }
        cluster.write(id, other);
        cluster.step(id, other);
      }
      Set<Store> stores = Set.copyOf(cluster.committed.values());
      assertThat(stores).as("seed %d", seed).hasSize(1);
      boolean isComplete = stores.iterator().next().last().index() == cluster.acknowledged;
      // If a majority has returned to etcd, the converted member must stay without a quorum.
      assertThat(cluster.committed).as("seed %d", seed).hasSize(isComplete ? 3 : 1);
      overtaken += isComplete ? 0 : 1;
    }
    assertThat(overtaken).isPositive();
  }
}
