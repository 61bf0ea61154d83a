package io.quorate.server.ops.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.peer.LogCapture;
import io.quorate.server.config.LogRotation;
import io.quorate.server.ops.log.RotatedFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {
  private static final int LINE_BYTES = 1024;

  @TempDir Path dir;

  /** A file whose clock stands still. */
  private static AuditFile open(Path path, long bytesMax) throws IOException {
    LogRotation rotation = new LogRotation(bytesMax, Duration.ZERO, 0, false, true);
    Clock clock = Clock.fixed(Instant.parse("2026-01-02T03:04:05Z"), ZoneOffset.UTC);
    AuditFile file =
        new AuditFile(path, bytesMax, new RotatedFiles(path, rotation, clock, Runnable::run));
    file.prepare();
    return file;
  }

  private static String text(int number) {
    return String.format("%-" + (LINE_BYTES - 1) + "d", number);
  }

  private static byte[] line(int number) {
    return (text(number) + "\n").getBytes(UTF_8);
  }

  private static List<AuditFile.Line> call(int number) {
    return List.of(AuditFile.Line.of(line(number)));
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void marksWhatAFullQueueDropsWhereItIsMissing() throws IOException {
    Path path = dir.resolve("a.log");
    AuditFile file = open(path, Long.MAX_VALUE);
    int room = AuditFile.QUEUE_BYTES_MAX / LINE_BYTES + 1;
    // No call is too large for a queue that has any room.
    file.add(Collections.nCopies(room, AuditFile.Line.of(line(0))));
    file.add(call(1));
    file.add(call(1));
    file.flush(false);
    file.add(call(2));
    file.flush(false);

    List<String> lines = Files.readAllLines(path);
    assertThat(lines).hasSize(room + 2).endsWith(text(2));
    assertThat(lines.get(room)).matches("\\{\"ts\":\"[-0-9T:]{19}\\.\\d{6}Z\",\"dropped\":2}");
    assertThat(file.dropped().sum()).isEqualTo(2);
    assertThat(file.written().sum()).isEqualTo(room + 1);
  }

  @Test
  void refusalsLeaveRoomForOtherLines() throws IOException {
    Path path = dir.resolve("a.log");
    AuditFile file = open(path, Long.MAX_VALUE);
    int lines = AuditFile.QUEUE_BYTES_MAX / LINE_BYTES;
    byte[] refusal = line(0);
    IntStream.range(0, lines).forEach(i -> file.addRefusal(refusal));
    file.add(call(1));
    file.flush(false);

    List<String> written = Files.readAllLines(path);
    assertThat(written.get(lines / 2)).isEqualTo(text(1));
    assertThat(written.get(lines / 2 + 1)).endsWith("\"dropped\":" + lines / 2 + "}");
  }

  @Test
  void dropsWhileItCannotWriteAndThenSaysSo() throws IOException {
    Path folder = Files.createDirectory(dir.resolve("logs"));
    Path path = folder.resolve("a.log");
    AuditFile file = open(path, Long.MAX_VALUE);
    Files.move(folder, dir.resolve("gone"));
    for (int i = 0; i < 3; i++) {
      file.add(call(i));
      file.flush(false);
    }
    assertThat(file.dropped().sum()).isEqualTo(3);

    Files.createDirectory(folder);
    file.add(call(3));
    file.flush(false);
    List<String> lines = Files.readAllLines(path);
    assertThat(lines).hasSize(2).endsWith(text(3));
    assertThat(lines.get(0)).endsWith("\"dropped\":3}");
    assertThat(permissions(path)).isEqualTo("rw-------");
  }

  @Test
  void rotatesWithoutLosingALineOrShowingItToOthers() throws IOException {
    int bytesMax = 300 * LINE_BYTES;
    AuditFile file = open(dir.resolve("a.log"), bytesMax);
    IntStream.range(0, 1000).forEach(i -> file.add(call(i)));
    file.flush(true);

    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(dir)) {
      for (Path each : files.sorted().toList()) {
        assertThat(permissions(each)).as("%s", each).isEqualTo("rw-------");
        try (InputStream in = Files.newInputStream(each)) {
          byte[] all = (each.endsWith("a.log") ? in : new GZIPInputStream(in)).readAllBytes();
          assertThat(all.length).isLessThanOrEqualTo(bytesMax);
          lines.addAll(new String(all, UTF_8).lines().toList());
        }
      }
    }
    assertThat(lines.stream().map(line -> Integer.valueOf(line.strip())))
        .isEqualTo(IntStream.range(0, 1000).boxed().toList());
  }

  @Test
  void continuesAFileAfterATornLineAndRestrictsIt() throws IOException {
    Path path = Files.writeString(dir.resolve("a.log"), "{\"ts");
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
    open(path, Long.MAX_VALUE);
    AuditFile file = open(path, Long.MAX_VALUE);
    file.add(call(1));
    file.flush(false);
    assertThat(Files.readAllLines(path)).containsExactly("{\"ts", text(1));
    assertThat(permissions(path)).isEqualTo("rw-------");
  }

  @Test
  void refusesALink() throws IOException {
    Path link = Files.createSymbolicLink(dir.resolve("link"), Files.createFile(dir.resolve("a")));
    assertThatThrownBy(() -> open(link, Long.MAX_VALUE)).hasMessage("not a regular file");
  }

  @Test
  void rotationNamesTheFileThatItDeletes() throws IOException {
    Path oldest = Files.createFile(dir.resolve("audit-2026-01-01T00-00-00.000.log"));
    Clock clock = Clock.fixed(Instant.parse("2026-01-02T03:04:05Z"), ZoneOffset.UTC);
    LogRotation keepsOne = new LogRotation(LINE_BYTES, Duration.ZERO, 1, false, false);
    try (LogCapture log = LogCapture.of(RotatedFiles.class.getName())) {
      new RotatedFiles(Files.createFile(dir.resolve("audit.log")), keepsOne, clock, Runnable::run)
          .rotate();
      assertThat(log.withValues()).containsExactly("deleted an old log file: " + oldest);
    }
  }
}
