package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.storage.lmdb.SnapshotFile.SnapshotStatus;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final int DIGEST_BYTES = 32;

  @TempDir Path dir;
  private Path file;

  @BeforeEach
  void save() throws IOException {
    file = SnapshotFixtures.save(dir.resolve("store"), dir.resolve("s.db"));
  }

  private static SnapshotStatus read(Path path) throws IOException {
    try (SnapshotFile snapshot = SnapshotFile.open(path)) {
      snapshot.checkFormat();
      snapshot.verify(bytes -> {});
      return snapshot.status(bytes -> {});
    }
  }

  private byte[] store() throws IOException {
    byte[] all = Files.readAllBytes(file);
    return Arrays.copyOf(all, all.length - DIGEST_BYTES);
  }

  private Path other(byte[] bytes) throws IOException {
    return Files.write(dir.resolve("other.db"), bytes);
  }

  @Test
  void reportsItsStatus() throws IOException {
    SnapshotStatus facts = read(file);
    assertThat(facts.revision()).isEqualTo(SnapshotFixtures.REVISION);
    assertThat(facts.keys()).isEqualTo(SnapshotFixtures.KEYS);
    assertThat(facts.bytes()).isEqualTo(Files.size(file) - DIGEST_BYTES);
    assertThat(facts.hash()).isBetween(1L, 0xffffffffL);
  }

  @Test
  void theHashIsThatOfTheRowsAndNotOfThePages() throws IOException {
    // The same rows, written by other commits.
    Path again = SnapshotFixtures.save(dir.resolve("again"), dir.resolve("again.db"));
    assertThat(read(again).hash()).isEqualTo(read(file).hash());
    Path changed = dir.resolve("changed");
    SnapshotFixtures.save(changed, dir.resolve("unused.db"));
    Tampering.replace(changed, "a", "other", true);
    Path otherFile =
        SnapshotFixtures.withDigest(
            dir.resolve("o.db"), Files.readAllBytes(changed.resolve("gen-1/data.mdb")));
    assertThat(read(otherFile).hash()).isNotEqualTo(read(file).hash());
  }

  @Test
  void readingLeavesNoFiles() throws IOException {
    read(file);
    assertThat(Folders.names(dir)).containsExactly("s.db", "store");
  }

  @Test
  void aCopyIsTheStoreWithoutItsDigest() throws IOException {
    Path copy = Files.createDirectory(dir.resolve("copy"));
    List<Long> progress = new ArrayList<>();
    try (SnapshotFile snapshot = SnapshotFile.open(file)) {
      assertThat(snapshot.hasDigest()).isTrue();
      Bytes digest = snapshot.copyTo(copy, true, progress::add);
      byte[] all = Files.readAllBytes(file);
      assertThat(digest.unsafeArray())
          .endsWith(Arrays.copyOfRange(all, all.length - DIGEST_BYTES, all.length))
          .hasSize(DIGEST_BYTES);
    }
    Path data = copy.resolve("gen-1/data.mdb");
    assertThat(Files.readAllBytes(data)).isEqualTo(store());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
        .isEqualTo("rw-------");
    assertThat(progress).last().isEqualTo((long) store().length);
  }

  @Test
  void anAlteredFileFailsItsDigest() throws IOException {
    byte[] all = Files.readAllBytes(file);
    all[all.length / 2] ^= 1;
    Path altered = other(all);
    assertThatThrownBy(() -> read(altered))
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageMatching("expected sha256 \\[[0-9 ]+], got \\[[0-9 ]+]");
    try (SnapshotFile snapshot = SnapshotFile.open(altered)) {
      assertThatThrownBy(() -> snapshot.copyTo(dir.resolve("store/x"), true, bytes -> {}))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aRowThatWasAlteredIsFoundWithoutADigest() throws IOException {
    byte[] store = SnapshotFixtures.withAlteredValue(store());
    assertThatThrownBy(() -> read(other(store)))
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageStartingWith("snapshot file integrity check failed. 1 errors found: ");
  }

  @Test
  void verifiedRowsHaveTheRevisionOfTheStatus() throws IOException {
    try (SnapshotFile whole = SnapshotFile.open(file);
        SnapshotFile altered =
            SnapshotFile.open(other(SnapshotFixtures.withAlteredValue(store())))) {
      assertThat(whole.verifyRows()).isPositive().isEqualTo(read(file).revision());
      assertThatThrownBy(altered::verifyRows)
          .isInstanceOf(BadSnapshotException.class)
          .hasMessageStartingWith("snapshot file integrity check failed.");
    }
  }

  @Test
  void aTruncatedFileIsRefusedBeforeItIsMapped() throws IOException {
    for (int bytes : new int[] {store().length - 1, store().length / 2, 8192, 4096, 200}) {
      Path truncated = other(Arrays.copyOf(store(), bytes));
      assertThatThrownBy(() -> read(truncated))
          .isInstanceOf(BadSnapshotException.class)
          .hasMessageStartingWith("snapshot " + truncated);
    }
  }

  @Test
  void whatIsNoSnapshotIsRefused() throws IOException {
    assertThatThrownBy(() -> read(dir.resolve("none")))
        .hasMessage("open " + dir.resolve("none") + ": no such file or directory");
    assertThatThrownBy(() -> read(dir)).hasMessage("read " + dir + ": is a directory");
    Path tiny = other(new byte[10]);
    assertThatThrownBy(() -> read(tiny)).hasMessage("seek " + tiny + ": invalid argument");
    Path zeros = SnapshotFixtures.withDigest(dir.resolve("z"), new byte[16384]);
    assertThatThrownBy(() -> read(zeros))
        .hasMessage("snapshot " + zeros + " is not a snapshot of Quorate or etcd");
    byte[] text = "hello, world\n".repeat(1000).getBytes(StandardCharsets.UTF_8);
    Path any = other(text);
    assertThatThrownBy(() -> read(any))
        .hasMessage("snapshot " + any + " is not a snapshot of Quorate or etcd");
  }

  private byte[] withInt(int at, int value) throws IOException {
    byte[] store = store();
    ByteBuffer.wrap(store).order(ByteOrder.LITTLE_ENDIAN).putInt(at, value);
    return store;
  }

  @Test
  void namesTheFormatOfForeignSnapshots() throws IOException {
    Path later = SnapshotFixtures.withDigest(dir.resolve("l"), withInt(20, 2));
    assertThatThrownBy(() -> read(later))
        .hasMessage(
            "snapshot " + later + " has LMDB data format 2, but this version only knows format 1");
  }

  @Test
  void aStoreOfAnotherProgramIsRefused() throws IOException {
    Path foreign = Files.createDirectory(dir.resolve("foreign"));
    try (org.lmdbjava.Env<ByteBuffer> env =
        org.lmdbjava.Env.builder().mapSize(1 << 20).maxDbs(1).open(foreign)) {
      env.dbiBuilder()
          .name("theirs")
          .nativeComparator()
          .flags(org.lmdbjava.DbiFlags.MDB_CREATE)
          .open();
    }
    Path sealed =
        SnapshotFixtures.withDigest(
            dir.resolve("f"), Files.readAllBytes(foreign.resolve("data.mdb")));
    assertThatThrownBy(() -> read(sealed))
        .isInstanceOf(BadSnapshotException.class)
        .hasMessageStartingWith("snapshot " + sealed + " is not a Quorate snapshot: ");
  }
}
