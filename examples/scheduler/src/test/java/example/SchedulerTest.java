package example;

import static io.quorate.client.blocking.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.chaos.junit.Chaos;
import io.quorate.chaos.junit.ChaosTest;
import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.recipe.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@ChaosTest
class SchedulerTest {
  /** One round of the default faults has 14. */
  private static final int FAULTS = Integer.getInteger("faults", 4);

  private final List<AutoCloseable> open = new ArrayList<>();
  private final Set<String> submitted = new ConcurrentSkipListSet<>();
  private Client client;
  private Session session;

  @BeforeEach
  void start(Chaos chaos) {
    client = Client.at(chaos.endpoints()).open();
    session = Session.of(client, Duration.ofSeconds(5));
    open.add(client);
    client.blocking().put(Scheduler.PRICE, "1");
    for (String name : List.of("alice", "bob", "carol")) {
      Client own = Client.at(chaos.endpoints(name)).open();
      open.add(own);
      open.add(new Scheduler(own, name, event -> chaos.event(name, event)));
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  @Timeout(900)
  void runsEachJobUnderItsLockAtTheCurrentPrice(Chaos chaos) throws InterruptedException {
    for (int i = 0; chaos.done().size() < FAULTS; i++) {
      String job = "job-" + i;
      Scheduler.submit(session, job).thenRun(() -> submitted.add(job));
      Thread.sleep(100);
    }
    chaos.rest();
    client.blocking().put(Scheduler.PRICE, "2");
    for (int shard = 0; shard < Scheduler.SHARDS; shard++) {
      while (await(Scheduler.queue(session, shard).size()) > 0) {
        Thread.sleep(100);
      }
    }

    Map<Integer, Long> fences = new HashMap<>();
    Range results = Range.prefix(Scheduler.RESULTS).sorted(Range.SortBy.MOD_REVISION, false);
    for (KeyValue result : client.blocking().range(results).kvs()) {
      String job = result.keyText().substring(Scheduler.RESULTS.length());
      long fence = Long.parseLong(result.valueText().split(" ")[1]);
      long highest = fences.merge(Scheduler.shardOf(job), fence, Math::max);
      assertTrue(fence == highest, "a former holder of its shard wrote " + job);
      submitted.remove(job);
    }
    assertEquals(Set.of(), submitted, "jobs that never ran");
    assertTrue(runsAtPrice("2"), "last-1 ran at a stale " + Scheduler.PRICE);
  }

  /** A cache lags behind the store, so this allows for a few seconds. */
  private boolean runsAtPrice(String price) throws InterruptedException {
    for (int i = 1; i <= 20; i++) {
      await(Scheduler.submit(session, "last-" + i));
      Thread.sleep(1_000);
      var result = client.blocking().get(Scheduler.RESULTS + "last-" + i);
      if (result.isPresent() && result.get().valueText().startsWith(price + " ")) {
        return true;
      }
    }
    return false;
  }
}
