package io.quorate.client.namespace;

import org.junit.jupiter.api.Tag;

/** {@link NamespaceTest} on etcd. */
@Tag("clusters")
class NamespaceEtcdIT extends NamespaceTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
