package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Env;

class LmdbGenerationTest {
  @TempDir Path dir;

  @Test
  void writesItsMetaPagesAgainWhenItOpens() throws IOException {
    new LmdbGeneration(dir, LmdbDisk.MAP_BYTES).release();
    Path file = GenerationDirs.dataFile(dir);
    byte[] before = Files.readAllBytes(file);
    FileTime never = FileTime.fromMillis(0);
    Files.setLastModifiedTime(file, never);
    new LmdbGeneration(dir, LmdbDisk.MAP_BYTES).release();
    assertThat(Files.getLastModifiedTime(file)).isGreaterThan(never);
    assertThat(file).hasBinaryContent(before);
  }

  @Test
  void aViewThatCannotBeOpenedHoldsNothing() {
    LmdbGeneration generation = new LmdbGeneration(dir, LmdbDisk.MAP_BYTES);
    generation.env().close();
    generation.retain();
    assertThatThrownBy(generation::view).isInstanceOf(Env.AlreadyClosedException.class);
    generation.release();
    assertThat(generation.retain()).as("someone holds the generation").isFalse();
  }
}
