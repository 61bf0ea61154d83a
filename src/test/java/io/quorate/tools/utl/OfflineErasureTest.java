package io.quorate.tools.utl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.server.ReleasedData;
import io.quorate.server.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The defragmentation of a stopped member leaves a compacted secret in no file, or fails. */
@Tag("slow")
class OfflineErasureTest extends UtlFixture {
  private static final String SECRET = "k4Jq8ZpT2vXw";

  private static void forget(TestMember member, boolean waits) {
    try (Client client = member.client().open()) {
      for (String value : List.of(SECRET, SECRET, SECRET, "rotated")) {
        client.put("key", value).toCompletableFuture().join();
      }
      client.compact(5, waits).toCompletableFuture().join();
    }
  }

  private List<Path> filesWithSecret() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(dir)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  /** As a takeover does. */
  private Path leaveFilesOfEtcd() throws IOException {
    return Files.createDirectories(dir.resolve("member/etcd/wal"));
  }

  private String entries() {
    assertThat(run("dump", "log", dir.toString())).as(err.toString()).isZero();
    return out.toString().lines().filter(line -> line.startsWith("entry ")).collect(joining("\n"));
  }

  @Test
  void erasesNothingIfTheStoreWasNeverCompacted() throws Exception {
    try (TestMember member = TestMember.start(dir, "--data-dir=" + dir);
        Client client = member.client().open()) {
      client.put("key", SECRET).toCompletableFuture().join();
    }
    Path etcd = leaveFilesOfEtcd();
    String before = entries();
    assertThat(run("defrag", "--data-dir=" + dir)).as(err.toString()).isZero();
    assertThat(dir.resolve("member/store/gen-2")).exists();
    assertThat(entries()).isNotEmpty().isEqualTo(before);
    assertThat(etcd).exists();
  }

  @Test
  void erasesTheLog() throws Exception {
    TestMember member = TestMember.start(dir, "--data-dir=" + dir);
    try (member) {
      forget(member, true);
    }
    Path etcd = leaveFilesOfEtcd();
    assertThat(filesWithSecret()).anyMatch(file -> file.toString().endsWith(".log"));
    assertThat(run("defrag", "--data-dir=" + dir)).as(err.toString()).isZero();
    assertThat(err.toString()).endsWith("values erased from the undo history: 3\n");
    assertThat(filesWithSecret()).isEmpty();
    assertThat(etcd).doesNotExist();
    try (TestMember again = member.startAgain(dir, "--data-dir=" + dir);
        Client client = again.client().open()) {
      assertThat(client.put("other", "v").toCompletableFuture().join().revision()).isEqualTo(6);
    }
  }

  @Test
  void failsDuringACompactionAndErasesNothing() throws Exception {
    try (TestMember member =
        TestMember.start(
            dir,
            "--data-dir=" + dir,
            "--compaction-batch-limit=1",
            "--compaction-sleep-interval=1h")) {
      forget(member, false);
    }
    Path etcd = leaveFilesOfEtcd();
    String before = entries();
    assertThat(run("defrag", "--data-dir=" + dir)).isOne();
    assertThat(err.toString()).contains("is defragmented, but still has deleted values");
    assertThat(dir.resolve("member/store/gen-2")).exists();
    assertThat(entries()).isNotEmpty().isEqualTo(before);
    assertThat(etcd).exists();
  }

  @Test
  void failsIfOnlyTheLogHasTheCompaction() throws Exception {
    Path store = dir.resolve("member/store/gen-1/data.mdb");
    TestMember member = TestMember.start(dir, "--data-dir=" + dir);
    member.close();
    byte[] earlier = Files.readAllBytes(store);
    try (TestMember again = member.startAgain(dir, "--data-dir=" + dir)) {
      forget(again, true);
    }
    // As after a crash before the next checkpoint.
    Files.write(store, earlier);
    String before = entries();
    assertThat(run("defrag", "--data-dir=" + dir)).isOne();
    assertThat(err.toString()).contains("a compaction is unfinished");
    assertThat(entries()).isEqualTo(before);
  }

  @Test
  void keepsTheEntriesThatTheStoreLacks(@TempDir Path other) throws Exception {
    Path untouched = other.resolve("untouched");
    List<String> hashes = new ArrayList<>();
    for (Path data : List.of(dir, untouched)) {
      ReleasedData.F7FD05D.unzip("killed.zip", Files.createDirectories(data));
      if (data.equals(dir)) {
        assertThat(run("defrag", "--data-dir=" + dir)).as(err.toString()).isZero();
        assertThat(dir.resolve("member/journal/00000000000000000001.log")).doesNotExist();
        assertThat(run("hashkv", data.toString())).isZero();
        assertThat(err.toString()).contains("later writes are omitted");
      }
      Path exported = other.resolve(hashes.size() + ".db");
      assertThat(run("export", data.toString(), exported.toString())).as(err.toString()).isZero();
      assertThat(run("hashkv", exported.toString())).isZero();
      hashes.add(out.toString());
    }
    assertThat(hashes.getFirst()).isEqualTo(hashes.getLast());
  }
}
