package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Maintenance.Alarm;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.Maintenance.Status;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.Product;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the maintenance API of the client with Quorate and etcd. */
@Tag("java-client")
class MaintenanceIT {
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final int MEMBERS = 3;
  private static final int QUOTA_BYTES = 8 * 1024 * 1024;
  private static final int VALUE_BYTES = 256 * 1024;
  private static final int DIGEST_BYTES = 32;
  private static final int PAD_BYTES = 512;
  private static final int STATUS_CALLS = 10_000;
  private static final int WRITES_IN_FLIGHT_MAX = 16;

  /** Fewer values fill the quota. */
  private static final int VALUES_MAX = 4 * QUOTA_BYTES / VALUE_BYTES;

  @TempDir Path folder;

  private static Client only(ServerProcess server, Duration timeout) {
    return Client.at(server.clientUrl()).withoutMemberSync().callTimeout(timeout).open();
  }

  private static EtcdError refusal(CompletionStage<?> call) {
    Throwable why = Stages.failure(call);
    assertThat(why).isInstanceOf(ClientException.Refused.class);
    return ((ClientException.Refused) why).error().orElseThrow();
  }

  private static List<Bytes> snapshot(Maintenance maintenance) {
    SignalRecorder<Bytes> subscriber = new SignalRecorder<>();
    maintenance.snapshot().subscribe(subscriber);
    await().atMost(WITHIN).until(subscriber::isOver);
    assertThat(subscriber.failure()).isNull();
    return subscriber.items();
  }

  private static void assertSnapshot(List<Bytes> parts) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    int last = parts.size() - 1;
    parts.subList(0, last).forEach(part -> digest.update(part.toArray()));
    assertThat(parts.get(last)).isEqualTo(Bytes.wrap(digest.digest()));
    long bytes = parts.stream().mapToLong(Bytes::size).sum();
    assertThat(bytes % PAD_BYTES).isEqualTo(DIGEST_BYTES);
  }

  /** Neither etcd nor a member of 0.7.0 keeps the TTLs of ended leases. */
  @Test
  void anyServerTellsTheTtlOfALiveLease() {
    try (ServerProcess server = ServerProcess.start(Servers.underTest(), folder, List.of());
        Client client = only(server, WITHIN)) {
      long lease = client.leases().grant(Duration.ofDays(1)).toCompletableFuture().join();
      client.put(Put.of("held", "").withLease(lease)).toCompletableFuture().join();
      KeyValue held = client.get("held").toCompletableFuture().join().orElseThrow();

      assertThat(client.maintenance().grantedTtls(List.of(held, held)).toCompletableFuture().join())
          .containsExactly(86_400L, 86_400L);
    }
  }

  @Test
  void appliedIndexIsNeverAheadOfTheRaftIndex() {
    try (ServerProcess server = ServerProcess.start(Servers.underTest(), folder, List.of());
        Client client = only(server, WITHIN)) {
      Queue<CompletionStage<?>> writes = new ArrayDeque<>();
      for (int i = 0; i < STATUS_CALLS; i++) {
        if (writes.size() == WRITES_IN_FLIGHT_MAX) {
          Stages.get(writes.remove());
        }
        writes.add(client.put("k", "v"));
        Status status = Stages.get(client.maintenance().status());
        assertThat(status.raft().appliedIndex()).isLessThanOrEqualTo(status.raft().index());
      }
      writes.forEach(Stages::get);
      assertThat(Stages.get(client.maintenance().status()).revision()).isEqualTo(1 + STATUS_CALLS);
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void readsStatusHashesAndSnapshotOfOneMember(Product product) throws Exception {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, List.of());
        Client client = only(server, WITHIN)) {
      Maintenance maintenance = client.maintenance();
      for (int i = 0; i < 10; i++) {
        Stages.get(client.put("k" + i, "v"));
      }
      Status status = Stages.get(maintenance.status());
      assertThat(status.isLeader()).isTrue();
      assertThat(status.isLearner()).isFalse();
      assertThat(status.memberId()).isEqualTo(GrpcCalls.memberId(server));
      assertThat(status.version()).matches("3\\.\\d+\\.\\d+.*");
      assertThat(status.revision()).isEqualTo(11);
      assertThat(status.raft().term()).isPositive();
      assertThat(status.raft().index()).isGreaterThanOrEqualTo(status.raft().appliedIndex());
      assertThat(status.raft().appliedIndex()).isGreaterThanOrEqualTo(10);
      assertThat(status.db().sizeBytes()).isGreaterThanOrEqualTo(status.db().inUseBytes());
      assertThat(status.db().inUseBytes()).isPositive();
      assertThat(status.errors()).isEmpty();

      Hash older = Stages.get(maintenance.hashKv(5));
      assertThat(older.hashRevision()).isEqualTo(5);
      assertThat(older.revision()).isEqualTo(11);
      assertThat(Stages.get(maintenance.hashKv(0)).hash()).isNotEqualTo(older.hash());
      assertThat(refusal(maintenance.hashKv(12))).isEqualTo(EtcdError.FUTURE_REV);
      Stages.get(client.compact(8, true));
      assertThat(Stages.get(maintenance.hashKv(0)).compactRevision()).isEqualTo(8);
      assertThat(Stages.failure(maintenance.hashKv(7)))
          .isInstanceOf(ClientException.Compacted.class);

      assertThat(refusal(maintenance.moveLeader(1))).isEqualTo(EtcdError.BAD_LEADER_TRANSFEREE);
      Stages.get(maintenance.defragment());
      assertSnapshot(snapshot(maintenance));
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void nospaceAlarmIsListedAndDisarmed(Product product) throws Exception {
    try (ServerProcess server =
            ServerProcess.start(
                product.server(), folder, List.of("--quota-backend-bytes", "" + QUOTA_BYTES));
        Client client = only(server, WITHIN)) {
      Maintenance maintenance = client.maintenance();
      assertThat(Stages.get(maintenance.alarms())).isEmpty();
      Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
      int written = 0;
      while (written < VALUES_MAX
          && Stages.get(
              client.put(Bytes.utf8("k" + written), value).handle((put, why) -> why == null))) {
        written++;
      }
      assertThat(written).isLessThan(VALUES_MAX);
      await().atMost(WITHIN).until(() -> !Stages.get(maintenance.alarms()).isEmpty());
      Status status = Stages.get(maintenance.status());
      Alarm alarm = new Alarm(status.memberId(), Alarm.Type.NOSPACE);
      assertThat(Stages.get(maintenance.alarms())).containsExactly(alarm);
      assertThat(status.errors()).singleElement().asString().contains("NOSPACE");
      assertThat(Stages.get(maintenance.disarm(new Alarm(alarm.memberId(), Alarm.Type.CORRUPT))))
          .isFalse();
      assertThat(Stages.get(maintenance.disarm(alarm))).isTrue();
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void eachMemberAnswersEvenWithoutALeader(Product product) throws Exception {
    List<ServerProcess> servers =
        ServerProcess.cluster(MEMBERS, product.server(), folder, ServerProcess.STABLE_LEADER);
    List<Client> clients = new ArrayList<>();
    try {
      ServerProcess.startAll(servers);
      servers.forEach(server -> clients.add(only(server, WITHIN)));
      long revision = Stages.get(clients.get(0).put("k", "v")).revision();
      moveLeader(clients);
      assertHashes(clients, revision);

      servers.get(1).kill();
      servers.get(2).kill();
      Maintenance left = clients.get(0).maintenance();
      await().atMost(WITHIN).until(() -> !Stages.get(left.status()).hasLeader());
      await()
          .atMost(WITHIN)
          .until(() -> Stages.get(left.status()).errors().contains(EtcdError.NO_LEADER.text()));
      assertThat(Stages.get(left.status()).memberId())
          .isEqualTo(GrpcCalls.memberId(servers.get(0)));
      assertThat(Stages.get(left.hashKv(revision)).hashRevision()).isEqualTo(revision);
      assertSnapshot(snapshot(left));
      try (Client alone = only(servers.get(0), Duration.ofSeconds(3));
          Client killed = only(servers.get(1), Duration.ofSeconds(3))) {
        assertThat(Stages.failure(alone.get("k"))).isInstanceOf(ClientException.Unavailable.class);
        assertThat(Stages.failure(killed.maintenance().status()))
            .isInstanceOf(ClientException.Unavailable.class);
      }
      assertThat(Stages.get(left.status()).hasLeader()).isFalse();
    } finally {
      clients.forEach(Client::close);
      servers.forEach(ServerProcess::close);
    }
  }

  private static void moveLeader(List<Client> clients) {
    List<Status> all =
        clients.stream().map(each -> Stages.get(each.maintenance().status())).toList();
    long leader = all.get(0).raft().leaderId();
    assertThat(all).allMatch(each -> each.raft().leaderId() == leader);
    int leads = (int) all.stream().takeWhile(each -> !each.isLeader()).count();
    int follows = (leads + 1) % MEMBERS;
    long next = all.get(follows).memberId();
    assertThat(refusal(clients.get(follows).maintenance().moveLeader(next)))
        .isEqualTo(EtcdError.NOT_LEADER);
    Stages.get(clients.get(leads).maintenance().moveLeader(next));
    for (Client each : clients) {
      await()
          .atMost(WITHIN)
          .until(() -> Stages.get(each.maintenance().status()).raft().leaderId() == next);
    }
  }

  private static void assertHashes(List<Client> clients, long revision) {
    for (Client each : clients) {
      await()
          .atMost(WITHIN)
          .until(() -> Stages.get(each.maintenance().status()).revision() >= revision);
    }
    List<Hash> hashes =
        clients.stream().map(each -> Stages.get(each.maintenance().hashKv(revision))).toList();
    assertThat(hashes).allMatch(each -> Objects.equals(each, hashes.get(0)));
  }
}
