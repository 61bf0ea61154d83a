package io.quorate.storage.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoView;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Released files; by default those of 0.3.0, with an excluded prefix and a budget of 16 KiB. */
class UndoFileTest {
  private UndoDirectory directory;

  @BeforeEach
  void load(@TempDir Path dir) throws IOException {
    load("undo-1", dir, 5355385380292809659L, 9);
  }

  private void load(String name, Path dir, long cluster, long compacted) throws IOException {
    for (File file : new File("src/test/resources/golden", name).listFiles()) {
      Files.copy(file.toPath(), dir.resolve(file.getName()));
    }
    directory = new UndoDirectory(dir, cluster, () -> {});
    directory.load(compacted);
  }

  @Test
  void filesOf040OpenWholeAndKeepTheirRoom(@TempDir Path dir) throws IOException {
    load("undo-2", dir, 7917503190553121132L, 11);
    new UndoBudget(directory, 100, 3600).enforce(Long.MAX_VALUE);
    List<Long> retired = new ArrayList<>();
    directory.files().forEach(file -> file.scan(Bytes.EMPTY, it -> retired.add(it.until())));
    assertThat(retired).containsExactly(3L, 9L, 10L, 11L);
    assertThat(
            new UndoView(directory.files(), 11, List.of())
                .evictedAfter(1, KeyRange.prefix(Bytes.EMPTY)))
        .isEqualTo(Map.of(Bytes.utf8("/busy/k"), new Evictions.Last(8, 0)));
  }

  private void assertWhole() {
    List<String> entries = new ArrayList<>();
    for (UndoFile file : directory.files()) {
      file.scan(
          Bytes.EMPTY,
          it ->
              entries.add(
                  "%s %d-%d %s%s"
                      .formatted(
                          it.key(),
                          it.kv().modRevision(),
                          it.until(),
                          it.isLost()
                              ? "lost"
                              : it.valueBytes() > 9 ? it.value().get().size() : it.value().get(),
                          it.wasDeleted() ? " deleted" : "")));
    }
    assertThat(entries)
        .containsExactlyInAnyOrder(
            "a/1 2-3 first",
            "a/1 3-5 second deleted",
            "a/2 4-5  deleted",
            "hot 6-7 lost",
            "hot 7-8 lost",
            "hot 8-9 7000");
    UndoView view = new UndoView(directory.files(), 9, List.of());
    assertThat(view.gapsAfter(0)).isEmpty();
    assertThat(view.hasLeasesAt(1)).isFalse();
    assertThat(view.firstSeconds()).isPositive();
    assertThat(view.excludedAfter(1, KeyRange.prefix(Bytes.EMPTY)))
        .containsExactly(Bytes.utf8("x/"));
  }

  private int format() throws IOException {
    try (Frames frames = new Frames(FileChannel.open(directory.files().get(0).path()))) {
      return frames.read(frames.readRaw(frames.size() - Long.BYTES, Long.BYTES).longAt(0)).at(0);
    }
  }

  @Test
  void releasedFilesOpenWholeAndSurviveAMerge() throws IOException {
    assertWhole();
    directory.rewrite(directory.files(), entry -> false);
    assertWhole();
    assertThat(format()).isEqualTo(2);
  }

  @Test
  void evictionRaisesTheFormatSoThatNoReleaseTakesTheFileForComplete() throws IOException {
    directory.rewrite(directory.files(), Retired::isLost);
    assertThat(format()).isEqualTo(2);
    assertThat(directory.files().get(0).span().evicted())
        .isEqualTo(Map.of(Bytes.utf8("hot"), new Evictions.Last(8, 0)));
  }
}
