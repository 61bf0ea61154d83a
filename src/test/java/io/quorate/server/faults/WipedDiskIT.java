package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes the data directory of one of three members while clients write. */
@Tag("member")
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
