package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.TlsContext;
import io.quorate.node.fleet.Fleet;
import io.quorate.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFleetFactsTest {
  @Test
  void takesNoFixedPortThatTheFlagsDoNotName(@TempDir Path dir) throws Exception {
    ServerConfig config = EmbeddedMember.config(List.of(), List.of(), dir);
    assertThat(NodeFleetFacts.listenSettings(config.urls(), TlsContext.none()).port())
        .isEqualTo(Fleet.ListenSettings.ANY_PORT);
  }
}
