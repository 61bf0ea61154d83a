package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member catches up while a client keeps writing and compacting. */
@Tag("member")
class CatchUpIT {
  /** More than the 256 MiB that a leader keeps of the log of a small store. */
  private static final BulkData STORE = new BulkData("/store/", 3_500, 0, 100_000, 0);

  private static final BulkData UPDATES = new BulkData("/store/", 10, 0, 10_000, 0);

  /** More than the log that every member keeps. */
  private static final BulkData SMALL_STORE = new BulkData("/small/", 700, 0, 100_000, 0);

  @TempDir Path folder;
  private final List<ServerProcess> running = new ArrayList<>();
  private final List<ServerProcess> all = new ArrayList<>();

  @AfterEach
  void stop() {
    all.forEach(ServerProcess::close);
  }

  /** Starts three members, and returns a follower that is down while {@code missed} is written. */
  private ServerProcess missing(BulkData missed, List<String> command, BulkData... before)
      throws IOException {
    all.addAll(ServerProcess.cluster(3, command, folder, ServerProcess.STABLE_LEADER));
    ServerProcess.startAll(all);
    ServerProcess leader = GrpcCalls.leader(all);
    ServerProcess absent = all.stream().filter(it -> it != leader).findFirst().orElseThrow();
    all.stream().filter(it -> it != absent).forEach(running::add);
    try (EtcdClient client = new EtcdClient(leader.endpoint())) {
      Stream.of(before).forEach(data -> data.write(client));
      GrpcCalls.range(absent, "any", false);
      absent.kill();
      missed.write(client);
    }
    return absent;
  }

  /** Stops {@code member}, and returns it with the program under test. */
  private ServerProcess upgraded(ServerProcess member) {
    member.close();
    ServerProcess next = member.withCommand(Servers.underTest());
    all.add(next);
    return next;
  }

  /** Returns how many snapshots the member has needed. No write or compaction may fail. */
  private long catchUpUnderLoad(ServerProcess member) throws Exception {
    ServerProcess leader = GrpcCalls.leader(running);
    AtomicBoolean isLoaded = new AtomicBoolean(true);
    AtomicInteger compactions = new AtomicInteger();
    FutureTask<Boolean> load =
        new FutureTask<>(
            () -> {
              try (EtcdClient client = new EtcdClient(leader.endpoint())) {
                while (isLoaded.get()) {
                  UPDATES.write(client);
                  long revision = GrpcCalls.status(leader).getHeader().getRevision();
                  client.call(
                      EtcdClient.COMPACT,
                      CompactionRequest.newBuilder()
                          .setRevision(revision)
                          .setPhysical(true)
                          .build());
                  compactions.incrementAndGet();
                }
              }
            },
            true);
    new Thread(load, "load").start();
    try {
      await().until(() -> compactions.get() > 0 || load.isDone());
      member.start();
      GrpcCalls.range(member, "any", false);
    } finally {
      isLoaded.set(false);
    }
    assertThat(load).succeedsWithin(WaitLimit.MAX);
    assertThat(GrpcCalls.hash(member)).isEqualTo(GrpcCalls.hash(leader));
    return Files.readAllLines(leader.logFile()).stream()
        .filter(line -> line.matches(".*(started sending a snapshot|sending snapshot at).*"))
        .count();
  }

  @Test
  void fromTheLogOfItsLeader() throws Exception {
    ServerProcess member = missing(STORE, Servers.underTest(), SMALL_STORE);
    assertThat(catchUpUnderLoad(member)).isZero();
  }

  @Test
  void withOneSnapshotOfANewLeader() throws Exception {
    ServerProcess member = missing(SMALL_STORE, Servers.underTest());
    GrpcCalls.changeLeader(running);
    assertThat(catchUpUnderLoad(member)).isOne();
    assertThat(member.logFile())
        .content()
        .contains("started receiving a snapshot", "received a snapshot");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withASnapshotToOrFromTheLastRelease(boolean isSenderOld) throws Exception {
    // A cluster that starts with this release has a format that the last one may refuse.
    ServerProcess member = missing(SMALL_STORE, Servers.released());
    if (isSenderOld) {
      member = upgraded(member);
    } else {
      running.replaceAll(this::upgraded);
      ServerProcess.startAll(running);
    }
    GrpcCalls.changeLeader(running);
    assertThat(catchUpUnderLoad(member)).isOne();
  }
}
