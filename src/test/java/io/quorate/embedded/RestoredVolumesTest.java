package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.platform.files.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members continue from older copies of their volumes, and then the third one starts. */
@Tag("slow")
class RestoredVolumesTest {
  @TempDir Path dir;
  @TempDir Path copies;

  @Test
  void aMemberThatIsAheadExitsWithTheReason() throws IOException {
    try (Quorate quorate = Quorate.start(options())) {
      QuorateMember ahead = rollBackMajority(quorate);
      ahead.startAsync();
      await().until(() -> ahead.failure().isPresent());
      assertThat(ahead.failure().orElseThrow())
          .hasMessageContaining("has writes that the cluster has lost");
    }
  }

  @Test
  void aMemberThatMayBeReplacedKeepsItsDataAndRejoins() throws IOException {
    try (Quorate quorate = Quorate.start(options().withFlags("--replace-lost-member"))) {
      QuorateMember ahead = rollBackMajority(quorate);
      ahead.startAsync();
      await().until(() -> Files.isDirectory(dir.resolve(ahead.name()).resolve("member/damaged")));
      await().ignoreExceptions().until(() -> get(ahead).equals(List.of("restored")));
    }
  }

  private QuorateOptions options() {
    return QuorateOptions.defaults().withMembers(3).inFolder(dir);
  }

  /** Returns the member that is ahead, which is stopped. */
  private QuorateMember rollBackMajority(Quorate quorate) throws IOException {
    List<QuorateMember> majority = quorate.members().subList(0, 2);
    QuorateMember ahead = quorate.members().get(2);
    for (QuorateMember member : majority) {
      member.stop();
      copy(dir.resolve(member.name()), copies.resolve(member.name()));
      member.start();
    }
    put(ahead, "lost", 20);
    quorate.members().forEach(QuorateMember::stop);
    for (QuorateMember member : majority) {
      FileTrees.delete(dir.resolve(member.name()));
      copy(copies.resolve(member.name()), dir.resolve(member.name()));
    }
    majority.stream()
        .map(QuorateMember::startAsync)
        .toList()
        .forEach(ready -> ready.toCompletableFuture().join());
    put(majority.get(0), "restored", 1);
    return ahead;
  }

  private static void put(QuorateMember member, String value, int times) {
    try (Keys keys = new Keys(member.endpoint())) {
      for (int i = 0; i < times; i++) {
        keys.put("k", value);
      }
    }
  }

  private static List<String> get(QuorateMember member) {
    try (Keys keys = new Keys(member.endpoint())) {
      return keys.get("k");
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
