package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.chaos.grammar.Answers;
import io.quorate.offline.MemberFiles;
import io.quorate.offline.Verification;
import io.quorate.server.TestMember;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A whole member in this JVM answers generated requests as the model does. Each start scrubs its
 * store, and after each stop its files are verified.
 *
 * <p>{@code -Dcompat.seeds=100} sets the number of seeds, {@code -Dcompat.seed=7} the first one,
 * {@code -Dcompat.requests} the number of requests for each.
 */
class GeneratedRequestsTest {
  private static final int RESTARTS = 2;

  @TempDir Path folder;

  static LongStream seeds() {
    // Seed 7 fills the store, and seed 10 compacts a key that one transaction has written twice.
    int first = Servers.intProperty("compat.seed", 7);
    return LongStream.range(first, first + Servers.intProperty("compat.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void memberAnswersAsTheModel(long seed) throws Exception {
    int requests = Servers.intProperty("compat.requests", 1200);
    try (Member member = new Member(folder)) {
      ModelCheck.run(new ModelCheck.Plan(seed, requests, RESTARTS, false), member, Answers.EXACT);
    }
  }

  private static final class Member implements ModelCheck.Server, AutoCloseable {
    private final Path dir;
    private TestMember running;

    Member(Path dir) throws Exception {
      this.dir = dir;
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
      return TestMember.start(dir, "--data-dir=" + dir.resolve("data"));
    }
  }
}
