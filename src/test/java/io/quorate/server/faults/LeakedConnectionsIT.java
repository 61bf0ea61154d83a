package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member with fewer file descriptors than a client opens connections to each port. */
@Tag("load")
@EnabledOnOs(OS.LINUX)
class LeakedConnectionsIT {
  private static final int LEAKED = 1_100;
  private static final List<String> LIMITED =
      List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh");

  @TempDir Path folder;
  private final List<ServerProcess> members = new ArrayList<>();
  private final List<SocketChannel> leaked = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    endLeak();
    members.forEach(ServerProcess::close);
  }

  @Test
  void memberKeepsWritingAndItsPeerConnects() throws IOException {
    int metricsPort = FreePorts.find(1).get(0);
    int fleetPort = FreePorts.find(1).get(0);
    List<String> command = new ArrayList<>(LIMITED);
    command.addAll(Servers.underTest());
    members.addAll(ServerProcess.cluster(2, command, folder, List.of()));
    ServerProcess member =
        members
            .get(0)
            .withFlags(
                List.of(
                    "--listen-metrics-urls=http://127.0.0.1:" + metricsPort,
                    "--fleet-port=" + fleetPort));
    members.set(0, member);
    ServerProcess.startAll(members);
    await().until(() -> lines(member, "the fleet has started") == 1);

    try (EtcdClient writer = new EtcdClient(member.endpoint())) {
      put(writer, 1);
      for (int port : List.of(member.clientPort(), metricsPort, member.peerPort(), fleetPort)) {
        leak(port);
      }
      await().until(() -> lines(member, "accepting no more connections") >= 3);
      members.get(1).kill();
      members.get(1).start();
      // Enough for several files of the log.
      for (int i = 0; i < 20; i++) {
        put(writer, 500_000);
      }
    }
    for (String listener : List.of("client", "metrics", "fleet")) {
      assertThat(lines(member, "\"listener\":\"" + listener + "\"")).as(listener).isOne();
    }
    assertThat(lines(member, "Too many open files")).isZero();
    // The launcher resets the locale, but not LANGUAGE.
    assertThat(lines(member, SystemError.EMFILE.text())).isZero();

    endLeak();
    try (EtcdClient later = new EtcdClient(member.endpoint())) {
      put(later, 1);
    }
  }

  /** Puts a value; again if there is no leader yet. */
  private static void put(EtcdClient client, int bytes) {
    PutRequest request = BulkData.put("k", bytes);
    await().ignoreExceptions().until(() -> client.call(EtcdClient.PUT, request).hasHeader());
  }

  /** Does not wait for the connections, since the backlog of a port may be full. */
  private void leak(int port) throws IOException {
    for (int i = 0; i < LEAKED; i++) {
      SocketChannel channel = SocketChannel.open();
      leaked.add(channel);
      channel.configureBlocking(false);
      channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }
  }

  private void endLeak() throws IOException {
    for (SocketChannel channel : leaked) {
      channel.close();
    }
  }

  private static long lines(ServerProcess member, String text) throws IOException {
    return Files.readAllLines(member.logFile()).stream()
        .filter(line -> line.contains(text))
        .count();
  }
}
