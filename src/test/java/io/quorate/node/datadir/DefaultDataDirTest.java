package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultDataDirTest {
  @TempDir Path dir;
  @TempDir Path elsewhere;

  private DefaultDataDir called(boolean asEtcd) {
    return new DefaultDataDir(dir.resolve("n.quorate"), dir.resolve("n.etcd"), asEtcd);
  }

  @ParameterizedTest
  @CsvSource({
    "true, '', n.etcd, false",
    "true, n.etcd/member, n.etcd, false",
    "true, n.quorate, n.quorate, false",
    "true, n.quorate n.etcd/member, n.etcd, false",
    "true, n.quorate/member n.etcd/member, n.quorate, true",
    "false, '', n.quorate, false",
    "false, n.etcd/member, n.quorate, true"
  })
  void dependsOnTheProgramAndOnWhatExists(
      boolean asEtcd, String existing, String chosen, boolean isRefused) throws IOException {
    for (String path : existing.split(" ")) {
      Files.createDirectories(dir.resolve(path));
    }
    assertThat(called(asEtcd).path()).isEqualTo(dir.resolve(chosen));
    assertThat(called(asEtcd).ignoresData()).isEqualTo(isRefused);
    assertThat(called(asEtcd).hasStaleLink()).isFalse();
  }

  @Test
  void aRestoreCreatesOnlyTheDirectoryOfItsProgram() throws IOException {
    assertThat(called(false).toRestore()).hasFileName("n.quorate");
    Files.createDirectory(dir.resolve("n.quorate"));
    assertThat(called(true).toRestore()).hasFileName("n.etcd");
  }

  /** Creates the two directories of a restore by 0.6.0, whose marks depend on their inodes. */
  private void restoreTwins() throws Exception {
    var source = new AnySnapshot(EtcdFiles.unpack(elsewhere, "3.7.db"), false);
    var cluster = new SnapshotRestore.ClusterFlags("n", "n=http://h:1", "t", "http://h:1");
    for (String name : List.of("n.etcd", "n.quorate")) {
      Path twin = dir.resolve(name);
      SnapshotRestore.restore(new SnapshotRestore.Request(source, twin, cluster, 0), (_, _) -> {});
      Object parent = Files.getAttribute(dir, "unix:ino");
      Object member = Files.getAttribute(twin.resolve("member"), "unix:ino");
      Files.writeString(twin.resolve("member/twin"), parent + " " + member + " " + name + "\n");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisabledOnOs(OS.WINDOWS)
  void theTwinThatWasServedFirstStaysTheDefault(boolean asEtcd) throws Exception {
    restoreTwins();
    Path served = called(asEtcd).path();
    assertThat(served).hasFileName(asEtcd ? "n.etcd" : "n.quorate");
    try (DataDir opened = DataDir.open(served)) {
      opened.checkRestore();
    }
    for (DefaultDataDir later : List.of(called(true), called(false))) {
      assertThat(later.path()).isEqualTo(served);
      assertThat(later.isLeftOver() || later.ignoresData()).isFalse();
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theTwinOfADirectoryThatWasMovedIsNotServed() throws Exception {
    restoreTwins();
    Files.move(dir.resolve("n.etcd"), elsewhere.resolve("live"));
    assertThat(called(true).path()).doesNotExist();
    assertThat(called(false).isLeftOver()).isTrue();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aScriptForEtcdMayRemoveTheOtherTwin() throws Exception {
    restoreTwins();
    FileTrees.delete(dir.resolve("n.quorate"));
    assertThat(called(true).path()).hasFileName("n.etcd");
    assertThat(called(true).isLeftOver()).isFalse();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theLinkOfARestoreLeadsOnlyToDataOfQuorate() throws IOException {
    Path member = Files.createDirectories(dir.resolve("n.etcd/member"));
    Path identity = Files.createFile(member.resolve("identity"));
    Files.createSymbolicLink(dir.resolve("n.quorate"), Path.of("n.etcd"));
    assertThat(dir.resolve("n.quorate/member/identity")).exists();
    assertThat(called(false).path()).isEqualTo(member.getParent());
    assertThat(called(false).hasStaleLink()).isFalse();
    Files.delete(identity);
    assertThat(called(false).hasStaleLink()).isTrue();
    assertThat(called(true).hasStaleLink()).isFalse();
  }
}
