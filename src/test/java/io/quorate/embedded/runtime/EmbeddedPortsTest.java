package io.quorate.embedded.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.Keys;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateException;
import io.quorate.embedded.QuorateOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters whose ports are taken by another process. */
@Tag("slow")
class EmbeddedPortsTest {
  @TempDir Path dir;

  private static ServerSocket taken() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
  }

  private static ClusterLayout with(ClusterLayout free, int port, boolean ofClients) {
    List<ClusterLayout.MemberPorts> members = new ArrayList<>(free.members());
    ClusterLayout.MemberPorts last = members.remove(members.size() - 1);
    members.add(
        new ClusterLayout.MemberPorts(
            last.name(), ofClients ? port : last.clientPort(), ofClients ? last.peerPort() : port));
    return new ClusterLayout(members);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newClusterIsGivenOtherPortsWhenOneIsTaken(boolean ofClients) throws Exception {
    QuorateOptions options = QuorateOptions.defaults().withMembers(3).inFolder(dir);
    List<ClusterLayout> chosen = new ArrayList<>();
    try (ServerSocket other = taken();
        EmbeddedCluster cluster =
            EmbeddedCluster.start(
                options,
                ignored -> {
                  ClusterLayout free = ClusterLayout.allocate(options);
                  chosen.add(chosen.isEmpty() ? with(free, other.getLocalPort(), ofClients) : free);
                  return chosen.get(chosen.size() - 1);
                });
        Keys keys = new Keys(cluster.members().get(2).endpoint())) {
      assertThat(chosen).hasSize(2);
      keys.put("k", "v");
      assertThat(keys.get("k")).containsExactly("v");
    }
  }

  @Test
  void newClusterFailsAfterBoundedPortTries() throws Exception {
    QuorateOptions options = QuorateOptions.defaults();
    List<ClusterLayout> chosen = new ArrayList<>();
    try (ServerSocket other = taken()) {
      int port = other.getLocalPort();
      assertThatThrownBy(() ->
              EmbeddedCluster.start(
                  options,
                  ignored -> {
                    chosen.add(with(ClusterLayout.allocate(options), port, true));
                    return chosen.get(chosen.size() - 1);
                  }))
          .isInstanceOf(QuorateException.class)
          .hasMessageContaining("cannot listen for clients")
          .hasMessageContaining(String.valueOf(port));
    }
    assertThat(chosen).hasSize(EmbeddedCluster.PORT_TRIES_MAX);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clusterOnDiskNeedsItsPorts(boolean ofClients) throws Exception {
    QuorateOptions options = QuorateOptions.defaults().inFolder(dir);
    Quorate.start(options).close();
    ClusterLayout.MemberPorts ports = ClusterLayout.read(dir, options).members().get(0);
    int port = ofClients ? ports.clientPort() : ports.peerPort();
    try (ServerSocket other =
        new ServerSocket(port, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      assertThatThrownBy(() -> Quorate.start(options))
          .isInstanceOf(QuorateException.class)
          .hasMessageContaining(String.valueOf(other.getLocalPort()));
    }
    Quorate.start(options).close();
  }

  @Test
  void closeReleasesTheReservedPorts() throws Exception {
    Quorate quorate = Quorate.start();
    quorate.close();
    assertUnbound(quorate.member().endpoint().getPort());
  }

  @Test
  void failedStartReleasesTheReservedPorts() throws Exception {
    QuorateOptions options = QuorateOptions.defaults().withFlags("--no-such-flag");
    ClusterLayout layout = ClusterLayout.allocate(options);
    assertThatThrownBy(() -> EmbeddedCluster.start(options, ignored -> layout))
        .isInstanceOf(QuorateException.class);
    assertUnbound(layout.members().get(0).peerPort());
  }

  private static void assertUnbound(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress("127.0.0.1", port));
    }
  }

  @Test
  void takenPortDeletesNoMemberThatWasThereBefore() throws Exception {
    QuorateOptions options = QuorateOptions.defaults().inFolder(dir);
    Path member = Files.createDirectory(dir.resolve(ClusterLayout.names(options).get(0)));
    Path saved = Files.writeString(member.resolve("saved.db"), "precious");
    try (ServerSocket other = taken()) {
      assertThatThrownBy(() ->
              EmbeddedCluster.start(
                  options,
                  ignored -> with(ClusterLayout.allocate(options), other.getLocalPort(), true)))
          .hasMessageContaining("cannot listen for clients");
    }
    assertThat(saved).hasContent("precious");
  }
}
