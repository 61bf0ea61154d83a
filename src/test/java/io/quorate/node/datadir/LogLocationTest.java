package io.quorate.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogLocationTest {
  @TempDir Path dir;
  private LogLocation location;

  @BeforeEach
  void create() throws Exception {
    location = new LogLocation(Files.createDirectories(dir.resolve("member")).resolve("journal"));
  }

  private Path open(String walDir) throws Exception {
    return location.open(walDir.isEmpty() ? Optional.empty() : Optional.of(dir.resolve(walDir)));
  }

  @Test
  void laterStartsFindTheLogWithoutTheFlag() throws Exception {
    Files.writeString(open("wal").resolve("1.log"), "x");
    assertThat(dir.resolve("wal/journal/1.log")).exists();
    assertThat(open("").resolve("1.log")).exists();
    assertThat(open("wal").resolve("1.log")).exists();
  }

  @Test
  void aCopyOfTheDataDirectoryRefusesTheLogOnceItsOriginalHasStarted() throws Exception {
    location.claim(Optional.of(dir.resolve("wal")));
    Path copied = Files.createDirectory(dir.resolve("copy"));
    Files.copy(dir.resolve("member/journal"), copied.resolve("journal"), LinkOption.NOFOLLOW_LINKS);
    Files.copy(dir.resolve("member/log-stamp"), copied.resolve("log-stamp"));
    LogLocation copy = new LogLocation(copied.resolve("journal"));
    assertThat(copy.open(Optional.empty())).isDirectory();

    location.claim(Optional.empty());
    assertThatThrownBy(() -> copy.open(Optional.empty()))
        .hasMessageContaining("which another data directory has used since")
        .hasMessageEndingWith("delete member/log-stamp");
    Files.delete(copied.resolve("log-stamp"));
    copy.claim(Optional.empty());
    assertThatThrownBy(() -> open("")).hasMessageContaining("another data directory");
  }

  @Test
  void neverStartsWithoutTheLogThatThereWas() throws Exception {
    Files.writeString(open("wal").resolve("1.log"), "x");
    assertThat(open("other").resolve("1.log")).exists();
    Files.createSymbolicLink(dir.resolve("alias"), dir.resolve("wal"));
    assertThat(open("alias").resolve("1.log")).exists();
    Files.createDirectories(dir.resolve("other/journal/1.log"));
    assertThatThrownBy(() -> open("other"))
        .hasMessageStartingWith(
            "the log is in %s, but --wal-dir has another in %s",
            dir.resolve("wal/journal"), dir.resolve("other/journal"));
    Files.move(dir.resolve("wal"), dir.resolve("lost"));
    assertThatThrownBy(() -> open("")).hasMessageContaining("is a dangling link");
    assertThatThrownBy(() -> open("wal")).hasMessageContaining("is a dangling link");
  }

  @Test
  void logInTheDataDirectoryStaysThere() throws Exception {
    Files.writeString(open("").resolve("1.log"), "x");
    assertThat(open("wal").resolve("1.log")).exists();
    assertThat(dir.resolve("wal")).doesNotExist();
  }

  @Test
  void refusesTheLogOfAnotherMember() throws Exception {
    Files.createDirectories(dir.resolve("wal/journal/1.log"));
    assertThatThrownBy(() -> open("wal")).hasMessageContaining("holds the log of another member");
  }

  @Test
  void keepsALogThatWasMovedJustBeforeACrash() throws Exception {
    Files.writeString(open("wal").resolve("1.log"), "x");
    Files.move(dir.resolve("wal/journal"), dir.resolve("wal/damaged"));
    Path aside = Files.createDirectories(dir.resolve("damaged")).resolve("journal");
    location.setAside(aside);
    assertThat(aside.resolve("1.log")).hasContent("x");
    assertThat(DataDir.list(open("wal"))).isEmpty();
  }

  @Test
  void setsTheLogAsideOnItsOwnDisk() throws Exception {
    for (String log : new String[] {"1.log", "2.log"}) {
      Files.writeString(open("wal").resolve(log), "x");
      Path aside = Files.createDirectories(dir.resolve("damaged")).resolve("journal");
      Files.deleteIfExists(aside);
      location.setAside(aside);
      assertThat(aside.resolve(log)).exists();
      assertThat(DataDir.list(dir.resolve("wal/damaged"))).containsExactly(log);
      assertThat(DataDir.list(open("wal"))).isEmpty();
    }
  }
}
