package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NativeLibrariesTest {
  @TempDir Path dir;

  private static String openStore(Path temporary, Path store) throws Exception {
    return StoreProcess.run(List.of(), temporary, store, LmdbDisk.MAP_BYTES);
  }

  @Test
  void namesAProcessorWithoutALibrary() {
    assertThatThrownBy(() -> NativeLibraries.checkProcessor(OperatingSystem.LINUX, "s390x"))
        .hasMessage("LMDB is bundled for amd64 and aarch64, but the processor is s390x");
    assertThatThrownBy(() -> NativeLibraries.checkProcessor(OperatingSystem.WINDOWS, "aarch64"))
        .hasMessageEndingWith("use a JDK for x64");
  }

  @Test
  void killedProcessLeavesNoLibrary() throws Exception {
    Path temporary = Files.createDirectory(dir.resolve("tmp"));
    Path store = Files.createDirectory(dir.resolve("store"));
    assertThat(openStore(temporary, store)).contains("done");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void unpacksBesideTheStoreWithoutATemporaryFolder() throws Exception {
    Path store = Files.createDirectory(dir.resolve("store"));
    assertThat(openStore(dir.resolve("missing"), store)).contains("done");
    assertThat(store).isDirectoryNotContaining("glob:**" + NativeLibraries.PREFIX + "*");
  }

  @Test
  void anotherProcessNeverGetsTheFolderOfALoadInProgress() {
    NativeLibraries.load(dir);
    Path folder = dir.resolve(NativeLibraries.PREFIX + "loading");
    CompletableFuture<Void> loads =
        CompletableFuture.runAsync(
            () -> IntStream.range(0, 200_000).forEach(i -> NativeLibraries.loadFrom(folder)));
    try {
      do {
        assertThat(NativeLibraries.jvmOptions())
            .isNotEmpty()
            .noneMatch(option -> option.contains(folder.toString()));
      } while (!loads.isDone());
    } finally {
      loads.join();
    }
  }

  @Test
  void saysWhyNoFolderServes() {
    Path missing = dir.resolve("missing");
    assertThatThrownBy(() -> NativeLibraries.createFolder(List.of(missing)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("native LMDB library")
        .hasMessageContaining(missing.toString());
  }

  @Test
  void removesOnlyOldFoldersOfOthers() throws IOException {
    Path old = Files.createDirectory(dir.resolve(NativeLibraries.PREFIX + "1"));
    Files.writeString(old.resolve("library"), "text");
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));
    Path loading = Files.createDirectory(dir.resolve(NativeLibraries.PREFIX + "2"));
    NativeLibraries.createFolder(List.of(dir));
    assertThat(old).doesNotExist();
    assertThat(loading).exists();
  }

  @Test
  void removesOnlyTheFoldersOfEarlierLoads() throws Exception {
    Path temporary = Files.createDirectory(dir.resolve("tmp"));
    Path left = Files.createTempDirectory(temporary, NativeLibraries.PREFIX);
    Path similar = Files.createDirectory(temporary.resolve(NativeLibraries.PREFIX + "image"));
    for (Path folder : List.of(left, similar)) {
      Files.setLastModifiedTime(folder, FileTime.from(Instant.EPOCH));
    }
    assertThat(openStore(temporary, Files.createDirectory(dir.resolve("store")))).contains("done");
    assertThat(left).doesNotExist();
    assertThat(similar).exists();
  }
}
