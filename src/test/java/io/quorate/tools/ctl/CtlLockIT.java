package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.testkit.Product;
import io.quorate.testkit.SingleServerFixture;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code lock} and {@code elect} as processes, with the same expectations for etcdctl. */
@Tag("tools")
class CtlLockIT extends SingleServerFixture {
  private static final Duration WITHIN = Duration.ofSeconds(60);

  /** A running command. */
  private record Run(Process process, Path output) implements AutoCloseable {
    static Run of(Product product, String... words) throws IOException {
      List<String> command = new ArrayList<>(product.tool("ctl"));
      command.add("--endpoints=" + server.endpoint());
      command.addAll(List.of(words));
      Path output = Files.createTempFile(folder, "ctl", ".txt");
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      return new Run(builder.redirectOutput(output.toFile()).start(), output);
    }

    /** Waits until it has printed the first key of {@code name} and its value. */
    KeyValue awaitHolding(String name) throws IOException {
      await().atMost(WITHIN).until(() -> Files.readAllLines(output).size() >= 2);
      KeyValue kv = keys(name).get(0);
      assertThat(Files.readAllLines(output)).containsExactly(kv.keyText(), kv.valueText());
      return kv;
    }

    /** Waits for its end; returns its output. */
    String awaitExit(int status) throws IOException, InterruptedException {
      assertThat(process.waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
      String printed = Files.readString(output);
      assertThat(process.exitValue()).as(printed).isEqualTo(status);
      return printed;
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  private static List<KeyValue> keys(String name) {
    Range oldestFirst = Range.prefix(name + "/").sorted(Range.SortBy.CREATE_REVISION, false);
    return Stages.get(client.range(oldestFirst)).kvs();
  }

  @ParameterizedTest
  @EnumSource
  void lockPassesOnAfterAnInterruption(Product product) throws Exception {
    try (Run holder = Run.of(product, "lock", "passed")) {
      holder.awaitHolding("passed");
      try (Run next = Run.of(product, "lock", "passed", "printenv", "ETCD_LOCK_KEY")) {
        await().atMost(WITHIN).until(() -> keys("passed").size() == 2);
        String key = keys("passed").get(1).keyText();
        holder.process().destroy();
        holder.awaitExit(0);
        assertThat(next.awaitExit(0)).isEqualTo(key + "\n");
        assertThat(keys("passed")).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void lockFailsWhenItsLeaseIsRevoked(Product product) throws Exception {
    try (Run holder = Run.of(product, "lock", "--ttl=6", "revoked")) {
      Stages.get(client.leases().revoke(holder.awaitHolding("revoked").lease()));
      assertThat(holder.awaitExit(1)).endsWith("Error: session expired\n");
    }
  }

  @ParameterizedTest
  @EnumSource
  void electResignsAfterAnInterruption(Product product) throws Exception {
    try (Run leader = Run.of(product, "elect", "resigned", "proposal")) {
      assertThat(leader.awaitHolding("resigned").valueText()).isEqualTo("proposal");
      leader.process().destroy();
      leader.awaitExit(0);
      assertThat(keys("resigned")).isEmpty();
    }
  }

  @Test
  void bothFailWhenTheirKeyIsDeleted() throws Exception {
    try (Run holder = Run.of(Product.QUORATE, "lock", "unlocked");
        Run leader = Run.of(Product.QUORATE, "elect", "deposed", "proposal")) {
      Stages.get(client.delete(holder.awaitHolding("unlocked").key()));
      Stages.get(client.delete(leader.awaitHolding("deposed").key()));
      assertThat(holder.awaitExit(1)).endsWith("Error: session expired\n");
      assertThat(leader.awaitExit(1)).endsWith("Error: elect: session expired\n");
    }
  }
}
