package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.files.UnixListener;
import io.quorate.testkit.SystemError;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the sockets of systemd")
class ServiceManagerTest {
  @TempDir Path dir;

  private static String send(String socket) {
    return new ServiceManager(Map.of("NOTIFY_SOCKET", socket)).trySend("READY=1");
  }

  @Test
  void sendsToAbstractSockets() throws Exception {
    // Such a name belongs to the whole machine, and that of the folder is unique.
    String name = dir.resolve("notify").toString();
    try (UnixListener socket = new UnixListener("\0" + name)) {
      assertThat(send("@" + name)).isEmpty();
      assertThat(socket.receive()).isEqualTo("READY=1");
    }
  }

  @Test
  void saysWhyItCannotSend() {
    assertThat(send(dir.resolve("missing").toString())).isEqualTo(SystemError.ENOENT.text());
    assertThat(send("vsock:2:1")).isEqualTo("not a Unix socket path");
  }
}
