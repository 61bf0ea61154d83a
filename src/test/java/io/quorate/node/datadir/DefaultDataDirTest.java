package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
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

  private void restore() throws Exception {
    restore(EtcdFiles.unpack(Files.createTempDirectory(elsewhere, ""), "3.7.db"));
  }

  private void restore(Path snapshot) throws DataDirException {
    var source = new AnySnapshot(snapshot, false);
    var cluster = new SnapshotRestore.ClusterFlags("n", "n=http://h:1", "t", "http://h:1");
    called(true)
        .restore(
            into ->
                SnapshotRestore.restore(
                    new SnapshotRestore.Request(source, into, cluster, 0), (bytes, total) -> {}),
            Assertions::fail);
  }

  private static void start(Path root) throws Exception {
    try (DataDir opened = DataDir.open(root)) {
      assertThat(opened.owner()).isPresent();
      opened.checkRestore();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n.quorate", "n.etcd", "n.quorate/member", "n.etcd/member"})
  @DisabledOnOs(OS.WINDOWS)
  void aScriptMovesEitherDirectoryAgainAndAgain(String moved) throws Exception {
    for (int run = 0; run < 2; run++) {
      restore();
      Path home = elsewhere.resolve("run" + run);
      Files.createDirectories(home.resolve(moved).getParent());
      Files.move(dir.resolve(moved), home.resolve(moved));
      var there = new DefaultDataDir(home.resolve("n.quorate"), home.resolve("n.etcd"), true);
      assertThat(there.isLeftOver()).isFalse();
      start(there.path());
      assertThat(Files.getAttribute(there.path().resolve("member/snap/db"), "unix:nlink"))
          .isEqualTo(2);
      assertThat(DataDir.list(dir)).isSubsetOf("n.etcd", "n.quorate");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisabledOnOs(OS.WINDOWS)
  void aStartInPlaceLeavesOneDirectoryWithTwoNames(boolean asEtcd) throws Exception {
    restore();
    assertThatThrownBy(this::restore).hasMessageContaining("not empty");
    Path served = called(asEtcd).path();
    assertThat(served).hasFileName(asEtcd ? "n.etcd" : "n.quorate");
    assertThat(called(asEtcd).isLeftOver() || called(asEtcd).ignoresData()).isFalse();
    start(served);
    assertThat(Files.isSameFile(dir.resolve("n.etcd"), dir.resolve("n.quorate"))).isTrue();
    assertThat(called(!asEtcd).path()).isEqualTo(served);
    assertThatThrownBy(this::restore).hasMessageContaining("not empty");
    Files.move(served, elsewhere.resolve("old"));
    restore();
    assertThat(dir).isDirectoryNotContaining(Files::isSymbolicLink);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void whatIsLeftOverSurvivesAFailedRestoreAndIsKeptOnceUsed() throws Exception {
    restore();
    Files.move(dir.resolve("n.etcd"), elsewhere.resolve("live"));
    assertThatThrownBy(() -> restore(dir.resolve("missing"))).isInstanceOf(DataDirException.class);
    assertThat(called(true).path()).doesNotExist();
    assertThat(called(false).isLeftOver()).isTrue();
    start(dir.resolve("n.quorate"));
    assertThat(called(false).isLeftOver()).isFalse();
    assertThatThrownBy(this::restore).hasMessageContaining("not empty");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aScriptForEtcdMayRemoveTheOtherName() throws Exception {
    restore();
    FileTrees.delete(dir.resolve("n.quorate"));
    assertThat(called(true).path()).hasFileName("n.etcd");
    assertThat(called(true).isLeftOver()).isFalse();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aPreparedDirectoryKeepsTheData() throws Exception {
    Path volume = Files.createDirectory(dir.resolve("n.quorate"));
    restore();
    assertThat(called(true).path()).isEqualTo(volume);
    Path link = Files.move(dir.resolve("n.etcd"), elsewhere.resolve("data"));
    assertThatThrownBy(() -> start(link))
        .hasMessageContaining("links to n.quorate, which does not");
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
