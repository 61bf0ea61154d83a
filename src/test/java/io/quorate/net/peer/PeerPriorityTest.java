package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.core.raft.Message;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Peer connections on the threads of a member, which they share with client connections. */
class PeerPriorityTest {
  /** They would take longer than any test waits. */
  private static final int CLIENT_TASKS = 100_000;

  @AutoClose("terminate")
  private final ActorSystem system = ActorSystem.create("busy", ConfigFactory.load("quorate-node"));

  private volatile boolean isOver;

  @Test
  void aHeartbeatOvertakesTheQueuedTasksOfClients() {
    try (TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, TestPeer.PATIENT);
        TestPeer b = new TestPeer(system, TestPeer.CLUSTER, 2, 0, TestPeer.PATIENT)) {
      a.connect(b);
      AtomicInteger started = new AtomicInteger();
      for (int i = 0; i < CLIENT_TASKS; i++) {
        system.dispatcher().execute(() -> serveClient(started));
      }
      try {
        Message heartbeat = PeerFixture.heartbeat(1, 2, 1);
        a.links.send(heartbeat);
        await().until(() -> b.messages.contains(heartbeat));
        assertThat(started).hasValueLessThan(CLIENT_TASKS);
      } finally {
        isOver = true;
      }
    }
  }

  /** As a connection does that has woken Raft, and goes on to read a burst of requests. */
  @Test
  void aHeartbeatAndRaftDoNotWaitForTheEndOfSlowTasks() {
    Executor raft = system.dispatchers().lookup("quorate.node.group-dispatcher");
    try (TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, TestPeer.PATIENT);
        TestPeer b = new TestPeer(system, TestPeer.CLUSTER, 2, 0, TestPeer.PATIENT)) {
      a.connect(b);
      Message heartbeat = PeerFixture.heartbeat(1, 2, 1);
      system
          .dispatcher()
          .execute(() -> {
            raft.execute(() -> a.links.send(heartbeat));
            while (!isOver) {
              LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
          });
      try {
        await().until(() -> b.messages.contains(heartbeat));
      } finally {
        isOver = true;
      }
    }
  }

  @Test
  void aTaskStillRunsAfterTheEndOfTheSystem() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
    AtomicInteger ran = new AtomicInteger();
    system.dispatcher().execute(ran::incrementAndGet);
    await().until(() -> ran.get() == 1);
  }

  private void serveClient(AtomicInteger started) {
    started.incrementAndGet();
    if (!isOver) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }
}
