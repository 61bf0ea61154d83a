package io.quorate.examples.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import io.quorate.testkit.Stages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/develop/pekko.md. */
@QuorateTest
class PekkoExamplesTest {
  private static ActorSystem system;

  @BeforeAll
  static void start(Quorate quorate) {
    Map<String, String> settings =
        Map.of(
            "quorate.client.endpoints", quorate.member().endpoint().toString(),
            "quorate.lease.lease-operation-timeout", "30s",
            "pekko.loglevel", "OFF");
    system = ActorSystem.create("examples", ConfigFactory.load(ConfigFactory.parseMap(settings)));
  }

  @AfterAll
  static void terminate() {
    system.terminate();
    Stages.get(system.getWhenTerminated());
  }

  @Test
  void jobHasOneOwnerAndStopsWithoutItsLease(Client client) {
    CompletableFuture<String> stopped = new CompletableFuture<>();
    assertThat(Stages.get(NightlyJob.claim(system, "a", () -> stopped.complete("a")))).isTrue();
    assertThat(Stages.get(NightlyJob.claim(system, "b", () -> stopped.complete("b")))).isFalse();
    Stages.get(client.delete("pekko/leases/nightly"));
    assertThat(Stages.get(stopped)).isEqualTo("a");
  }

  @Test
  void loadsKeys(Client client) {
    assertThat(Stages.get(Loader.load(system, List.of("a", "b", "c")))).hasSize(3);
    assertThat(Stages.get(client.get("loaded/c"))).isPresent();
  }
}
