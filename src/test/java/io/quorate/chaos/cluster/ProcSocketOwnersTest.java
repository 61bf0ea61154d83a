package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class ProcSocketOwnersTest {
  private static final String TABLE =
      """
        sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt  uid timeout inode
         0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000    0       0 11 1
         1: 0100007F:C350 0100007F:1F90 01 00000000:00000000 02:000A7214 00000000    0       0 22 2
         2: 0100007F:1F90 0100007F:C350 01 00000000:00000000 02:000A7214 00000000    0       0 33 2
         3: 0100007F:C351 0100007F:1F90 06 00000000:00000000 03:000A7214 00000000    0       0 0 3
      """;

  private static final Map<String, Long> ME = Map.of("me", ProcessHandle.current().pid());

  @Test
  void findsTheInodeOfTheDialer() {
    assertThat(ProcSocketOwners.inode(TABLE, 50000, 8080)).hasValue(22);
    assertThat(ProcSocketOwners.inode(TABLE, 8080, 50000)).hasValue(33);
  }

  @Test
  void ignoresSocketsWithoutAnOwner() {
    assertThat(ProcSocketOwners.inode(TABLE, 50001, 8080)).isEmpty();
    assertThat(ProcSocketOwners.inode(TABLE, 50002, 8080)).isEmpty();
  }

  @Test
  void findsListeningPorts() throws Exception {
    assertThat(ProcSocketOwners.listening(TABLE)).containsExactly(8080);
    int port;
    try (ServerSocket server = new ServerSocket(0)) {
      port = server.getLocalPort();
      assertThat(ProcSocketOwners.listening()).contains(port);
    }
    assertThat(ProcSocketOwners.listening()).doesNotContain(port);
  }

  @Test
  void findsTheOwnerOfAnyKindOfSocket() throws Exception {
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(NetworkLoop.loopback(), 0));
        Socket plain = new Socket(NetworkLoop.loopback(), server.socket().getLocalPort());
        SocketChannel channel = SocketChannel.open(server.getLocalAddress())) {
      InetSocketAddress at = (InetSocketAddress) server.getLocalAddress();
      ProcSocketOwners sockets = new ProcSocketOwners(ME);
      assertThat(sockets.find((InetSocketAddress) plain.getLocalSocketAddress(), at))
          .hasValue("me");
      assertThat(sockets.find((InetSocketAddress) channel.getLocalAddress(), at)).hasValue("me");
    }
  }

  @Test
  void otherProcessesAreClients() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, NetworkLoop.loopback());
        Socket socket = new Socket(NetworkLoop.loopback(), server.getLocalPort())) {
      // The process of this test is not a member.
      Process other = new ProcessBuilder("sh", "-c", "read line").start();
      try {
        ProcSocketOwners sockets = new ProcSocketOwners(Map.of("other", other.pid()));
        assertThat(
                sockets.find(
                    (InetSocketAddress) socket.getLocalSocketAddress(),
                    (InetSocketAddress) server.getLocalSocketAddress()))
            .hasValue(DirectedLink.CLIENT);
      } finally {
        other.destroyForcibly();
      }
    }
  }

  @Test
  void closedSocketHasNoOwner() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, NetworkLoop.loopback())) {
      InetSocketAddress from;
      try (Socket socket = new Socket(NetworkLoop.loopback(), server.getLocalPort())) {
        from = (InetSocketAddress) socket.getLocalSocketAddress();
      }
      Awaitility.await()
          .until(
              () ->
                  new ProcSocketOwners(ME)
                      .find(from, (InetSocketAddress) server.getLocalSocketAddress()),
              found -> found.isEmpty());
    }
  }
}
