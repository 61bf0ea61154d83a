package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Watch;
import io.quorate.junit.QuorateTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@QuorateTest
class TicketsTest {
  private static final Duration WITHIN = Duration.ofMinutes(2);

  @LocalServerPort int port;
  @Autowired Client client;

  private WebClient desk(String name) {
    return WebClient.create("http://127.0.0.1:" + port + "/tickets/" + name);
  }

  private Mono<Long> issue(String name) {
    return desk(name).post().retrieve().bodyToMono(Long.class);
  }

  @Test
  void issuesEachNumberOnce() {
    assertThat(Flux.range(0, 5).flatMap(i -> issue("busy")).collectList().block(WITHIN))
        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void streamsTheLastNumberAndEachNewOne() {
    issue("watched").repeat(1).blockLast(WITHIN);
    StepVerifier.create(desk("watched").get().retrieve().bodyToFlux(String.class))
        .expectNext("2")
        .then(() -> issue("watched").repeat(1).blockLast(WITHIN))
        .expectNext("3", "4")
        .thenCancel()
        .verify(WITHIN);
  }

  @Test
  void blocksOnlyAfterLeavingTheThreadOfTheClient() {
    Mono<Long> slow = Mono.delay(Duration.ofMillis(1));
    Flux<?> changes =
        JdkFlowAdapter.flowPublisherToFlux(client.watch(Watch.of("key").at(1)))
            .filter(signal -> !signal.changes().isEmpty());
    StepVerifier.create(changes.map(signal -> slow.block()))
        .then(() -> client.put("key", "value"))
        .expectErrorMatches(e -> e.getMessage().contains("not supported in thread quorate-client"))
        .verify(WITHIN);
    assertThat(
            changes
                .publishOn(Schedulers.boundedElastic())
                .map(signal -> slow.block())
                .blockFirst(WITHIN))
        .isZero();
  }
}
