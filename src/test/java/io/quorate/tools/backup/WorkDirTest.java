package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What the commands for backups keep in their work directory. */
@QuorateTest
@Tag("slow")
class WorkDirTest extends BackupFixture {
  /** Where LMDB's first page has the number of the last one. */
  private static final int LAST_PAGE_AT = 136;

  WorkDirTest(Quorate quorate, Client client) {
    super(quorate, client);
  }

  /** The size of the files below {@code dir} that a killed process leaves, but for LMDB's own. */
  static long namedBytes(Path dir) throws IOException {
    try (Stream<Path> all = Files.walk(dir)) {
      return all.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
          .filter(file -> !file.endsWith("lock.mdb") && !file.endsWith("CURRENT"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
  void holdsARestoredStoreOnceAndWithoutAName() throws IOException {
    put("a", "1");
    backUp();
    long last = put("a", "2");
    backUp();
    Path work = Files.createDirectory(temp.resolve("work"));
    Chain chain = Chain.of(files().list()).getLast();
    ScratchFolder scratch = new ScratchFolder(work);
    try (RestoredKeys keys =
        new RestoredKeys(files(), RestorePoint.of(chain, chain.last()), scratch)) {
      assertThat(keys.last()).isEqualTo(last);
      assertThat(scratch.snapshot()).isEmptyFile();
      BackupSource.copy(files(), chain.base(), scratch.snapshot(), bytes -> {});
      assertThat(namedBytes(work)).isZero();
    }
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void needsRoomForTheSizeThatTheSnapshotAnnounces() throws IOException {
    put("a", "1");
    save(temp.resolve("small.db"));
    ByteBuffer huge = ByteBuffer.wrap(Files.readAllBytes(temp.resolve("small.db")));
    huge.order(ByteOrder.LITTLE_ENDIAN).putLong(LAST_PAGE_AT, 1L << 38);
    BaseSaver saver =
        new BaseSaver(
            new ClusterHistory(() -> client, temp),
            (file, onData) -> {
              file.write(huge);
              onData.run();
            },
            temp);
    assertThatThrownBy(() -> saver.save((_, _, _, _) -> null, Clock.systemUTC(), note -> {}))
        .hasMessageContaining("the snapshot for a base needs");
  }
}
