package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.StartException;
import jnr.ffi.LibraryLoader;
import org.junit.jupiter.api.Test;

/** The lock itself would hold for the whole JVM of the tests, so only its flags are checked. */
class MemoryLockTest {
  private static final int ENOMEM = 12;

  /** The C library, except that no memory is locked. */
  private static final class Refusing implements MemoryLock.CLibrary {
    private final MemoryLock.CLibrary real =
        LibraryLoader.create(MemoryLock.CLibrary.class).load("c");
    private final int result;
    private int flags;

    Refusing(int result) {
      this.result = result;
    }

    @Override
    public int mlockall(int given) {
      flags = given;
      return result;
    }

    @Override
    public String strerror(int error) {
      return real.strerror(error);
    }
  }

  @Test
  void locksWhatIsAndWillBeUsed() throws Exception {
    Refusing library = new Refusing(0);
    MemoryLock.lock(library, () -> 0);
    assertThat(library.flags).isEqualTo(7);
  }

  @Test
  void refusalNamesTheLimit() {
    assertThatThrownBy(() -> MemoryLock.lock(new Refusing(-1), () -> ENOMEM))
        .isInstanceOf(StartException.class)
        .hasMessage(
            "mlock error: %s; --memory-mlock needs LimitMEMLOCK=infinity (ulimit -l unlimited)",
            new Refusing(-1).strerror(ENOMEM));
  }
}
