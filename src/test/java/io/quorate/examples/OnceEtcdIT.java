package io.quorate.examples;

import org.junit.jupiter.api.Tag;

/** {@link OnceTest} on etcd. */
@Tag("java-client")
class OnceEtcdIT extends OnceTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
