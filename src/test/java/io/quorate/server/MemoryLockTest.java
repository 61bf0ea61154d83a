package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.StartException;
import io.quorate.platform.os.CFunction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lock itself would hold for the whole JVM of the tests, so only its flags are checked. */
class MemoryLockTest {
  private static final int ENOMEM = 12;

  @Test
  void locksWhatIsAndWillBeUsed() throws Exception {
    List<Integer> flags = new ArrayList<>();
    MemoryLock.lock(flags::add);
    assertThat(flags).containsExactly(7);
  }

  @Test
  void refusalNamesTheLimit() {
    MemoryLock.Kernel refusing =
        flags -> {
          throw new CFunction.Failure(ENOMEM);
        };
    assertThatThrownBy(() -> MemoryLock.lock(refusing))
        .isInstanceOf(StartException.class)
        .hasMessage(
            "mlock error: %s; --memory-mlock needs LimitMEMLOCK=infinity (ulimit -l unlimited)",
            CFunction.errorText(ENOMEM));
  }
}
