package io.quorate.platform.freeports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class FreePortsTest {
  private static InetSocketAddress at(int port) throws IOException {
    return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
  }

  @Test
  void aServerListensOnAReservedPortAgainAndAgain() throws Exception {
    int port = FreePorts.find(1).get(0);
    for (int reserved : new int[] {port, port, port}) {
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
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's SO_REUSEADDR")
  void othersCannotTakeAReservedPort() throws Exception {
    int port = FreePorts.find(1).get(0);
    assertThatThrownBy(() -> bindExclusively(port)).isInstanceOf(BindException.class);
  }

  @Test
  void portsAreDistinct() throws Exception {
    assertThat(FreePorts.find(20)).doesNotHaveDuplicates().hasSize(20);
  }

  @Test
  void otherSystemsGetUnboundPortsBelowTheEphemeralOnes() throws Exception {
    List<Integer> ports = new ArrayList<>(FreePorts.find(2, OperatingSystem.POSIX));
    ports.addAll(FreePorts.find(2, OperatingSystem.WINDOWS));
    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
    for (int port : ports) {
      bindExclusively(port);
    }
  }

  @Test
  void releaseFreesAPort() throws Exception {
    List<Integer> ports = FreePorts.find(1);
    FreePorts.release(ports);
    bindExclusively(ports.get(0));
  }

  private static void bindExclusively(int port) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(false);
      socket.bind(at(port));
    }
  }
}
