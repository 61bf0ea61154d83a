package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.StoredValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd's procedure leaves a secret in no file, and other objects can still be undone. */
@Tag("member")
class ErasedSecretIT {
  private static final String SECRET = "k4Jq8ZpT2vXw";
  private static final String IN_AN_OBJECT = "Hn7RsB3yLm5c";
  private static final String KEPT = StoredValues.json("ConfigMap", "kept").utf8();

  @TempDir Path folder;
  private List<ServerProcess> members = List.of();

  @AfterEach
  void stop() {
    members.forEach(ServerProcess::close);
  }

  private CtlRun run(int exit, String line) {
    CtlRun result =
        CtlRun.of(members.getFirst().endpoint(), (line + " --command-timeout=1m").split(" ", -1));
    assertThat(result.exit()).as(result.out() + result.err()).isEqualTo(exit);
    return result;
  }

  private List<Path> filesWith(String value) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(value)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  @Test
  void deletionCompactionAndDefragmentationEraseASecret() throws IOException {
    members = ServerProcess.cluster(3, Servers.underTest(), folder, List.of());
    ServerProcess.startAll(members);
    run(0, "put /app/config " + KEPT);
    run(0, "put /app/key " + SECRET);
    run(0, "put /app/pin " + StoredValues.json("ConfigMap", IN_AN_OBJECT).utf8());
    run(0, "del /app/ --prefix");
    run(0, "compaction 5");
    Path ofEtcd = Files.createDirectories(members.getFirst().dataDir().resolve("member/etcd/snap"));
    Files.writeString(ofEtcd.resolve("db"), SECRET);
    assertThat(run(0, "history /app/key").out()).contains(SECRET);

    run(0, "defrag --cluster");
    assertThat(run(0, "history /app/pin").out()).contains(IN_AN_OBJECT);
    assertThat(run(1, "undo purge /app/pi").err()).contains("no such key");
    run(0, "undo purge /app/pi --prefix");
    run(0, "undo purge /app/pin");

    CtlRun revert = run(1, "revert /app/ --prefix --yes");
    assertThat(revert.err()).contains("erased as a secret: /app/key, /app/pin");
    assertThat(run(0, "get /app/ --prefix").out()).isEqualTo("/app/config\n" + KEPT + "\n");
    members.forEach(ServerProcess::kill);
    assertThat(filesWith("/app/config")).isNotEmpty();
    assertThat(filesWith(SECRET)).isEmpty();
    assertThat(filesWith(IN_AN_OBJECT)).isEmpty();
    ServerProcess.startAll(members);
    assertThat(run(0, "history /app/key").out()).contains("not kept").doesNotContain(SECRET);
  }
}
