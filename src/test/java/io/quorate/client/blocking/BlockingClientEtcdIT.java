package io.quorate.client.blocking;

import org.junit.jupiter.api.Tag;

/** {@link BlockingClientTest} on etcd. */
@Tag("java-client")
class BlockingClientEtcdIT extends BlockingClientTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
