package jetcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Test;

@QuorateTest
class JetcdTest {
  @Test
  void bothClientsUseTheCluster(Quorate quorate, Client client) throws Exception {
    try (var jetcd = io.etcd.jetcd.Client.builder().endpoints(quorate.endpoints()).build()) {
      ByteSequence key = ByteSequence.from(new byte[] {'k'});
      jetcd.getKVClient().put(key, key).get();
    }
    assertEquals("k", client.blocking().get("k").orElseThrow().valueText());
  }
}
