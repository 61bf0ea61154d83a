package io.quorate.node.fleet;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A Raft group whose state a test sets. */
final class FakeRaftGroup {
  final List<ClusterMember> members = new CopyOnWriteArrayList<>();
  final List<Long> removed = new CopyOnWriteArrayList<>();
  final Map<Long, Integer> announced = new ConcurrentHashMap<>();
  final List<Long> disconnected = new CopyOnWriteArrayList<>();
  final AtomicInteger busyChecks = new AtomicInteger();
  volatile long leader;
  volatile boolean isBusy;

  /** Adds a member whose peer port and the next port are free. */
  ClusterMember add(long id) throws IOException {
    // Only the fleet listens, at the next port.
    int peerPort = FreePorts.find(1).get(0) - 1;
    ClusterMember member =
        new ClusterMember(id, "m" + id, List.of("http://127.0.0.1:" + peerPort), List.of(), false);
    members.add(member);
    return member;
  }

  void remove(long id) {
    members.removeIf(member -> member.id() == id);
    removed.add(id);
  }

  int fleetPort(long id) {
    ClusterMember member = members.stream().filter(m -> m.id() == id).findFirst().orElseThrow();
    return Integer.parseInt(member.peerUrls().get(0).replaceAll(".*:", "")) + 1;
  }

  FleetFacts factsOf(long self) {
    return new FleetFacts() {
      @Override
      public long clusterId() {
        return 0xc1;
      }

      @Override
      public long memberId() {
        return self;
      }

      @Override
      public List<ClusterMember> members() {
        return members;
      }

      @Override
      public List<Long> removed() {
        return removed;
      }

      @Override
      public long leader() {
        return leader;
      }

      @Override
      public boolean isConnected(long member) {
        return !disconnected.contains(member);
      }

      @Override
      public boolean isBusy() {
        busyChecks.incrementAndGet();
        return isBusy;
      }

      @Override
      public FleetMemberStatus status() {
        return new FleetMemberStatus(
            "m" + self,
            "0.1.0",
            new FleetMemberStatus.Raft(5, leader, false, 100 + self),
            new FleetMemberStatus.Store(1, 2, 3),
            new FleetMemberStatus.Health(true, false, List.of()),
            new FleetMemberStatus.Load(4, 5));
      }

      @Override
      public void announce(int port) {
        announced.put(self, port);
      }

      @Override
      public CompletionStage<Integer> portOf(long member) {
        Integer port = announced.get(member);
        return port == null
            ? CompletableFuture.failedFuture(new IllegalStateException("not there"))
            : CompletableFuture.completedFuture(port);
      }
    };
  }
}
