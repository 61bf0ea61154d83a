package io.quorate.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTruncationTest {
  @TempDir Path dir;

  @Test
  void syncsTheCopyBeforeItCutsTheSegment() throws IOException {
    Path segment = Files.writeString(Segment.pathOf(dir, 1), "kept, lost");
    Path aside = dir.resolve("aside");
    try (Recording syncs = new Recording()) {
      syncs.enable("jdk.FileForce").withThreshold(Duration.ZERO);
      syncs.start();
      new LogTruncation(segment, 4).execute(aside);
      syncs.dump(dir.resolve("syncs.jfr"));
    }
    assertThat(RecordingFile.readAllEvents(dir.resolve("syncs.jfr")))
        .extracting(event -> event.getString("path"))
        .containsSubsequence(Segment.pathOf(aside, 1).toString(), segment.toString());
  }
}
