package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members with a heap of 1 GiB, and a follower with one of 64 MiB. */
@Tag("load")
class MixedHeapsIT {
  private static final int MIB = 1 << 20;

  private List<ServerProcess> servers = List.of();

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private static List<String> withHeap(String heap) {
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_HEAP=" + heap));
    command.addAll(Servers.underTest());
    return command;
  }

  private static CompletableFuture<String> refusalOfPut(EtcdClient client, int key, int bytes) {
    PutRequest put = BulkData.put("k" + key, bytes);
    return client
        .start(EtcdClient.PUT, put)
        .handle((response, failure) -> failure == null ? "" : failure.getMessage());
  }

  @Test
  void theSmallestMemberLimitsWritesAndCatchesUpWithinItsHeap(@TempDir Path folder)
      throws IOException {
    List<String> flags = List.of("--max-request-bytes=10485760", "--election-timeout=5000");
    servers = new ArrayList<>(ServerProcess.cluster(3, withHeap("1g"), folder, flags));
    ServerProcess small = servers.get(2).withCommand(withHeap("64m"));
    servers.set(2, small);
    ServerProcess.startAll(servers);
    try (EtcdClient client = new EtcdClient(servers.get(0).endpoint())) {
      // Until it has reported its heap, the small member counts as a larger one.
      await().until(() -> limit(servers.get(0)).equals(limit(small)));
      assertThat(refusalOfPut(client, 0, 8 * MIB).join())
          .contains("request is too large", "raise QUORATE_HEAP on the smallest member");

      small.kill();
      await().until(() -> refusalOfPut(client, 0, 1).join().isEmpty());
      List<CompletableFuture<String>> puts =
          IntStream.range(0, 120).mapToObj(key -> refusalOfPut(client, key, MIB)).toList();
      assertThat(puts.stream().map(CompletableFuture::join)).contains("");
    }
    small.start();
    await()
        .ignoreExceptions()
        .until(() -> servers.stream().map(GrpcCalls::hash).distinct().count() == 1);
    assertThat(servers).as(() -> ServerProcess.logTails(servers)).allMatch(ServerProcess::isAlive);
  }

  private static String limit(ServerProcess server) throws IOException {
    try (InputStream page = URI.create(server.clientUrl() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("quorate_budget_limit_bytes{budget=\"leases\"}"))
          .findAny()
          .orElseThrow();
    }
  }
}
