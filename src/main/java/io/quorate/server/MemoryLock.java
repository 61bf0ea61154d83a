package io.quorate.server;

import io.quorate.node.config.StartException;
import io.quorate.platform.os.CFunction;
import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the memory of this process in RAM: etcd's {@code --memory-mlock}. The JDK has no call for
 * it, so this class calls the C library.
 *
 * <p>Pages are locked when they are first used. Otherwise the heap and the map of the store, which
 * are reserved for their largest size, would be read in at once.
 */
final class MemoryLock {
  /** The function {@code mlockall}. */
  interface Kernel {
    void lockAll(int flags) throws CFunction.Failure;
  }

  private static final int MCL_CURRENT = 1;
  private static final int MCL_FUTURE = 2;
  private static final int MCL_ONFAULT = 4;

  private static final Logger LOG = LoggerFactory.getLogger(MemoryLock.class);

  private MemoryLock() {}

  /**
   * Locks the present and all future memory of this process.
   *
   * @throws StartException if the operating system refuses it, as etcd does not start then
   */
  static void lock() throws StartException {
    try {
      OperatingSystem.CURRENT.requireLinux("--memory-mlock");
      lock(flags -> CFunction.named("mlockall").checked(flags));
    } catch (IOException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    } catch (LinkageError e) {
      throw new StartException("cannot lock memory: " + e, e);
    }
  }

  static void lock(Kernel kernel) throws StartException {
    try {
      kernel.lockAll(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
    } catch (CFunction.Failure e) {
      throw new StartException(
          "mlock error: "
              + e.getMessage()
              + "; --memory-mlock needs LimitMEMLOCK=infinity (ulimit -l unlimited)");
    }
    LOG.info("memory is locked");
  }
}
