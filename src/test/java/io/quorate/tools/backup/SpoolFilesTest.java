package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SpoolFilesTest {
  private static final long MIB = 1 << 20;

  @TempDir Path dir;

  private static List<MvccKeyValue> pairs(long revision, int repeats) {
    return List.of(
        new MvccKeyValue(Bytes.utf8("a"), 1, revision, 2, Bytes.utf8("secret".repeat(repeats)), 7),
        MvccKeyValue.tombstone(Bytes.utf8("b"), revision));
  }

  private static void fill(SpoolFiles files, long to, int repeats) throws BackupException {
    for (long revision = files.last() + 1; revision <= to; revision++) {
      files.add(pairs(revision, repeats), List.of(), new Fingerprint(revision, 0));
    }
  }

  @Test
  void readsFromEveryRevisionThatIsNotReleased() throws Exception {
    try (SpoolFiles files = new SpoolFiles(dir, 10, 2000, () -> Long.MAX_VALUE)) {
      fill(files, 30, 100);
      assertThat(files.boundaries(13, 22)).containsExactly(16L, 19L);
      long all = files.bytes();
      for (long after = 11; after <= 30; after++) {
        files.release(after);
        assertThat(files.growthAt(after).high()).isEqualTo(after);
        SpoolFiles.Reader reader = files.read(after);
        for (long revision = after + 1; revision <= 30; revision++) {
          assertThat(reader.next(Duration.ZERO)).contains(pairs(revision, 100));
        }
        assertThat(reader.next(Duration.ZERO)).isEmpty();
      }
      assertThat(files.bytes()).isEqualTo(all / 10);
    }
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void aFailureFollowsTheRevisionsBeforeIt() throws Exception {
    try (SpoolFiles files = new SpoolFiles(dir, 1)) {
      fill(files, 2, 1);
      files.end(new BackupException("compacted"));
      SpoolFiles.Reader reader = files.read(1);
      assertThat(reader.next(Duration.ZERO)).isPresent();
      assertThatThrownBy(() -> reader.next(Duration.ZERO)).hasMessage("compacted");
    }
  }

  @Test
  void leavesAsMuchFreeAsItTakesAndThenGivesAllBack() {
    try (SpoolFiles files = new SpoolFiles(dir, 1, MIB, () -> 10 * MIB)) {
      assertThatThrownBy(() -> fill(files, 1000, 10_000))
          .isInstanceOf(BackupException.Discontinued.class)
          .hasMessageMatching("cannot keep more than 1[01] MB of .*; give --work-dir more room");
      assertThat(files.bytes()).isZero();
      assertThatThrownBy(() -> files.read(1).next(Duration.ZERO)).hasMessageContaining("room");
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the open files from /proc")
  void itsFilesHaveNeitherANameNorPlainValues() throws Exception {
    try (SpoolFiles files = new SpoolFiles(dir, 1)) {
      fill(files, 5, 100);
      assertThat(dir).isEmptyDirectory();
      assertThat(openFiles())
          .singleElement()
          .asString()
          .hasSizeGreaterThan(2400)
          .doesNotContain("secret");
    }
    assertThat(openFiles()).isEmpty();
  }

  private List<String> openFiles() throws IOException {
    List<String> contents = new ArrayList<>();
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      for (Path link : open.toList()) {
        try {
          if (Files.readSymbolicLink(link).startsWith(dir.toRealPath())) {
            contents.add(Files.readString(link, StandardCharsets.ISO_8859_1));
          }
        } catch (IOException e) {
          // Another thread has closed its file.
        }
      }
    }
    return contents;
  }
}
