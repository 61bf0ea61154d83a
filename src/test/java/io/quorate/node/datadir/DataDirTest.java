package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.FormatVersions;
import io.quorate.net.peer.LogCapture;
import io.quorate.node.datadir.MemberIdentity.InitialMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirTest {
  private static final MemberIdentity A = new MemberIdentity(-1, 2, "a");

  @TempDir Path temp;
  private Path dir;

  @BeforeEach
  void chooseDir() {
    dir = temp.resolve("a b,c").resolve("d");
  }

  private static void initialize(Path dir, MemberIdentity identity) throws Exception {
    initialize(dir, new DataDir.Owner(identity, List.of()));
  }

  private static void initialize(Path dir, DataDir.Owner owner) throws Exception {
    try (DataDir dataDir = DataDir.open(dir)) {
      dataDir.initialize(owner);
    }
  }

  @Test
  void makesTheDirectoryForTheOwnerAlone() throws Exception {
    try (DataDir dataDir = DataDir.open(dir)) {
      for (Path made : new Path[] {dir, dataDir.journal(Optional.empty()), dataDir.store()}) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made)))
            .isEqualTo("rwx------");
      }
      assertThat(dir.resolve("member/journal")).isDirectory();
    }
  }

  @Test
  void keepsTheMemberIdentity() throws Exception {
    assertThat(DataDirLayout.isInitialized(dir)).isFalse();
    initialize(dir, A);
    assertThat(DataDirLayout.isInitialized(dir)).isTrue();
    try (DataDir dataDir = DataDir.open(dir)) {
      assertThat(dataDir.owner()).contains(new DataDir.Owner(A, List.of()));
    }
  }

  @Test
  void keepsTheInitialMembers() throws Exception {
    // The largest id comes last: unsigned order, not signed.
    DataDir.Owner owner =
        new DataDir.Owner(
            A,
            List.of(
                new InitialMember(2, "a", List.of("http://a:1", "http://a:2")),
                new InitialMember(0x123456789abcdefL, " b =c", List.of("http://b:1")),
                new InitialMember(-3, "", List.of("http://[::1]:1"))));
    initialize(dir, owner);
    try (DataDir dataDir = DataDir.open(dir)) {
      assertThat(dataDir.owner()).contains(owner);
    }
  }

  @Test
  void namesOfSeveralLinesBecomeOne() throws Exception {
    InitialMember initial = new InitialMember(2, "a\nformat=9\r", List.of("http://a:1"));
    initialize(dir, new DataDir.Owner(new MemberIdentity(1, 2, initial.name()), List.of(initial)));
    try (DataDir dataDir = DataDir.open(dir)) {
      DataDir.Owner owner = dataDir.owner().orElseThrow();
      assertThat(owner.identity().name()).isEqualTo("a format=9 ");
      assertThat(owner.initialMembers())
          .extracting(InitialMember::name)
          .containsExactly("a format=9 ");
    }
  }

  @Test
  void refusesToWriteAnIdentityTooLargeToRead() {
    InitialMember initial = new InitialMember(2, "a".repeat(64 * 1024), List.of("http://a:1"));
    assertThatThrownBy(() -> initialize(dir, new DataDir.Owner(A, List.of(initial))))
        .hasMessageContaining("identity of more than 65536 bytes");
    assertThat(DataDirLayout.isInitialized(dir)).isFalse();
  }

  @Test
  void takesAnEmptyDirectoryAndTheRootOfAVolume() throws Exception {
    Files.createDirectories(dir.resolve("lost+found"));
    initialize(dir, A);
    assertThat(DataDirLayout.isInitialized(dir)).isTrue();
  }

  @Test
  void acceptsADirectoryWhoseIdentityWasNeverWritten() throws Exception {
    DataDir.open(dir).close();
    Files.writeString(dir.resolve("member/identity.part"), "form");
    initialize(dir, A);
    assertThat(DataDirLayout.isInitialized(dir)).isTrue();
  }

  /** Bitnami's image empties a data directory without {@code member/snap}. */
  @Test
  void looksLikeTheDataOfEtcdToScripts() throws Exception {
    Path snap = dir.resolve("member/snap");
    DataDir.open(dir).close();
    assertThat(snap).doesNotExist();
    initialize(dir, A);
    assertThat(snap).isEmptyDirectory();
    Files.delete(snap);
    try (DataDir ofOlderVersion = DataDir.open(dir)) {
      assertThat(snap).isEmptyDirectory();
      ofOlderVersion.setAside();
      assertThat(snap).doesNotExist();
    }
    DataDir.open(dir).close();
    initialize(dir, A);
    assertThat(snap).isEmptyDirectory();
  }

  @Test
  void anUnusedMemberDoesNotReplaceWhatWasSetAside() throws Exception {
    initialize(dir, A);
    try (DataDir data = DataDir.open(dir)) {
      Files.writeString(data.store().resolve("data"), "precious");
      data.setAside();
    }
    initialize(dir, A);
    try (DataDir data = DataDir.open(dir)) {
      data.setAsideUnused();
      assertThat(data.owner()).isEmpty();
    }
    assertThat(dir.resolve("member/damaged/store/data")).hasContent("precious");
  }

  @Test
  void finishesSettingAsideAfterACrash() throws Exception {
    initialize(dir, A);
    try (DataDir data = DataDir.open(dir)) {
      Files.writeString(data.store().resolve("data"), "precious");
      Files.writeString(data.journal(Optional.empty()).resolve("log"), "entries");
      data.setAside();
    }
    for (String name : List.of("store", "journal")) {
      Files.move(dir.resolve("member/damaged/" + name), dir.resolve("member/" + name));
    }
    try (DataDir data = DataDir.open(dir)) {
      assertThat(data.owner()).isEmpty();
    }
    assertThat(dir.resolve("member/damaged/store/data")).hasContent("precious");
    assertThat(dir.resolve("member/damaged/journal/log")).hasContent("entries");
  }

  @Test
  void refusesASecondLockAndNamesTheHolder() throws Exception {
    try (DataDir first = DataDir.open(dir)) {
      assertThatThrownBy(() -> DataDir.open(dir))
          .hasMessage(
              "data directory "
                  + first.root()
                  + " is in use by process "
                  + ProcessHandle.current().pid());
    }
    DataDir.open(dir).close();
  }

  @Test
  void refusesTheDirectoryOfEtcdUntouched() throws Exception {
    Files.createDirectories(dir.resolve("member/snap"));
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageStartingWith(
            "data directory " + dir + " belongs to etcd: it contains member/snap")
        .hasMessageEndingWith("convert it with \"quorate utl import\"");
    assertThat(dir.resolve("member/lock")).doesNotExist();
  }

  @Test
  void refusesAnyOtherDirectoryUntouched() throws Exception {
    Files.createDirectories(dir);
    Files.writeString(dir.resolve("letter.txt"), "dear");
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessage(
            "data directory "
                + dir
                + " is not empty and does not belong to Quorate: it contains letter.txt");
    assertThat(dir.resolve("member")).doesNotExist();
  }

  @Test
  void refusesAMemberDirectoryThatIsNotOurs() throws Exception {
    Files.createDirectories(dir.resolve("member/journal"));
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessage(
            "data directory " + dir + " does not belong to Quorate: it contains member/journal");
  }

  @Test
  void refusesANewerFormat() throws Exception {
    initialize(dir, A);
    Path file = dir.resolve("member/identity");
    String first = Files.readString(file);
    Files.writeString(file, first.replace("format=1", "format=99"));
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageEndingWith(
            "has format 99, but this version only knows formats up to "
                + FormatVersions.DATA_DIR_LATEST);
    Files.writeString(file, first.replace("format=1", "format=99\nreader=0.9.0"));
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageEndingWith("; Quorate 0.9.0 reads it");
  }

  @Test
  void keepsAFormatThatWasRaised() throws Exception {
    initialize(dir, A);
    Path file = dir.resolve("member/identity");
    assertThat(file).content().startsWith("format=1\ncluster-id=");
    try (DataDir dataDir = DataDir.open(dir)) {
      dataDir.raiseFormat(2);
      assertThat(file).content().startsWith("format=2\nreader=0.1.0\ncluster-id=");
      dataDir.raiseFormat(1);
      dataDir.initialize(new DataDir.Owner(A, List.of()));
      assertThat(file).content().startsWith("format=2\n");
      assertThat(dataDir.owner()).contains(new DataDir.Owner(A, List.of()));
    }
  }

  @Test
  void refusesADamagedIdentity() throws Exception {
    initialize(dir, A);
    Files.writeString(dir.resolve("member/identity"), "format=1\nmember-id=x\n");
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageContaining("is damaged");
  }

  @Test
  void refusesADamagedInitialMember() throws Exception {
    initialize(dir, A);
    Path file = dir.resolve("member/identity");
    String whole = Files.readString(file);
    Files.writeString(file, whole + "founder.2=http://a:1\n");
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageEndingWith("no name of an initial member");
    Files.writeString(file, whole + "founder.x=http://a:1 a\n");
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageEndingWith("no id");
  }

  @Test
  void refusesAPathThatCannotBeADirectory() throws Exception {
    Files.createDirectories(temp);
    Path file = Files.writeString(temp.resolve("file"), "");
    assertThatThrownBy(() -> DataDir.open(file))
        .hasMessage("cannot write to data directory " + file + ": not a directory");
    assertThatThrownBy(() -> DataDir.open(file.resolve("below")))
        .isInstanceOf(DataDirException.class)
        .hasMessageContaining("cannot write to data directory");
  }

  @Test
  void warnsIfEtcdHasRunInTheDirectory() throws Exception {
    initialize(dir, A);
    Files.createDirectory(dir.resolve("member/wal"));
    try (LogCapture log = LogCapture.of(DataDir.class.getName())) {
      DataDir.open(dir).close();
      assertThat(log.lines()).anyMatch(line -> line.startsWith("etcd has run in this directory"));
    }
  }
}
