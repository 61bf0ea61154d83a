package io.quorate.platform.freeports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  private static InetSocketAddress at(int port) throws IOException {
    return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
  }

  @Test
  void aServerListensOnAReservedPortAgainAndAgain() throws Exception {
    int port = FreePorts.find(1).get(0);
    for (int reserved : new int[] {port, port + 1, port}) {
      try (ServerSocket server = new ServerSocket()) {
        server.bind(at(reserved));
        try (Socket client = new Socket(server.getInetAddress(), reserved);
            Socket accepted = server.accept()) {
          assertThat(accepted.getPort()).isEqualTo(client.getLocalPort());
        }
      }
    }
  }

  @Test
  void othersCannotTakeAReservedPort() throws Exception {
    int port = FreePorts.find(1).get(0);
    try (Socket other = new Socket()) {
      other.setReuseAddress(false);
      assertThatThrownBy(() -> other.bind(at(port))).isInstanceOf(BindException.class);
    }
  }

  @Test
  void portsAndTheirSuccessorsAreDistinct() throws Exception {
    assertThat(FreePorts.find(20).stream().flatMap(port -> Stream.of(port, port + 1)))
        .doesNotHaveDuplicates()
        .hasSize(40);
  }
}
