package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLockTest {
  @TempDir Path dir;

  @Test
  void isHeldUntilItIsClosed() throws Exception {
    Path file = dir.resolve("lock");
    try (ProcessLock lock = ProcessLock.tryLock(file).orElseThrow()) {
      assertThat(lock.channel().isOpen()).isTrue();
      assertThat(ProcessLock.isHeldHere(file)).isTrue();
      assertThat(LockingProcess.canLock(file)).isFalse();
    }
    assertThat(ProcessLock.isHeldHere(file)).isFalse();
    assertThat(LockingProcess.canLock(file)).isTrue();
  }

  @Test
  void secondTryInTheSameProcessKeepsTheLock() throws Exception {
    Path file = dir.resolve("lock");
    Path alias = Files.createSymbolicLink(dir.resolve("alias"), dir).resolve("lock");
    ProcessLock lock = ProcessLock.tryLock(file).orElseThrow();
    assertThat(ProcessLock.tryLock(file)).isEmpty();
    assertThat(ProcessLock.tryLock(alias)).isEmpty();
    assertThat(LockingProcess.canLock(file)).isFalse();
    lock.close();
  }
}
