package io.quorate.tools.inspect;

import org.junit.jupiter.api.Tag;

/** The same random data and the same model on etcd. */
@Tag("console")
class InspectorIT extends InspectorTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
