package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("java-client")
class CounterIT extends RecipeFixture {
  @Test
  void combinesIncrementsAndReturnsEachNumberOnce() {
    List<Counter> counters = Stream.generate(() -> Counter.of(client, "shared")).limit(4).toList();
    List<CompletionStage<Long>> all =
        IntStream.range(0, 2_000).mapToObj(i -> counters.get(i % 4).increment()).toList();
    assertThat(all.stream().map(Stages::get).sorted())
        .containsExactlyElementsOf(LongStream.rangeClosed(1, 2_000).boxed().toList());
    assertThat(Stages.get(counters.getFirst().add(-500))).isEqualTo(1_500);
    assertThat(Stages.get(client.get("shared")).orElseThrow().version()).isLessThan(1_000);
  }

  @Test
  void incrementWhoseResponseIsLostCountsOnce() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort());
        Client through = open(proxy)) {
      Counter other = Counter.of(client, "doubt");
      proxy.dropResponseTo("doubt/waiting");
      CompletionStage<Long> added = Counter.of(through, "doubt").add(10);
      until(() -> Stages.get(other.get()) == 10);
      proxy.disconnect();
      Stages.get(other.increment());
      proxy.restore();
      assertThat(Stages.get(added)).isEqualTo(10);
      assertThat(Stages.get(other.get())).isEqualTo(11);
    }
  }

  @Test
  void anIncrementAfterTheCloseOfItsClientIsNotAmbiguous() {
    Counter counter;
    try (Client own = open()) {
      counter = Counter.of(own, "closed");
      Stages.get(counter.increment());
    }
    assertThat(Stages.failure(counter.increment())).isInstanceOf(ClientException.Closed.class);
  }

  @Test
  void refusesAnOverflowAndText() {
    Counter counter = Counter.of(client, "limits");
    Stages.get(counter.add(Long.MAX_VALUE));
    assertThat(Stages.failure(counter.increment())).isInstanceOf(ArithmeticException.class);
    Stages.get(client.put("limits", "text"));
    assertThat(Stages.failure(counter.increment())).hasMessageContaining("not a number");
    Stages.get(client.put("limits", "5"));
    assertThat(Stages.get(counter.increment())).isEqualTo(6);
  }
}
