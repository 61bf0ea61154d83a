package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.server.TestMember;
import io.quorate.tools.offline.MemberFiles;
import io.quorate.tools.offline.Verification;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A whole member in this JVM. Each start scrubs its store, and each stop verifies its files. */
final class InProcessServer implements ModelCheck.Server, AutoCloseable {
  private final Path dir;
  private final String[] flags;
  private TestMember running;

  InProcessServer(Path dir, List<String> flags) throws Exception {
    this.dir = dir;
    this.flags =
        Stream.concat(Stream.of("--data-dir=" + dir.resolve("data")), flags.stream())
            .toArray(String[]::new);
    this.running = start();
  }

  @Override
  public String endpoint() {
    return "127.0.0.1:" + running.clients();
  }

  @Override
  public void restart(boolean kill) throws Exception {
    assertThat(running.member().failed().toCompletableFuture()).isNotDone();
    if (!kill) {
      running.member().stop().toCompletableFuture().get(WaitLimit.SECONDS, TimeUnit.SECONDS);
    }
    running.close();
    try (MemberFiles files = MemberFiles.open(dir.resolve("data"))) {
      assertThat(Verification.of(files).damage()).isEmpty();
    }
    running = start();
  }

  @Override
  public String diagnosis() {
    Throwable failure = running.member().failed().toCompletableFuture().getNow(null);
    return failure == null ? "" : "the member has failed: " + failure;
  }

  @Override
  public void close() {
    running.close();
  }

  private TestMember start() throws Exception {
    return TestMember.start(dir, flags);
  }
}
