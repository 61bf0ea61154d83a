package io.quorate.client.codec;

import org.junit.jupiter.api.Tag;

/** {@link TypedClientTest} on etcd. */
@Tag("java-client")
class TypedClientEtcdIT extends TypedClientTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
