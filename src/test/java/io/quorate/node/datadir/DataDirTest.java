package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.ClusterFormat;
import io.quorate.net.peer.LogCapture;
import io.quorate.node.datadir.MemberIdentity.InitialMember;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.FileTrees;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.QuarantinedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Start scripts delete a data directory without these paths. */
  @Test
  void looksLikeTheDataOfEtcdToScripts() throws Exception {
    DataDir.open(dir).close();
    assertThat(DataDir.list(dir.resolve("member"))).containsExactly("lock");
    initialize(dir, A);
    assertThat(dir.resolve("member/wal")).isDirectoryContaining("glob:**.wal");
    Path db = dir.resolve("member/snap/db");
    try (DataDir data = DataDir.open(dir);
        LmdbDisk disk = new LmdbDisk(data.store())) {
      disk.store().observeFile(data::linkStore);
      assertThat(db).as("the link to a store without state").doesNotExist();
      InitialStore.bootstrap(disk.store(), List.of());
      disk.defragment();
      assertThat(Files.isSameFile(db, LmdbStore.file(data.store()))).isTrue();
      assertThat(Files.isSymbolicLink(db)).isFalse();
      data.setAside();
      assertThat(DataDir.list(dir.resolve("member"))).containsExactly("damaged", "lock");
    }
  }

  private Path initializeWithStore() throws Exception {
    initialize(dir, A);
    try (DataDir data = DataDir.open(dir);
        LmdbDisk disk = new LmdbDisk(data.store())) {
      InitialStore.bootstrap(disk.store(), List.of());
      disk.store().observeFile(data::linkStore);
    }
    return dir.resolve("member/snap/db");
  }

  @Test
  void linkFollowsAStoreThatAToolHasReplaced() throws Exception {
    Path db = initializeWithStore();
    try (DataDir data = DataDir.open(dir);
        LmdbDisk disk = new LmdbDisk(data.store())) {
      disk.defragment();
    }
    assertThat(Files.isSameFile(db, dir.resolve("member/store/gen-2/data.mdb"))).isTrue();
  }

  @Test
  void duplicateOfTheStoreBecomesALinkAgain() throws Exception {
    Path db = initializeWithStore();
    Path store = LmdbStore.file(dir.resolve("member/store"));
    Files.delete(db);
    Files.copy(store, db);
    DataDir.open(dir).close();
    assertThat(Files.isSameFile(db, store)).isTrue();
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

  @ParameterizedTest
  @ValueSource(strings = {"member/snap/db", "member/wal/0-0.wal"})
  void refusesTheDirectoryOfEtcdUntouched(String file) throws Exception {
    Files.createDirectories(dir.resolve(file).resolveSibling(""));
    Files.writeString(dir.resolve(file), "of etcd");
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageStartingWith("data directory " + dir + " belongs to etcd: it contains " + file)
        .hasMessageEndingWith("convert it with \"quorate utl import\"");
    assertThat(dir.resolve("member/lock")).doesNotExist();
  }

  @Test
  void warnsOfOtherFilesInANewDirectory() throws Exception {
    Files.createDirectories(dir.resolve("member/wal"));
    Files.createDirectories(dir.resolve("member/snap"));
    Files.writeString(dir.resolve("new_member_envs"), "dear");
    try (LogCapture log = LogCapture.of(DataDir.class.getName())) {
      initialize(dir, A);
      assertThat(log.lines()).anyMatch(line -> line.startsWith("found invalid file"));
    }
    assertThat(dir.resolve("new_member_envs")).hasContent("dear");
  }

  @Test
  void refusesDataWithoutAnIdentity() throws Exception {
    Files.createDirectories(dir.resolve("member/journal"));
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageStartingWith(
            "data directory " + dir + " has member/journal, but no member/identity; move");
  }

  @Test
  void refusesANewerFormat() throws Exception {
    initialize(dir, A);
    Path file = dir.resolve("member/identity");
    String first = Files.readString(file).replaceFirst("reader=.*\n", "");
    Files.writeString(file, first.replace("format=5", "format=99"));
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageEndingWith(
            "has format 99, but this version only knows formats up to "
                + ClusterFormat.LATEST.number());
    Files.writeString(file, first.replace("format=5", "format=99\nreader=0.9.0"));
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageEndingWith("; Quorate 0.9.0 reads it");
  }

  @Test
  void keepsAFormatThatWasRaised() throws Exception {
    initialize(dir, A);
    Path file = dir.resolve("member/identity");
    String current = Files.readString(file);
    assertThat(current).startsWith("format=5\nreader=0.6.0\ncluster-id=");
    Files.writeString(file, current.replace("format=5\nreader=0.6.0", "format=1"));
    try (DataDir dataDir = DataDir.open(dir)) {
      assertThat(dataDir.raiseFormat(ClusterFormat.TIMES)).isEqualTo(ClusterFormat.TIMES);
      assertThat(dataDir.raiseFormat(ClusterFormat.USERS)).isEqualTo(ClusterFormat.TIMES);
      dataDir.initialize(new DataDir.Owner(A, List.of()));
      assertThat(file).content().startsWith("format=4\nreader=0.2.0\n");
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
        .hasMessageContaining("no name of an initial member; move");
    Files.writeString(file, whole + "founder.x=http://a:1 a\n");
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageContaining("no id; move");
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
  void keepsWhatEtcdHasStoredInTheDirectory() throws Exception {
    Path db = initializeWithStore();
    List<String> files = List.of("member/snap/db", "member/wal/0-0.wal");
    Files.delete(db);
    for (String file : files) {
      Files.writeString(dir.resolve(file), "of etcd");
    }
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageContaining("is not this member's file");
    assertThat(files).allSatisfy(file -> assertThat(dir.resolve(file)).hasContent("of etcd"));
  }

  @Test
  void neverWritesIntoAStoreThatWasMovedAway() throws Exception {
    Path moved = Files.move(initializeWithStore(), dir.resolve("db.bak"));
    DataDir.open(dir).close();
    Path store = LmdbStore.file(dir.resolve("member/store"));
    assertThat(store).hasSameBinaryContentAs(moved);
    assertThat(Files.isSameFile(store, moved)).isFalse();
  }

  @Test
  void refusesAnOlderWalUntilTheOperatorAcceptsIt() throws Exception {
    initializeWithStore();
    Path stamp = dir.resolve("member/wal/stamp");
    String older = Files.readString(stamp);
    try (DataDir data = DataDir.open(dir)) {
      data.linkStore(Optional.of(LmdbStore.file(data.store())));
      Files.writeString(stamp, older);
    }
    assertThatThrownBy(() -> DataDir.open(dir))
        .hasMessageContaining("member/wal was removed or replaced")
        .hasMessageEndingWith("delete member/stamp");
    Files.delete(dir.resolve("member/stamp"));
    DataDir.open(dir).close();
  }

  @Test
  void opensAfterACrashBetweenTheTwoStamps() throws Exception {
    initializeWithStore();
    Path member = dir.resolve("member");
    String before = Files.readString(member.resolve("stamp"));
    WalStamp stamp = new WalStamp(member.resolve("stamp"), member.resolve("wal"));
    stamp.renew();
    Files.writeString(member.resolve("stamp"), before);
    assertThat(stamp.matches()).isTrue();
  }

  @Test
  void keepsAFileThatReplacedTheLinkWhileTheMemberRan() throws Exception {
    Path db = initializeWithStore();
    try (DataDir data = DataDir.open(dir)) {
      Files.delete(db);
      Files.writeString(db, "restored");
      data.linkStore(Optional.of(LmdbStore.file(data.store())));
    }
    assertThat(db).hasContent("restored");
  }

  @Test
  void continuesWithDbWhenTheStoreIsLost() throws Exception {
    Path db = initializeWithStore();
    for (String lost :
        List.of("store/gen-1/data.mdb", "store/gen-2/data.mdb", "store/gen-2", "store")) {
      assertThat(dir.resolve("member/" + lost)).exists();
      FileTrees.delete(dir.resolve("member/" + lost));
      try (DataDir data = DataDir.open(dir);
          LmdbDisk disk = new LmdbDisk(data.store())) {
        assertThat(disk.store().meta()).as("the state without %s", lost).isNotNull();
        assertThat(Files.isSameFile(db, LmdbStore.file(data.store()))).isTrue();
        disk.defragment();
      }
    }
  }

  @Test
  void neverWritesIntoAStoreFolderThatWasMovedAway() throws Exception {
    initializeWithStore();
    Path moved = LmdbStore.file(Files.move(dir.resolve("member/store"), temp.resolve("backup")));
    DataDir.open(dir).close();
    Path store = LmdbStore.file(dir.resolve("member/store"));
    assertThat(store).hasSameBinaryContentAs(moved);
    assertThat(Files.isSameFile(store, moved)).isFalse();
  }

  @Test
  void refusesASnapshotInPlaceOfALostStore() throws Exception {
    Path db = initializeWithStore();
    FileTrees.delete(dir.resolve("member/store"));
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(db));
    Files.write(db, digest, StandardOpenOption.APPEND);
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageContaining("a snapshot was copied");
    assertThat(dir.resolve("member/store")).doesNotExist();
  }

  @Test
  void aCopyOfAQuarantinedStoreDoesNotReplaceIt() throws Exception {
    Path db = initializeWithStore();
    Files.delete(db);
    Files.copy(LmdbStore.file(dir.resolve("member/store")), db);
    QuarantinedStore.keep(dir.resolve("member/store"));
    assertThatThrownBy(() -> DataDir.open(dir)).hasMessageEndingWith("move member/snap/db away");
  }

  @Test
  void setsAsideAFileThatAnOperatorHasPutInPlaceOfTheLink() throws Exception {
    Path db = initializeWithStore();
    try (DataDir data = DataDir.open(dir)) {
      Files.delete(db);
      Files.writeString(db, "precious");
      data.setAside();
    }
    assertThat(dir.resolve("member/damaged/db")).hasContent("precious");
    DataDir.open(dir).close();
  }

  @Test
  void namesWhatAnEarlierRepairHadSetAsideWhenItDeletesThat() throws Exception {
    Path wal = temp.resolve("wal");
    try (LogCapture log = LogCapture.of(DataDir.class.getName())) {
      for (int repairs = 0; repairs < 2; repairs++) {
        initialize(dir, A);
        try (DataDir data = DataDir.open(dir)) {
          data.journal(Optional.of(wal));
          data.setAside();
        }
      }
      String deleting = "deleting the data that an earlier repair set aside: ";
      assertThat(log.withValues())
          .containsExactly(
              deleting + dir.resolve("member/damaged"), deleting + wal.resolve("damaged"));
    }
  }
}
