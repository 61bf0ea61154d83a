package io.quorate.tools.console;

import org.junit.jupiter.api.Tag;

@Tag("console")
class KeyRoutesOnEtcdIT extends KeyRoutesTest {
  @Override
  protected boolean usesEtcd() {
    return true;
  }
}
