package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member keeps no index in memory: the names of these keys alone exceed its heap. */
@Tag("load")
class ManyKeysIT {
  private static final BulkData KEYS = new BulkData("/keys/", 2_000_000, 20, 1, 0);

  @Test
  void smallestHeapServesMillionsOfKeysAfterACrash(@TempDir Path folder) {
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_HEAP=64m"));
    command.addAll(Servers.underTest());
    // The election timeout determines that of requests, which must suffice on a slow machine.
    List<String> flags = List.of(BulkData.TXN_OPS_FLAG, "--election-timeout=30000");
    try (ServerProcess member = ServerProcess.start(command, folder, flags)) {
      try (EtcdClient client = new EtcdClient(member.endpoint())) {
        KEYS.write(client);
      }
      member.kill();
      member.start();

      String last = KEYS.key(KEYS.keys() - 1).toStringUtf8();
      assertThat(GrpcCalls.range(member, last, false).getKvsList()).hasSize(1);
      assertThat(KEYS.countAt(member)).isEqualTo(KEYS.keys());
    }
  }
}
