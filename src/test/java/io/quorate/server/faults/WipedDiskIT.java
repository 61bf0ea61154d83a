package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes the data directory of one of three members while clients write. */
@Tag("clusters")
class WipedDiskIT {
  private static final int MEMBERS = 3;
  private static final Duration WITHIN = Duration.ofSeconds(60);

  @TempDir Path folder;

  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicLong written = new AtomicLong();

  @Test
  void wipedMemberIsRejectedUnlessItMayBeReplaced() throws Exception {
    List<ServerProcess> servers =
        ServerProcess.cluster(
            MEMBERS, Servers.underTest(), folder, List.of("--replace-lost-member"));
    Thread writer = new Thread(() -> write(servers.get(0)));
    try {
      ServerProcess.startAll(servers);
      writer.start();
      awaitWritten(100);
      ServerProcess lost = servers.get(MEMBERS - 1);
      long id = GrpcCalls.memberId(lost);
      lost.kill();
      deleteAll(lost.dataDir());
      assertThatThrownBy(lost.withFlags(List.of("--replace-lost-member=false"))::start)
          .hasMessageContaining(
              "member " + Long.toHexString(id) + " has already been bootstrapped");
      // If no peer answers in time, it starts, and is rejected before it votes.
      assertThat(Files.exists(lost.dataDir().resolve("member/identity")))
          .isEqualTo(lost.logTail().contains("stopped by a failure"));
      awaitWritten(written.get() + 100);
      lost.start();
      assertThat(GrpcCalls.memberId(lost)).isNotEqualTo(id);
      Awaitility.await("promotion").atMost(WITHIN).until(() -> !GrpcCalls.isLearner(lost));
      awaitWritten(written.get() + 100);
      over.set(true);
      writer.join();
      assertThat(GrpcCalls.hash(lost)).isEqualTo(GrpcCalls.hash(servers.get(0)));
      // It votes: there is a quorum without one of the others.
      servers.get(1).kill();
      put(lost, "after", "that");
      lost.terminate();
      lost.start();
      put(lost, "after", "a restart");
    } finally {
      over.set(true);
      servers.forEach(ServerProcess::close);
    }
  }

  /** It bootstraps with the initial cluster, since no other member is up to reject it. */
  @Test
  void wipedMemberIsReplacedEvenIfItStartsFirst() throws Exception {
    List<ServerProcess> servers =
        ServerProcess.cluster(
            MEMBERS, Servers.underTest(), folder, List.of("--replace-lost-member"));
    try {
      ServerProcess.startAll(servers);
      put(servers.get(0), "k", "v");
      ServerProcess lost = servers.get(MEMBERS - 1);
      long id = GrpcCalls.memberId(lost);
      servers.forEach(ServerProcess::kill);
      deleteAll(lost.dataDir());
      CompletableFuture<Void> back = CompletableFuture.runAsync(lost::start);
      Awaitility.await("its identity file")
          .atMost(WITHIN)
          .until(() -> Files.exists(lost.dataDir().resolve("member/identity")));
      ServerProcess.startAll(servers.subList(0, MEMBERS - 1));
      back.get(WITHIN.toSeconds(), TimeUnit.SECONDS);
      assertThat(GrpcCalls.memberId(lost)).isNotEqualTo(id);
      Awaitility.await("promotion").atMost(WITHIN).until(() -> !GrpcCalls.isLearner(lost));
      assertThat(GrpcCalls.hash(lost)).isEqualTo(GrpcCalls.hash(servers.get(0)));
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }

  /** Two empty members cannot know of the third, and bootstrap a cluster with the same ids. */
  @Test
  void survivorKeepsItsDataBesideAClusterThatWasBootstrappedAgain() throws Exception {
    List<ServerProcess> servers =
        ServerProcess.cluster(
            MEMBERS, Servers.underTest(), folder, List.of("--replace-lost-member"));
    try {
      ServerProcess.startAll(servers);
      ServerProcess survivor = servers.get(MEMBERS - 1);
      List<ServerProcess> wiped = servers.subList(0, MEMBERS - 1);
      put(survivor, "precious", "v");
      survivor.terminate();
      for (ServerProcess server : wiped) {
        server.kill();
        deleteAll(server.dataDir());
      }
      ServerProcess.startAll(wiped);
      for (int i = 0; i < 20; i++) {
        put(wiped.get(0), "new" + i, "v");
      }
      // It does not become ready.
      CompletableFuture.runAsync(survivor::start);
      for (ServerProcess server : servers) {
        Awaitility.await("the refusal")
            .atMost(WITHIN)
            .until(
                () -> Files.readString(server.logFile()).contains("cluster incarnation mismatch"));
      }
      put(wiped.get(1), "new", "v");
      assertThat(keys(wiped.get(1))).hasSize(21).doesNotContain("precious");

      servers.forEach(ServerProcess::kill);
      try (ServerProcess alone = survivor.withFlags(List.of("--force-new-cluster"))) {
        alone.start();
        assertThat(keys(alone)).containsExactly("precious");
      }
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }

  private static List<String> keys(ServerProcess server) {
    ByteString all = ByteString.copyFrom(new byte[] {0});
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client
          .call(EtcdClient.RANGE, RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
          .getKvsList()
          .stream()
          .map(pair -> pair.getKey().toStringUtf8())
          .toList();
    }
  }

  private void awaitWritten(long least) {
    Awaitility.await(least + " writes").atMost(WITHIN).until(() -> written.get() >= least);
  }

  private void write(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      for (int i = 0; !over.get(); i++) {
        try {
          client.call(EtcdClient.PUT, GrpcCalls.putRequest("k" + i % 100, "v" + i));
          written.incrementAndGet();
        } catch (StatusRuntimeException e) {
          // There is no leader; the next write is tried.
        }
      }
    }
  }

  private static void put(ServerProcess server, String key, String value) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      Awaitility.await("a write at " + server.endpoint())
          .atMost(WITHIN)
          .ignoreException(StatusRuntimeException.class)
          .until(() -> client.call(EtcdClient.PUT, GrpcCalls.putRequest(key, value)).hasHeader());
    }
  }

  private static void deleteAll(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
