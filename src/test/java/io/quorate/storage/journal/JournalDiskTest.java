package io.quorate.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalDiskTest {
  @TempDir Path dir;

  /** Returns a closed file, whose fsync fails if it reaches the file system. */
  private JournalDisk.DiskFile closed(JournalDisk disk) throws Exception {
    JournalDisk.DiskFile file = disk.create(dir.resolve("file"));
    file.close();
    return file;
  }

  @Test
  void callsFsyncUnlessConfiguredWithout() throws Exception {
    JournalDisk.DiskFile synced = closed(JournalDisk.REAL);
    assertThatThrownBy(synced::force).isInstanceOf(ClosedChannelException.class);
    JournalDisk.DiskFile unsynced = closed(JournalDisk.WITHOUT_FSYNC);
    assertThatCode(unsynced::force).doesNotThrowAnyException();
    JournalDisk.WITHOUT_FSYNC.rename(dir.resolve("file"), dir.resolve("other"));
    assertThat(Files.exists(dir.resolve("other"))).isTrue();
  }
}
