package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores by time, from parts whose revisions a wrong clock has dated. */
class MomentSearchTest {
  private static final long FAR_FUTURE = 9_000_000_000L;

  @TempDir Path folder;

  /**
   * The revision at second {@code wanted}. Revision 2 has the first time, and a part at second 200.
   */
  private long revisionAt(long wanted, long... times) throws IOException {
    BackupFiles files = new BackupFiles(new FolderTarget(folder), Optional.empty());
    List<BackupPart> parts = new ArrayList<>(List.of(BackupPart.base(1, 1, Instant.EPOCH)));
    for (long time : times) {
      long revision = parts.size() + 1;
      BackupPart part =
          parts.get(parts.size() - 1).next(revision, Instant.ofEpochSecond(100 * revision));
      List<TimeMark> marks = List.of(new TimeMark(revision, time));
      files.write(
          part,
          new PartHead(Fingerprint.EMPTY, Fingerprint.EMPTY, -1, AuthState.INITIAL, marks, 0),
          out -> {});
      parts.add(part);
    }
    return new MomentSearch(files, Chain.of(parts).getFirst(), Instant.ofEpochSecond(wanted))
        .revision();
  }

  @Test
  void passesATimeInTheFuture() throws IOException {
    assertThat(revisionAt(360, 150, FAR_FUTURE, 350, 450)).isEqualTo(4);
  }

  @Test
  void refusesDirectlyBeforeAnUnknownTime() {
    assertThatThrownBy(() -> revisionAt(260, 150, FAR_FUTURE, 350))
        .hasMessageEndingWith("some revisions have no time; give a revision from 2 to 3 instead");
  }

  @Test
  void refusesWhereTheTimesContradictEachOther() {
    assertThatThrownBy(() -> revisionAt(360, 150, 900, 350)).hasMessageContaining("set back");
  }
}
