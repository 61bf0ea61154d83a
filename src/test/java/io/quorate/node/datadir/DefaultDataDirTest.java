package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultDataDirTest {
  @TempDir Path dir;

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
      boolean asEtcd, String existing, String chosen, boolean warns) throws IOException {
    for (String path : existing.split(" ")) {
      Files.createDirectories(dir.resolve(path));
    }
    assertThat(called(asEtcd).path()).isEqualTo(dir.resolve(chosen));
    assertThat(called(asEtcd).ignoresData()).isEqualTo(warns);
    assertThat(called(asEtcd).hasStaleLink()).isFalse();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theLinkOfARestoreLeadsOnlyToDataOfQuorate() throws IOException {
    Path member = Files.createDirectories(dir.resolve("n.etcd/member"));
    Path identity = Files.createFile(member.resolve("identity"));
    called(true).linkOtherName();
    called(true).linkOtherName();
    assertThat(dir.resolve("n.quorate/member/identity")).exists();
    assertThat(called(false).path()).isEqualTo(member.getParent());
    assertThat(called(false).hasStaleLink()).isFalse();
    Files.delete(identity);
    assertThat(called(false).hasStaleLink()).isTrue();
    assertThat(called(true).hasStaleLink()).isFalse();
  }
}
