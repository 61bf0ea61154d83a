package io.quorate.client.namespace;

import org.junit.jupiter.api.Tag;

/** {@link NamespaceTest} on etcd. */
@Tag("java-client")
class NamespaceEtcdIT extends NamespaceTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
