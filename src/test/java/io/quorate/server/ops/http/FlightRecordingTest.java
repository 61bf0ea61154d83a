package io.quorate.server.ops.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a recording shows to a client that has not logged in. */
class FlightRecordingTest {
  private static byte[] record() {
    return new FlightRecording().record(Duration.ofMillis(1)).toCompletableFuture().join();
  }

  @Test
  void holdsNoEnvironmentPropertiesOrProcesses(@TempDir Path dir) throws IOException {
    byte[] file = record();

    assertThat(RecordingFile.readAllEvents(Files.write(dir.resolve("a.jfr"), file)))
        .extracting(event -> event.getEventType().getName())
        .isNotEmpty()
        .noneMatch(name -> name.matches(".*(Environment|Property|SystemProcess|JVMInformation).*"));
    assertThat(new String(file, StandardCharsets.ISO_8859_1).contains(System.getenv("PATH")))
        .isFalse();
  }

  @Test
  void recordsAfterACleanerHasRemovedItsTemporaryDirectory() throws IOException {
    record();
    FileTrees.delete(Path.of(System.getProperty("jdk.jfr.repository")));
    assertThat(record()).isNotEmpty();
    assertThat(Path.of(System.getProperty("jdk.jfr.repository"))).isEmptyDirectory();
  }

  @Test
  void isRefusedBesideARecordingWhoseEventsItWouldContain() {
    try (Recording other = new Recording()) {
      other.start();
      assertThatThrownBy(FlightRecordingTest::record)
          .hasMessageContaining("another flight recording");
    }
  }
}
